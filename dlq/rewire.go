package dlq

import (
	"cmp"
	"context"
	"fmt"
	"strconv"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// follow implements letter.Follow, for a consumer that moves between a middleware.Stack and service.Watermill. Both
// read the same broker with the same claims. So unlike after an Edit, a letter keeps its state, key and verdict.
func (l *Letters) follow(ctx context.Context, c inbox.Consumer, former string, n Note) (letters, rows int64, err error) {
	host, queue := wire.SplitQueueName(former)

	var all []int64
	err = l.read(ctx, func(q *tx) {
		all = q.selectIDs("SELECT id FROM sekali_dead_letters WHERE queue = ? AND virtual_host IN ? AND consumer_name IN ? "+
			"ORDER BY id", queue, formerHosts(host), append(names(c), ""))
	})
	if err != nil {
		return 0, 0, err
	}

	for _, id := range all {
		if err := l.write(ctx, func(q *tx) error { return q.rewire(id, c, n) }); err != nil {
			return letters, 0, fmt.Errorf("move letter %d: %w", id, err)
		}
		letters++
	}
	rows, err = l.collectRows(ctx, c, host, queue)

	return letters, rows, err
}

// formerHosts adds the host of the letters that a collector has read with a stock subscriber.
func formerHosts(host string) []string {
	if host == wire.Application {
		return []string{host}
	}

	return []string{host, ""}
}

func (q *tx) rewire(id int64, c inbox.Consumer, n Note) error {
	found := q.letters(withHeaders, " WHERE id = ? FOR UPDATE", id)
	if len(found) == 0 || q.Err != nil {
		return q.Err
	}

	d := &death{Letter: *found[0]}
	if err := d.rewire(c.Queue); err != nil {
		return err
	}
	q.update(id, []field{
		{"queue", d.Queue}, {"virtual_host", d.VirtualHost}, {"amqp", d.amqp}, {"envelope", d.envelope}, {"kind", d.kind()},
	})

	e := Event{Letter: id, What: "moved", State: d.State, Who: n.Who, Why: n.Why, Text: "with its consumer to queue " + c.Queue}
	if d.State == Waiting {
		if merged := q.wait(id, d.claimIdentity(), nil); merged != 0 {
			e.State = Resolved
			e.Text = mergedText(merged)
		}
	}
	q.log(e)

	return nil
}

// collectRows makes letters of the rows of a queue in the table, because a Stack reads no table, and may have no relay.
func (l *Letters) collectRows(ctx context.Context, c inbox.Consumer, host, queue string) (rows int64, err error) {
	if exists, err := queued.Beside(ctx, l.db); !exists {
		return 0, err
	}
	all, err := l.consumers(ctx)
	if err != nil {
		return 0, err
	}

	keep := func(r queued.Row) error {
		nameClaim(r, c.Name)
		d, err := readDeath(r.Message, queue, queue)
		if err != nil {
			return err
		}
		if err := d.rewire(c.Queue); err != nil {
			return err
		}
		d.Error = cmp.Or(d.Error, "it was waiting in the database when its consumer moved")
		d.assign(withoutRivals(all, c))

		return l.store(ctx, d)
	}
	for _, name := range []string{queue + ".dlq", queue} {
		n, err := queued.NewQueue(l.db, host, name).Evict(ctx, keep)
		rows += n
		if err != nil {
			return rows, fmt.Errorf("make dead letters of the messages of queue %q: %w", name, err)
		}
	}

	return rows, nil
}

// nameClaim gives a retry the headers of a dead letter, because only its service may know its key rule.
func nameClaim(r queued.Row, consumer string) {
	headers := r.Message.Metadata
	if r.Key == "" || headers[wire.HeaderReason] != "" {
		return
	}

	headers[wire.HeaderReason] = "its consumer moved before its retry: " + headers[wire.HeaderLastError]
	headers[wire.HeaderConsumer] = consumer
	headers[wire.HeaderLetterKey] = r.Key
}

// withoutRivals returns only c. With ConsumerIsHandler, all consumers of a topic have the same queue.
func withoutRivals(all []registered, c inbox.Consumer) []registered {
	for _, one := range all {
		if one.Name == c.Name && one.Service == c.Service {
			return []registered{one}
		}
	}

	return nil
}

// rewire makes the letter what the collector of a registered queue would have stored.
func (d *death) rewire(to string) (err error) {
	m := d.Message
	if m.Headers == nil {
		m.Headers = make(map[string]any)
	}
	if d.amqp {
		for name, text := range m.metadata() {
			m.Headers[name] = text
		}
		m.Properties = Properties{CorrelationID: m.Properties.CorrelationID}
	}

	host, queue := wire.SplitQueueName(to)
	fromAMQP := m.header(metadataMessageID) != "" || m.header(wire.MetadataExchange) != "" || m.header(wire.MetadataRoutingKey) != "" ||
		m.header("amqp-delivery-mode") != ""
	d.amqp = fromAMQP && !wire.OfApplication(to)
	switch {
	case wire.OfApplication(to):
		m.Headers[wire.HeaderRoutingKey] = cmp.Or(m.header(wire.HeaderRoutingKey), d.Queue) // it chooses the handler
	case d.amqp:
		m.takeProperties()
	case queue == to:
		host = ""
	}

	delete(m.Headers, copyid.Header)
	m.Headers[wire.HeaderQueue] = queue
	d.VirtualHost = host
	d.Queue = queue
	d.envelope, err = m.encode()

	return err
}

// takeProperties is the reverse of metadata.
func (m *Message) takeProperties() {
	const persistent = 2
	priority, _ := strconv.ParseUint(m.header("amqp-priority"), 10, 8)

	m.Properties = Properties{
		ContentType: m.header("amqp-content-type"), ContentEncoding: m.header("amqp-content-encoding"),
		CorrelationID: m.header(wire.MetadataCorrelation), ReplyTo: m.header("amqp-reply-to"), Type: m.header("amqp-type"),
		AppID: m.header("amqp-app-id"), Expiration: m.header("amqp-expiration"), UserID: m.header("amqp-user-id"),
		MessageID: m.header(metadataMessageID), Timestamp: textTime(m.header("amqp-timestamp")),
		Priority: uint8(priority), DeliveryMode: persistent,
	}
	m.Headers[wire.HeaderExchange] = m.header(wire.MetadataExchange)
	m.Headers[wire.HeaderRoutingKey] = cmp.Or(m.header(wire.MetadataRoutingKey), m.header(wire.HeaderRoutingKey))
	if m.UUID != "" {
		m.Headers["_watermill_message_uuid"] = m.UUID
	}
	for name := range m.metadata() {
		delete(m.Headers, name)
	}
}
