package dlq

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A Watermill application can take a consumer over from a program with its own router. Both read the same broker with the same
// claims, but the application's letters have its own queue, and are redriven through its table. So the old letters move to that
// queue: the letters of the consumer's former queue, and the letters that a PoisonQueue has left for its handler. Unlike after
// an Edit, a letter keeps its state, and the key and verdict that it had for this consumer.

// follow implements letter.Follow.
func (l *Letters) follow(ctx context.Context, c inbox.Consumer, former string) error {
	if former == "" {
		return nil
	}

	var candidates []int64
	if err := l.read(ctx, func(q *tx) { candidates = q.mayFollow(c, former) }); err != nil {
		return err
	}

	to := newRegistered(c)
	for _, id := range candidates {
		if err := l.write(ctx, func(q *tx) error { return q.moveToApplication(id, &to, former) }); err != nil {
			return fmt.Errorf("move letter %d: %w", id, err)
		}
	}

	return nil
}

// mayFollow returns the letters of which follows can be true. It leaves out the letters of a topic's other handlers, which
// may stay for good.
func (q *tx) mayFollow(c inbox.Consumer, former string) []int64 {
	queue := wire.ParseQueueID(former).Name

	conditions := []string{"consumer_name IN ?"}
	args := []any{queue, wire.Application, names(c)}
	if former != c.StoredTopic {
		conditions = append(conditions, "consumer_name = ''")
	}
	for _, name := range names(c) {
		isHandler, sieveArgs := headerSieve(q.Dialect, map[string]string{wire.PoisonHandler: name})
		conditions = append(conditions, "instr(error_text, ?) > 0", "reason = ?"+isHandler)
		args = append(args, " "+name+`/"`, Poisoned) // see failedClaim
		args = append(args, sieveArgs...)
	}

	anyOf := strings.Join(conditions, " OR ")

	return q.selectIDs("SELECT id FROM sekali_dead_letters WHERE queue = ? AND virtual_host <> ? AND ("+anyOf+") ORDER BY id", args...)
}

// follows reports whether a letter of a former queue belongs to the consumer.
func (l *Letter) follows(c inbox.Consumer, former string) bool {
	if p := l.Message.poisoningAt(l.Queue); p.handler != "" { // on any virtual host, because the registry has only the topic
		return p.isOf(c)
	}

	host := wire.ParseQueueID(former).Host
	sameHost := l.VirtualHost == host || l.VirtualHost == "" // a collector on a stock subscriber stores no host
	hadQueueAlone := former != c.StoredTopic                 // others may read a topic, too

	return sameHost && (slices.Contains(names(c), l.Consumer) || l.Consumer == "" && hadQueueAlone)
}

func (q *tx) moveToApplication(id int64, c *registered, former string) error {
	found := q.letters(withBody, " WHERE id = ? FOR UPDATE", id)
	if len(found) == 0 || found[0].VirtualHost == wire.Application { // another instance has moved it
		return q.Err
	}
	d := &death{Letter: *found[0]}
	if !d.follows(c.Consumer, former) {
		return nil
	}

	var fields []field
	if p := d.Message.poisoningAt(d.Queue); p.handler != "" {
		fields = q.followHandler(d, c, p)
	} else {
		d.moveToApplication(c.Name)
	}
	q.update(id, append(fields, []field{
		{"queue", d.Queue}, {"virtual_host", d.VirtualHost}, {"amqp", d.amqp}, {"envelope", d.envelope}, {"kind", d.kind()},
	}...))

	e := Event{
		Letter: id, What: "moved", State: d.State, Who: "sekali", Why: "a Watermill application has taken its consumer over",
		Text: "with its consumer to queue " + c.Queue,
	}
	if d.State == Waiting {
		if merged := q.wait(id, d.claimIdentity(), nil); merged != 0 {
			e.State = Resolved
			e.Text = mergedText(merged)
		}
	}
	q.log(e)

	return nil
}

// followHandler moves a stored letter of a poison queue, and returns its other changed columns. It may have been
// collected without a consumer, or by an older release with the consumer of another handler.
func (q *tx) followHandler(d *death, c *registered, p poisoning) []field {
	d.restorePoisoned()
	d.moveToApplication(c.Name)

	isEdited := len(q.edited([]*Letter{&d.Letter})) > 0
	if isEdited {
		p.key = "" // it may have another one now
	}
	hasOwnKey := d.Key != "" && slices.Contains(names(c.Consumer), d.Consumer)
	if !hasOwnKey || p.key != "" && p.key != d.Key {
		d.ClaimedAt = time.Time{} // it proves nothing about this claim
		d.readKey(c, p)
	}
	d.Consumer = c.Name
	d.keepKey(c)

	return []field{
		{"consumer_name", d.Consumer}, {"message_key", d.Key}, {"no_key", d.NoKey}, {"key_memo", d.memoize(c)},
		{"claimed_at", d.ClaimedAt}, {"identity", nil},
	}
}

// followTakeover moves a letter that is being collected, if an application has taken its consumer or handler over. name is the
// consumer that has made it.
func (d *death) followTakeover(all []registered, name string, p poisoning) {
	heir := slices.IndexFunc(all, func(c registered) bool {
		bare := wire.ParseQueueID(c.TakenOver).Name
		hadQueue := c.TakenOver == d.registeredQueue() || d.VirtualHost == "" && bare == d.Queue
		tookOver := c.TakenOver != "" && hadQueue && slices.Contains(names(c.Consumer), name)

		return tookOver || c.hasHandler(p) && c.reads(d.Queue)
	})
	if heir < 0 {
		return
	}

	if p.handler != "" {
		d.restorePoisoned()
	}
	d.moveToApplication(all[heir].Name)
}

// isApplicationNamed reports whether this is a consumer of a Watermill application that has or had a name.
func (c *registered) isApplicationNamed(name string) bool {
	return wire.OfApplication(c.Queue) && slices.Contains(names(c.Consumer), name)
}

// hasHandler reports whether this is a consumer of a Watermill application, and a poisoned letter names it.
func (c *registered) hasHandler(p poisoning) bool {
	return wire.OfApplication(c.Queue) && p.handler != "" && p.isOf(c.Consumer)
}

// reads reports whether a topic may be one of the consumer's. Services that share a poison queue can have handlers of the same
// name. It needs readTopics.
func (c *registered) reads(topic string) bool {
	former := wire.ParseQueueID(cmp.Or(c.StoredTopic, c.TakenOver)).Name
	isUnknown := former == "" && len(c.topics) == 0

	return isUnknown || topic == former || slices.Contains(c.topics, topic)
}

// readTopics sets the topics of the consumers that poisoned letters name.
func readTopics(ctx context.Context, all []registered, deaths []*death) error {
	for i := range all {
		c := &all[i]
		isNamed := slices.ContainsFunc(deaths, func(d *death) bool { return c.hasHandler(d.Message.poisoningAt(d.Queue)) })
		if !isNamed {
			continue
		}
		store, isSQL := c.sqlStore()
		if !isSQL {
			continue
		}

		topics, err := store.SwapTopics(ctx, nil)
		if err != nil {
			return fmt.Errorf("inbox %q: %w", c.name, err)
		}
		c.topics = topics[c.Name]
	}

	return nil
}

// restorePoisoned makes a message of a poison queue what its handler got. Watermill's marshalers write the metadata as
// headers, and the UUID as a header or as the correlation ID. They read no other property, so properties must not become
// metadata: a message ID that the publisher has added would change the key.
func (d *death) restorePoisoned() {
	m := d.Message
	m.Headers = maps.Clone(m.Headers) // a delivery may still use the original map
	m.Headers[wire.HeaderRoutingKey] = m.header(wire.PoisonTopic)
	if !d.amqp {
		return
	}

	if uuid, ok := m.Headers[uuidHeader].(string); ok {
		m.UUID = uuid
	} else {
		m.UUID = cmp.Or(m.Properties.CorrelationID, m.UUID)
	}
	delete(m.Headers, uuidHeader)
	m.Properties = Properties{}
	d.amqp = false
}

// keepKey gives a restored message the key of its failed run, if the rule would not find that key again. The collector does not have the
// application's marshaler, which may have read the UUID from another place.
func (d *death) keepKey(c *registered) {
	isHash := inbox.StoredKey(d.Key) != d.Key // which no header can give
	if d.Key == "" || isHash || c.keyError != nil {
		return
	}

	if found, _ := c.keyOf(d); found != d.Key {
		d.Message.Headers[wire.HeaderKey] = wire.GivenKey(c.Name, d.Key)
		d.encode()
	}
}

// moveToApplication makes the letter what the application's own collector would have stored.
func (d *death) moveToApplication(consumer string) {
	m := d.Message
	headers := make(map[string]any)
	maps.Copy(headers, m.Headers) // a delivery may still use the original map
	if d.amqp {
		for name, text := range m.metadata(d.Queue) {
			headers[name] = text
		}
		m.Properties = Properties{CorrelationID: m.Properties.CorrelationID}
	}

	headers[wire.HeaderRoutingKey] = cmp.Or(m.header(wire.HeaderRoutingKey), d.Queue) // it chooses the handler
	headers[wire.HeaderQueue] = consumer
	delete(headers, copyid.Header)
	m.Headers = headers

	d.amqp = false
	d.VirtualHost = wire.Application
	d.Queue = consumer
	d.encode()
}

// encode renews the envelope after texts have changed. That cannot fail, because the message was encoded before.
func (d *death) encode() { d.envelope, _ = d.Message.encode() }
