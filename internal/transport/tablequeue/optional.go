package tablequeue

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

var (
	_ broker.Capable   = (*Broker)(nil)
	_ broker.Connector = (*Broker)(nil)
	_ broker.Counter   = (*Broker)(nil)
	_ broker.Declarer  = (*Broker)(nil)
	_ broker.Delayer   = (*Broker)(nil)
)

// Capabilities implements broker.Capable. The Broker needs no further queues.
func (b *Broker) Capabilities() broker.Capabilities {
	can := port.CapabilitiesOf(b.Broker)
	can.DatabaseQueues = false

	return can
}

// Traits implements traits.Declarer. The table replaces the transport's own way to send copies.
func (b *Broker) Traits() traits.Set {
	set := port.TraitsOf(b.Broker)
	set.RetryQueues = false
	set.DatabaseQueues = true
	set.LockedLanes = b.locksLanes.Load()

	return set
}

// Connect implements broker.Connector.
func (b *Broker) Connect(ctx context.Context) (retry bool, err error) {
	if c, ok := broker.As[broker.Connector](b.Broker); ok {
		return c.Connect(ctx)
	}

	return false, nil
}

// Declare implements broker.Declarer. A queue without a topic exists only in the table.
func (b *Broker) Declare(ctx context.Context, topic, queue string) error {
	if d, ok := broker.As[broker.Declarer](b.Broker); ok && topic != "" {
		return d.Declare(ctx, topic, queue)
	}

	return nil
}

// Count implements broker.Counter. It adds the rows that are due, and leaves out retries that wait and the rows
// behind a lane's front: callers wait for this count to fall, and no consumer can take those rows. See BehindCounter.
func (b *Broker) Count(ctx context.Context, queue string) (broker.Count, error) {
	c, ok := broker.As[broker.Counter](b.Broker)
	if !ok {
		return broker.Count{}, fmt.Errorf("count queue %q: %w", queue, errors.ErrUnsupported)
	}

	n, err := c.Count(ctx, queue)
	if err != nil {
		return n, err
	}

	rows, err := b.queue(queue).Ready(ctx)
	n.Waiting, n.Missing = n.Waiting+rows, n.Missing && rows == 0

	return n, history.InDatabase(err)
}
