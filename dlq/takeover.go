package dlq

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A Watermill application can take a consumer over from a program with its own router. Both read the same broker with the same
// claims, but the application's letters have its own queue, and are redriven through its table. So the old letters move to that
// queue. Unlike after an Edit, a letter keeps its state, key and verdict.

// follow implements letter.Follow.
func (l *Letters) follow(ctx context.Context, c inbox.Consumer, former string) error {
	host, queue := wire.SplitQueueName(former)

	var all []int64
	err := l.read(ctx, func(q *tx) { // a collector on a stock subscriber stores no host
		all = q.selectIDs("SELECT id FROM sekali_dead_letters WHERE queue = ? AND virtual_host IN ? AND consumer_name IN ? "+
			"ORDER BY id", queue, []string{host, ""}, append(names(c), ""))
	})
	if err != nil {
		return err
	}

	for _, id := range all {
		if err := l.write(ctx, func(q *tx) error { return q.moveToApplication(id, c) }); err != nil {
			return fmt.Errorf("move letter %d: %w", id, err)
		}
	}

	return nil
}

func (q *tx) moveToApplication(id int64, c inbox.Consumer) error {
	found := q.letters(withHeaders, " WHERE id = ? FOR UPDATE", id)
	if len(found) == 0 || found[0].VirtualHost == wire.Application { // another instance has moved it
		return q.Err
	}

	d := &death{Letter: *found[0]}
	if err := d.moveToApplication(c.Name); err != nil {
		return err
	}
	q.update(id, []field{
		{"queue", d.Queue}, {"virtual_host", d.VirtualHost}, {"amqp", d.amqp}, {"envelope", d.envelope}, {"kind", d.kind()},
	})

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

// followTakeover moves a letter that is being collected, if its consumer was taken over. name is the consumer that has made it.
func (d *death) followTakeover(all []registered, name string) {
	i := slices.IndexFunc(all, func(c registered) bool {
		_, bare := wire.SplitQueueName(c.TakenOver)
		hadQueue := c.TakenOver == d.registeredQueue() || d.VirtualHost == "" && bare == d.Queue

		return c.TakenOver != "" && hadQueue && slices.Contains(names(c.Consumer), name)
	})
	if i >= 0 {
		_ = d.moveToApplication(all[i].Name) // readDeath has encoded these headers already
	}
}

// moveToApplication makes the letter what the application's own collector would have stored.
func (d *death) moveToApplication(consumer string) (err error) {
	m := d.Message
	headers := make(map[string]any)
	maps.Copy(headers, m.Headers) // a delivery may still use the original map
	if d.amqp {
		for name, text := range m.metadata() {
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
	d.envelope, err = m.encode()

	return err
}
