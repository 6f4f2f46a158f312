// Package edit has the changes that operators make to letters: park, discard, reopen, edit and erase.
package edit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Editor changes the letters of a table.
type Editor struct {
	*store.Table

	PublishTimeout time.Duration // of a redrive, whose letters cannot be changed meanwhile
}

// Edit says how letters change before they are sent again. Empty fields change nothing.
type Edit struct {
	// Body replaces the body. Nil keeps it.
	Body []byte
	// Headers to set. A number or a bool keeps its type; others become strings.
	Headers map[string]string
	// Remove these headers.
	Remove []string
	// Queue that a redrive sends them to, in the same virtual host. The letters then belong to the
	// consumer of that queue. "/host/queue" names a registered consumer's queue in another virtual host of RabbitMQ.
	Queue string
	// ChangedAt is the letter's ChangedAt as the operator saw it. If the letter has changed since, Edit returns
	// ErrChanged. Defaults to any time.
	ChangedAt time.Time
}

// ErrChanged means that somebody else has changed the letter.
var ErrChanged = shown.Changedf("this letter has changed since you looked at it: look at it again, then edit it")

// Edit implements dlq.Letters.Edit.
func (l *Editor) Edit(ctx context.Context, f query.Filter, e Edit, n inbox.Note) (changed int64, err error) {
	defer store.Explainf(&err, "edit letters")
	if e.onlyMoves() && e.Queue == "" {
		return 0, errors.New("nothing to change: set Body, Headers, Remove or Queue")
	}
	if e.Queue != dead.Clean(e.Queue, dead.MaxName) {
		return 0, fmt.Errorf("%.60q is not the name of a queue", e.Queue)
	}
	if err := errors.Join(query.CheckChoice(f), store.CheckNote(n)); err != nil {
		return 0, err
	}
	all, err := l.Consumers(ctx)
	if err != nil {
		return 0, err
	}
	to, err := l.editTarget(ctx, e.Queue, all)
	if err != nil {
		return 0, err
	}
	list := &store.Action{What: "edit", Note: n, Detail: f.String() + ": " + e.String()}
	if len(f.States) == 0 {
		f.States = []dead.State{dead.Waiting}
		if len(f.IDs) > 0 {
			f.States = append(f.States, dead.Parked, dead.Discarded)
		}
	}
	if err := l.checkHandlers(ctx, f, to); err != nil {
		return 0, err
	}
	moves := verdict.NewQueueMoves()
	for found, err := range query.Each(ctx, l.Table, f, query.OldestFirst) {
		if err != nil {
			return changed, err
		}
		to.formerReader = nil
		if _, err := dead.ConsumerOf(all, found.Consumer, dead.QueueAmong(found, all), dead.Poisoning{}, dead.StoredOf(found).AMQP); err != nil {
			to.formerReader = moves.FormerReader(ctx, all, found)
		}
		if moves.Err != nil {
			return changed, moves.Err
		}
		done, line := false, int64(0)
		err := l.Write(ctx, func(q *store.Tx) (err error) {
			done = false
			now := q.Letters(store.WithBody, " WHERE id = ? FOR UPDATE", found.ID)
			if len(now) == 0 || !slices.Contains([]dead.State{dead.Waiting, dead.Parked, dead.Discarded}, now[0].State) || now[0].MergedInto != 0 {
				return nil
			}
			if !f.AsOf.IsZero() && now[0].ChangedAt.After(f.AsOf) {
				return nil
			}
			if !e.ChangedAt.IsZero() && !now[0].ChangedAt.Equal(e.ChangedAt) {
				return ErrChanged
			}
			done, err = editLetter(q, now[0], e.difference(now[0].Message), n, to)
			if err != nil || !done {
				return err
			}
			line = q.Act(list, 1)
			return nil
		})
		if err != nil {
			return changed, fmt.Errorf("letter %d: %w", found.ID, err)
		}
		if done {
			changed++
			list.Id = line
		}
	}
	return changed, nil
}

// String returns what changes, for the history.
func (e Edit) String() string {
	var all []string
	if e.Queue != "" {
		all = append(all, "to queue "+e.Queue)
	}
	if e.Body != nil {
		all = append(all, fmt.Sprintf("body of %d bytes", len(e.Body)))
	}
	for _, name := range slices.Sorted(maps.Keys(e.Headers)) {
		all = append(all, "header "+name+"="+secret.Text(name, e.Headers[name]))
	}
	for _, name := range e.Remove {
		all = append(all, "without header "+name)
	}
	return strings.Join(all, ", ")
}

// onlyMoves reports whether the message stays as it is.
func (e Edit) onlyMoves() bool { return e.Body == nil && len(e.Headers)+len(e.Remove) == 0 }

// editLetter changes one letter, and keeps what it was. It reports whether there was anything to change.
func editLetter(q *store.Tx, l *dead.Letter, e Edit, n inbox.Note, to editTarget) (changed bool, err error) {
	before, err := dead.Encode(l.Message)
	if err != nil {
		return false, err
	}
	d, err := afterEdit(l, e, to, verdict.PastVersions(q, l))
	if err != nil {
		return false, err
	}
	if e.onlyMoves() && (e.Queue == "" || hasPlaceOf(&d.Letter, l)) {
		return false, nil
	}

	original := []store.Field{
		store.Set("letter_id", l.ID), store.Set("message_key", l.Key), store.Set("queue", l.Queue), store.Set("envelope", before), store.Set("body", store.NotNil(l.Message.Body)),
	}
	q.WriteWithBody(original, func(stored []store.Field) int64 {
		statement, args := store.Insertion("sekali_letter_originals", stored)
		q.Exec(statement, args...)

		return l.ID
	})

	event := store.Event{Letter: l.ID, What: "edited", State: l.State, Who: n.Who, Why: n.Why, Text: e.String()}
	fields := append(store.Facts(d), []store.Field{
		store.Set("queue", d.Queue), store.Set("virtual_host", d.VirtualHost), store.Set("consumer_name", d.Consumer), store.Set("body_print", dead.StoredOf(&d.Letter).BodyPrint),
		store.Set("size", d.Size), store.Set("body", store.NotNil(d.Message.Body)), store.Set("redrives", 0), store.Set("sent_key", ""),
	}...)

	// Copies are merged only into a waiting letter, so another one has no identity until it is reopened.
	identity := dead.ClaimIdentity(&d.Letter)
	if identity == "" || l.State != dead.Waiting {
		fields = append(fields, store.Set("identity", nil))
	}

	if l.State != dead.Waiting {
		q.Update(l.ID, append(fields, store.Set("changed_at", store.Now)))
	} else if merged := q.Wait(l.ID, identity, fields); merged != 0 {
		if !e.onlyMoves() {
			return false, fmt.Errorf("%s already", store.MergedText(merged))
		}
		event.State = dead.Resolved
		event.Text += ": " + store.MergedText(merged)
	}
	q.Log(event)

	return true, nil
}

// afterEdit returns the letter with its new message, key and consumer.
func afterEdit(l *dead.Letter, e Edit, to editTarget, past []verdict.PastVersion) (*dead.Death, error) {
	d, m := &dead.Death{Letter: *l}, *l.Message
	d.Message = &m
	m.Headers = maps.Clone(m.Headers)
	if m.Headers == nil {
		m.Headers = make(map[string]any)
	}
	for name, text := range e.Headers {
		if strings.Contains(text, secret.Masked) && !reflect.DeepEqual(secret.Headers(l.Message.Headers), l.Message.Headers) {
			return nil, fmt.Errorf("header %q has the mask %s in place of a secret: give its whole value, or leave it as it is", name, secret.Masked)
		}
		m.Headers[name] = sameType(m.Headers[name], text)
	}
	for _, name := range e.Remove {
		delete(m.Headers, name)
	}
	if e.Body != nil {
		m.Body = e.Body
		dead.StoredOf(&d.Letter).BodyPrint, d.Size = inbox.Fingerprint(m.Body), int64(len(m.Body))
		d.Fingerprint, d.FingerprintGuessed = dead.StoredOf(&d.Letter).BodyPrint, true
	}
	host, queue, err := to.of(l)
	if err != nil {
		return nil, err
	}
	moved := host != l.VirtualHost || queue != l.Queue
	d.VirtualHost = host
	d.Queue = queue
	changesConsumer := moved && !to.isOfSameConsumer(&d.Letter)
	if changesConsumer {
		d.Consumer = ""
		d.Key = ""
	}

	c, err := dead.ConsumerOf(to.consumers, d.Consumer, dead.QueueAmong(&d.Letter, to.consumers), dead.PoisoningAt(&m, d.Queue), dead.StoredOf(&d.Letter).AMQP)
	if err != nil && !moved {
		c = to.formerReader
	}
	if c != nil {
		d.Consumer = c.Name
		d.Key = cmp.Or(d.Key, verdict.LastKeyAt(c, l, past)) // it may return to a consumer
		err = findKey(d, c, e)
	}
	if err != nil && d.Key == "" {
		d.NoKey = dead.ErrorText(err.Error())
	}
	if d.Key != l.Key || changesConsumer {
		d.ClaimedAt = time.Time{} // it proves nothing about this key
	}
	if moved { // otherwise it keeps its kind, although the shape may have been masked since
		d.Kind = dead.KindOf(&d.Letter)
	}
	d.Envelope, err = dead.Encode(&m)
	return d, err
}

// findKey applies the consumer's key rule to an edited letter. If only the consumer knows the rule, or the rule finds no
// key, the letter keeps the key that it has, and a header tells it to the consumer. The error says why it has none.
func findKey(d *dead.Death, c *dead.Registered, e Edit) error {
	key, err := c.KeyOf(d)
	isHash := inbox.StoredKey(d.Key) != d.Key // which no header can give

	switch {
	case err == nil:
		d.Key = key
	case d.Key == "":
		return err
	case !isHash:
		d.Message.Headers[wire.HeaderKey] = wire.GivenKey(c.Name, d.Key)
	case !e.onlyMoves() || c.KeyError == nil:
		d.Key = ""
		return err
	}
	d.NoKey = ""

	return nil
}

// sameType returns a header's new value with the type of the old one.
func sameType(old any, text string) any {
	if old == nil {
		return text
	}
	v := reflect.New(reflect.TypeOf(old)).Elem()
	var err error
	switch {
	case v.CanInt():
		var n int64
		n, err = strconv.ParseInt(text, 10, v.Type().Bits())
		v.SetInt(n)
	case v.CanUint():
		var n uint64
		n, err = strconv.ParseUint(text, 10, v.Type().Bits())
		v.SetUint(n)
	case v.CanFloat():
		var n float64
		n, err = strconv.ParseFloat(text, v.Type().Bits())
		v.SetFloat(n)
	case v.Kind() == reflect.Bool:
		var b bool
		b, err = strconv.ParseBool(text)
		v.SetBool(b)
	default:
		return text
	}
	if err != nil {
		return text
	}
	return v.Interface()
}

// Original returns the queue and the message of a letter as they were before its first Edit, or
// letter.ErrNotEdited.
func (l *Editor) Original(ctx context.Context, id int64) (queue string, m *dead.Message, err error) {
	defer store.Explainf(&err, "read the original of letter %d", id)
	var envelope, body []byte
	found := false
	err = l.Read(ctx, func(q *store.Tx) {
		found = q.One([]any{&queue, &envelope, &body}, "SELECT queue, envelope, body FROM sekali_letter_originals WHERE letter_id = ? ORDER BY id LIMIT 1", id)
		body = q.WholeBody(id, envelope, body)
	})
	if err == nil && !found {
		err = letter.ErrNotEdited
	}
	if err != nil {
		return "", nil, err
	}
	if m, err = dead.Decode(envelope); err == nil {
		m.Body = body
	}
	return queue, m, err
}
