package collect

import (
	"context"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/drain"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// BatchSize is how many letters of any queue the CLI and the console may store at once. It is small, because on
	// RabbitMQ 4.3 a collector that is killed can lose the letters that it holds.
	BatchSize = 8
	// largeBatch is for a queue that is known to lose none.
	largeBatch = 100
)

// SubscriberFor configures the subscriber of a Collector.
func SubscriberFor(ctx context.Context, b broker.Broker, queue string) broker.SubscriberConfig {
	if limits, ok := broker.As[port.LetterLimits](b); ok && limits.SurvivesKill(ctx, queue) {
		// The next batch arrives while one is stored.
		return broker.SubscriberConfig{Queues: true, Concurrency: largeBatch, Prefetch: 2 * largeBatch}
	}

	return broker.SubscriberConfig{Queues: true, Concurrency: BatchSize}
}

// Collector moves the letters of one queue.
type Collector struct {
	Queue      string
	UntilEmpty bool
	// Store is a result of letter.CollectorOf, which logs why it fails.
	Store drain.Store
	// Stored is called after each letter.
	Stored func()

	// Done and Failed count the results of Store.
	Done, Failed atomic.Int64
}

// Run collects until ctx ends. With UntilEmpty, it also ends when the queue is empty, or when a letter could not be
// stored. batchSize is the concurrency of sub, see SubscriberFor.
func (c *Collector) Run(ctx context.Context, from Source, sub message.Subscriber, batchSize int) error {
	config := drain.Config{Store: c.storeCounted, BatchSize: batchSize}
	if c.UntilEmpty {
		config.Empty = func(ctx context.Context) (bool, error) {
			now := []Depth{{Queue: c.Queue}}
			err := from.Look(ctx, now)
			return now[0].Ready == 0 && (now[0].Known || from.Traits.ExactQueues), err
		}

		before := []Depth{{Queue: c.Queue}}
		if from.Traits.ExactQueues && from.Look(ctx, before) == nil { // Empty meets an error again
			config.Expected = int64(before[0].Ready)
		}
	}
	if !from.Traits.ExactQueues { // ActiveMQ counts what it never delivers, or nothing at all
		config.Patience = from.Timeout
	}

	return drain.Run(ctx, sub, c.Queue, config)
}

func (c *Collector) storeCounted(batch []*message.Message) []error {
	results := c.Store(batch)
	for _, err := range results {
		if err != nil {
			c.Failed.Add(1)
			continue
		}
		c.Done.Add(1)
		c.Stored()
	}

	return results
}
