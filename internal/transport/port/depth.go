package port

import (
	"context"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Depths is dlq.Broker.
type Depths interface {
	VirtualHost() string
	Depth(ctx context.Context, queue string) (letter.Depth, error)
}

// DepthsOf returns nil if the broker cannot count.
func DepthsOf(b broker.Broker) Depths {
	if own, ok := b.(Depths); ok {
		return own
	}

	counter, counts := broker.As[broker.Counter](b)
	if !counts || b.Name() == "" {
		return nil
	}
	if inner, ok := broker.As[Depths](b); ok && TraitsOf(b).RetryQueues {
		return withRetries{counted{counter, b}, inner}
	}

	return counted{counter, b}
}

// CountedBy returns the broker that DepthsOf has adapted. ok is false if the broker reports its depths itself.
func CountedBy(d Depths) (b broker.Broker, ok bool) {
	c, ok := d.(counted)
	return c.broker, ok
}

// withRetries counts through a wrapper, and adds the retry queues, which only the transport knows.
type withRetries struct {
	counted

	transport Depths
}

func (w withRetries) Depth(ctx context.Context, queue string) (letter.Depth, error) {
	d, err := w.transport.Depth(ctx, queue)
	if err != nil {
		return d, err
	}

	own, err := w.Count(ctx, queue)
	d.Waiting = own.Waiting
	d.Consumers = own.Consumers
	d.Missing = own.Missing

	return d, err
}

// Count counts one queue. Only a broker.Counter can leave out its retry and dead letter queues.
func Count(ctx context.Context, b Depths, queue string) (broker.Count, error) {
	if c, ok := b.(broker.Counter); ok {
		return c.Count(ctx, queue)
	}

	d, err := b.Depth(ctx, queue)

	return broker.Count{Waiting: d.Waiting, Consumers: d.Consumers, Missing: d.Missing}, err
}

type counted struct {
	broker.Counter

	broker broker.Broker
}

func (c counted) VirtualHost() string { return c.broker.Name() }

func (c counted) Depth(ctx context.Context, queue string) (letter.Depth, error) {
	own, err := c.Count(ctx, queue)
	if err != nil {
		return letter.Depth{}, err
	}

	d := letter.Depth{Waiting: own.Waiting, Consumers: own.Consumers, Missing: own.Missing, RetriesUnknown: true}
	d.Scheduled = own.Scheduled
	d.Stranded = own.Stranded
	d.DeadIn = make(map[string]int)
	for i, name := range c.broker.DeadLetterQueues(queue) {
		dead, err := c.Count(ctx, name)
		if err != nil {
			return letter.Depth{}, err
		}
		if i == 0 {
			d.DeadLetterQueue, d.NoDeadLetterQueue = name, dead.Missing
		}
		d.Dead, d.DeadIn[name] = d.Dead+dead.Waiting, dead.Waiting
	}

	return d, nil
}
