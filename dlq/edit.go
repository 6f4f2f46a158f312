package dlq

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

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Edit says how letters change before they are sent again. Empty fields change nothing.
type Edit struct {
	// Body replaces the body. Nil keeps it.
	Body []byte
	// Headers to set. A number or a bool keeps its type; others become strings.
	Headers map[string]string
	// Remove these headers.
	Remove []string
	// Queue that a redrive sends them to, in the same virtual host. The letters then belong to the
	// consumer of that queue. "/host/queue" names that of a registered consumer in another virtual host of RabbitMQ.
	Queue string
	// ChangedAt is that of the letter which the operator has seen. If it has changed since, Edit returns
	// ErrChanged. Defaults to any time.
	ChangedAt time.Time
}

// ErrChanged means that somebody else has changed the letter.
var ErrChanged = shown.Changedf("this letter has changed since you looked at it: look at it again, then edit it")

// Edit changes letters that are Waiting, and returns how many it changed. Those that are Parked or Discarded must
// be named by their ids or in Filter.States, and keep their state. Only the difference is applied: a letter that is
// already as the edit would make it is not changed, and not counted. Original returns a letter as it was.
//
// A letter that follows its consumer to a new queue keeps its verdict. If its key or its consumer changes, nothing
// proves that it was not processed: a redrive needs AcceptUnknown. A claim for the letter as it was before still makes
// it Processed, see Judgement.ProcessedBy. If a waiting letter only changes its queue, and an equal letter waits
// there, the two are merged.
//
// Each handler of a topic usually has its own queue. So choose the letters of Watermill's PoisonQueue by their IDs or by the
// header handler_poisoned, if they are of several handlers, or go to the queue of another consumer.
func (l *Letters) Edit(ctx context.Context, f Filter, e Edit, n Note) (changed int64, err error) {
	defer explainf(&err, "edit letters")
	if e.onlyMoves() && e.Queue == "" {
		return 0, errors.New("nothing to change: set Body, Headers, Remove or Queue")
	}
	if e.Queue != clean(e.Queue, maxName) {
		return 0, fmt.Errorf("%.60q is not the name of a queue", e.Queue)
	}
	if err := errors.Join(f.checkChoice(), checkNote(n)); err != nil {
		return 0, err
	}
	all, err := l.consumers(ctx)
	if err != nil {
		return 0, err
	}
	to, err := l.editTarget(ctx, e.Queue, all)
	if err != nil {
		return 0, err
	}
	list := &action{what: "edit", note: n, detail: f.String() + ": " + e.String()}
	if len(f.States) == 0 {
		f.States = []State{Waiting}
		if len(f.IDs) > 0 {
			f.States = append(f.States, Parked, Discarded)
		}
	}
	if err := l.checkHandlers(ctx, f, to); err != nil {
		return 0, err
	}
	moves := newQueueMoves()
	for found, err := range l.Each(ctx, f, OldestFirst) {
		if err != nil {
			return changed, err
		}
		to.formerReader = nil
		if _, err := consumerOf(all, found.Consumer, found.queueAmong(all), poisoning{}, found.amqp); err != nil {
			to.formerReader = moves.formerReader(ctx, all, found)
		}
		if moves.err != nil {
			return changed, moves.err
		}
		done, line := false, int64(0)
		err := l.write(ctx, func(q *tx) (err error) {
			done = false
			now := q.letters(withBody, " WHERE id = ? FOR UPDATE", found.ID)
			if len(now) == 0 || !slices.Contains([]State{Waiting, Parked, Discarded}, now[0].State) || now[0].MergedInto != 0 {
				return nil
			}
			if !f.AsOf.IsZero() && now[0].ChangedAt.After(f.AsOf) {
				return nil
			}
			if !e.ChangedAt.IsZero() && !now[0].ChangedAt.Equal(e.ChangedAt) {
				return ErrChanged
			}
			done, err = q.edit(now[0], e.difference(now[0].Message), n, to)
			if err != nil || !done {
				return err
			}
			line = q.act(list, 1)
			return nil
		})
		if err != nil {
			return changed, fmt.Errorf("letter %d: %w", found.ID, err)
		}
		if done {
			changed++
			list.id = line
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

// edit changes one letter, and keeps what it was. It reports whether there was anything to change.
func (q *tx) edit(l *Letter, e Edit, n Note, to editTarget) (changed bool, err error) {
	before, err := l.Message.encode()
	if err != nil {
		return false, err
	}
	d, err := l.edited(e, to, q.pastVersions(l))
	if err != nil {
		return false, err
	}
	if e.onlyMoves() && (e.Queue == "" || d.hasPlaceOf(l)) {
		return false, nil
	}

	original := []field{
		{"letter_id", l.ID}, {"message_key", l.Key}, {"queue", l.Queue}, {"envelope", before}, {"body", notNil(l.Message.Body)},
	}
	q.writeWithBody(original, func(stored []field) int64 {
		statement, args := insertion("sekali_letter_originals", stored)
		q.Exec(statement, args...)

		return l.ID
	})

	event := Event{Letter: l.ID, What: "edited", State: l.State, Who: n.Who, Why: n.Why, Text: e.String()}
	fields := append(d.facts(), []field{
		{"queue", d.Queue}, {"virtual_host", d.VirtualHost}, {"consumer_name", d.Consumer}, {"body_print", d.bodyPrint},
		{"size", d.Size}, {"body", notNil(d.Message.Body)}, {"redrives", 0}, {"sent_key", ""},
	}...)

	// Copies are merged only into a waiting letter, so another one has no identity until it is reopened.
	identity := d.claimIdentity()
	if identity == "" || l.State != Waiting {
		fields = append(fields, field{"identity", nil})
	}

	if l.State != Waiting {
		q.update(l.ID, append(fields, field{"changed_at", now}))
	} else if merged := q.wait(l.ID, identity, fields); merged != 0 {
		if !e.onlyMoves() {
			return false, fmt.Errorf("%s already", mergedText(merged))
		}
		event.State = Resolved
		event.Text += ": " + mergedText(merged)
	}
	q.log(event)

	return true, nil
}

func notNil(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}

// edited returns the letter with its new message, key and consumer.
func (l *Letter) edited(e Edit, to editTarget, past []pastVersion) (*death, error) {
	d, m := &death{Letter: *l}, *l.Message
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
		d.bodyPrint, d.Size = inbox.Fingerprint(m.Body), int64(len(m.Body))
		d.Fingerprint, d.FingerprintGuessed = d.bodyPrint, true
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

	c, err := consumerOf(to.consumers, d.Consumer, d.queueAmong(to.consumers), m.poisoningAt(d.Queue), d.amqp)
	if err != nil && !moved {
		c = to.formerReader
	}
	if c != nil {
		d.Consumer = c.Name
		d.Key = cmp.Or(d.Key, lastKeyAt(c, l, past)) // it may return to a consumer
		err = d.findKey(c, e)
	}
	if err != nil && d.Key == "" {
		d.NoKey = errorText(err.Error())
	}
	if d.Key != l.Key || changesConsumer {
		d.ClaimedAt = time.Time{} // it proves nothing about this key
	}
	if moved { // otherwise it keeps its kind, although the shape may have been masked since
		d.Kind = d.kind()
	}
	d.envelope, err = m.encode()
	return d, err
}

// findKey applies the consumer's key rule to an edited letter. If only the consumer knows the rule, or the rule finds no
// key, the letter keeps the key that it has, and a header tells it to the consumer. The error says why it has none.
func (d *death) findKey(c *registered, e Edit) error {
	key, err := c.keyOf(d)
	isHash := inbox.StoredKey(d.Key) != d.Key // which no header can give

	switch {
	case err == nil:
		d.Key = key
	case d.Key == "":
		return err
	case !isHash:
		d.Message.Headers[wire.HeaderKey] = wire.GivenKey(c.Name, d.Key)
	case !e.onlyMoves() || c.keyError == nil:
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
func (l privateLetters) Original(ctx context.Context, id int64) (queue string, m *Message, err error) {
	defer explainf(&err, "read the original of letter %d", id)
	var envelope, body []byte
	found := false
	err = l.read(ctx, func(q *tx) {
		found = q.One([]any{&queue, &envelope, &body}, "SELECT queue, envelope, body FROM sekali_letter_originals WHERE letter_id = ? ORDER BY id LIMIT 1", id)
		body = q.wholeBody(id, envelope, body)
	})
	if err == nil && !found {
		err = letter.ErrNotEdited
	}
	if err != nil {
		return "", nil, err
	}
	if m, err = decodeMessage(envelope); err == nil {
		m.Body = body
	}
	return queue, m, err
}
