package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/transport/drain"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// subscribeTimeout is how long the transports try to subscribe by default.
const subscribeTimeout = 30 * time.Second

// storedLetterBatch is how many letters a collector moves at once from a queue in the database. Several instances collect
// side by side, and a redrive restores the order of a lane only among 200 neighbouring letters.
const storedLetterBatch = 32

// Collector moves the dead letters of one queue to their table.
type Collector struct {
	Queue string
	// Selector tells the service's letters from others in the queue. Defaults to none: all letters.
	Selector string
	Store    drain.Store
}

// startCollectors runs the collectors until the stop. It reports whether all their queues are being read.
func (e *Engine) startCollectors(collectors []Collector) bool {
	subscribed := make(chan struct{}, len(collectors))
	for _, c := range collectors {
		e.work.Go("the collector", func(ctx context.Context) error {
			if err := e.collect(ctx, c, subscribed); ctx.Err() == nil {
				return fmt.Errorf("run: collect dead letters from %q: %w", c.Queue, err)
			}
			return nil
		})
	}

	for range collectors {
		select {
		case <-subscribed:
		case <-e.lifetime.Done():
			return false
		}
	}

	return true
}

// collect always returns why it has ended.
func (e *Engine) collect(ctx context.Context, c Collector, subscribed chan<- struct{}) error {
	config := broker.SubscriberConfig{Queues: true, Concurrency: 1, Selector: c.Selector}
	if tablequeue.Of(e.Broker) != nil {
		config.Concurrency = storedLetterBatch
		config.Prefetch = 1 // the broker's own letters come singly, because it could reorder or drop those of a batch
	}

	sub, err := e.Broker.Subscriber(config)
	if err != nil {
		return err
	}
	defer func() { _ = sub.Close() }()

	var wait func() error
	err = e.options.Patience.Do(ctx, Step{Limit: subscribeTimeout, Try: func() (err error) {
		wait, err = drain.Start(ctx, sub, c.Queue, drain.Config{Store: c.Store, BatchSize: config.Concurrency})
		return err
	}})
	if err != nil {
		return err
	}

	subscribed <- struct{}{}
	return cmp.Or(wait(), errors.New("the subscription has ended, the log has the cause"))
}
