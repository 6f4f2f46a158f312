package collect

import (
	"context"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/drain"
)

// BatchSize is how many letters of a queue the CLI and the console store at once. It is small, because on RabbitMQ 4.3
// a collector that is killed can lose the letters that it holds.
const BatchSize = 8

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
// stored.
func (c *Collector) Run(ctx context.Context, from Source, sub message.Subscriber) error {
	config := drain.Config{Store: c.storeCounted, BatchSize: BatchSize}
	if c.UntilEmpty {
		config.Empty = func(ctx context.Context) (bool, error) {
			now := []Depth{{Queue: c.Queue}}
			err := from.Look(ctx, now)
			return now[0].Ready == 0 && (now[0].Known || from.Traits.ExactQueues), err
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
