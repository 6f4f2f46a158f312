package collect

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Follow implements letter.Follow.
func (l *Intake) Follow(ctx context.Context, c inbox.Consumer, former string) error {
	if former == "" {
		return nil
	}

	var candidates []int64
	if err := l.Read(ctx, func(q *store.Tx) { candidates = mayFollow(q, c, former) }); err != nil {
		return err
	}

	to := dead.NewRegistered(c)
	for _, id := range candidates {
		if err := l.Write(ctx, func(q *store.Tx) error { return moveToApplication(q, id, &to, former) }); err != nil {
			return fmt.Errorf("move letter %d: %w", id, err)
		}
	}

	return nil
}

// mayFollow returns the letters of which follows can be true. It leaves out the letters of a topic's other handlers, which
// may stay for good.
func mayFollow(q *store.Tx, c inbox.Consumer, former string) []int64 {
	queue := wire.ParseQueueID(former).Name

	conditions := []string{"consumer_name IN ?"}
	args := []any{queue, wire.Application, dead.Names(c)}
	if former != c.StoredTopic {
		conditions = append(conditions, "consumer_name = ''")
	}
	for _, name := range dead.Names(c) {
		isHandler, sieveArgs := query.HeaderSieve(q.Dialect, map[string]string{wire.PoisonHandler: name})
		conditions = append(conditions, "instr(error_text, ?) > 0", "reason = ?"+isHandler)
		args = append(args, " "+name+`/"`, dead.Poisoned) // see FailedClaim
		args = append(args, sieveArgs...)
	}

	anyOf := strings.Join(conditions, " OR ")

	return q.SelectIDs("SELECT id FROM sekali_dead_letters WHERE queue = ? AND virtual_host <> ? AND ("+anyOf+") ORDER BY id", args...)
}

// follows reports whether a letter of a former queue belongs to the consumer.
func follows(l *dead.Letter, c inbox.Consumer, former string) bool {
	if p := dead.PoisoningAt(l.Message, l.Queue); p.Handler != "" { // on any virtual host, because the registry has only the topic
		return p.IsOf(c)
	}

	host := wire.ParseQueueID(former).Host
	sameHost := l.VirtualHost == host || l.VirtualHost == "" // a collector on a stock subscriber stores no host
	hadQueueAlone := former != c.StoredTopic                 // others may read a topic, too

	return sameHost && (slices.Contains(dead.Names(c), l.Consumer) || l.Consumer == "" && hadQueueAlone)
}

func moveToApplication(q *store.Tx, id int64, c *dead.Registered, former string) error {
	found := q.Letters(store.WithBody, " WHERE id = ? FOR UPDATE", id)
	if len(found) == 0 || found[0].VirtualHost == wire.Application { // another instance has moved it
		return q.Err
	}
	d := &dead.Death{Letter: *found[0]}
	if !follows(&d.Letter, c.Consumer, former) {
		return nil
	}

	var fields []store.Field
	if p := dead.PoisoningAt(d.Message, d.Queue); p.Handler != "" {
		fields = followHandler(q, d, c, p)
	} else {
		d.MoveToApplication(c.Name)
	}
	q.Update(id, append(fields, []store.Field{
		store.Set("queue", d.Queue), store.Set("virtual_host", d.VirtualHost), store.Set("amqp", dead.StoredOf(&d.Letter).AMQP), store.Set("envelope", d.Envelope), store.Set("kind", dead.KindOf(&d.Letter)),
	}...))

	e := store.Event{
		Letter: id, What: "moved", State: d.State, Who: "sekali", Why: "a Watermill application has taken its consumer over",
		Text: "with its consumer to queue " + c.Queue,
	}
	if d.State == dead.Waiting {
		if merged := q.Wait(id, dead.ClaimIdentity(&d.Letter), nil); merged != 0 {
			e.State = dead.Resolved
			e.Text = store.MergedText(merged)
		}
	}
	q.Log(e)

	return nil
}

// followHandler moves a stored letter of a poison queue, and returns its other changed columns. It may have been
// collected without a consumer, or by an older release with the consumer of another handler.
func followHandler(q *store.Tx, d *dead.Death, c *dead.Registered, p dead.Poisoning) []store.Field {
	d.RestorePoisoned()
	d.MoveToApplication(c.Name)

	isEdited := len(q.Edited([]*dead.Letter{&d.Letter})) > 0
	if isEdited {
		p.Key = "" // it may have another one now
	}
	hasOwnKey := d.Key != "" && slices.Contains(dead.Names(c.Consumer), d.Consumer)
	if !hasOwnKey || p.Key != "" && p.Key != d.Key {
		d.ClaimedAt = time.Time{} // it proves nothing about this claim
		d.ReadKey(c, p)
	}
	d.Consumer = c.Name
	d.KeepKey(c)

	return []store.Field{
		store.Set("consumer_name", d.Consumer), store.Set("message_key", d.Key), store.Set("no_key", d.NoKey), store.Set("key_memo", d.Memoize(c)),
		store.Set("claimed_at", d.ClaimedAt), store.Set("identity", nil),
	}
}
