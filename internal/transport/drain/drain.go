// Package drain is the loop that moves messages out of a dead letter queue. It acks a message only after it is stored.
//
// Parallel workers would shuffle the queue. So there is only one, which gains its speed by storing messages in batches.
package drain

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
)

// quiet is how long no message may come from an empty queue before a subscription ends.
const quiet = 300 * time.Millisecond

// busyPause is how soon a loop notices that it has settled its last message. That costs no request to the broker.
const busyPause = 20 * time.Millisecond

// requeueTime lets a quorum queue count returned messages again. The broker does not confirm that.
const requeueTime = 100 * time.Millisecond

// batchGap is how long a batch that is not full waits for another message.
const batchGap = 2 * time.Millisecond

// Config of one loop.
type Config struct {
	// Store keeps the messages. The loop calls it from one goroutine, in the order in which they arrive.
	Store Store
	// BatchSize limits the messages of one call. It should not exceed the subscriber's concurrency. Defaults to 1.
	BatchSize int
	// Empty asks the broker whether the queue is empty. The loop ends when it is, or when Store fails.
	// Defaults to nil: it runs until the context or the subscription ends.
	Empty func(context.Context) (bool, error)
	// Expected is how many messages the queue had before the loop began. Once the loop has taken that many, none of them is
	// still on its way, so it ends as soon as the queue is empty. Defaults to unknown.
	Expected int64
	// Patience ends a loop with Empty if no message comes for so long, because the queue has some that are never
	// delivered, or because Empty returns errors.ErrUnsupported. Defaults to no limit.
	Patience time.Duration
}

// Run is Start, and waits for the end.
func Run(ctx context.Context, sub message.Subscriber, queue string, c Config) error {
	wait, err := Start(ctx, sub, queue, c)
	if err != nil {
		return err
	}

	return wait()
}

// Start subscribes and runs the loop. When wait returns, every message that was taken is acked or nacked. The end of
// ctx and a failure of Store are no errors of the loop.
func Start(ctx context.Context, sub message.Subscriber, queue string, c Config) (wait func() error, err error) {
	l := &loop{Config: c, quiet: quiet}
	ended, err := l.subscribe(ctx, sub, queue)
	if err != nil {
		return nil, err
	}

	return func() error {
		for {
			if err := ended(); err != nil {
				return err
			}

			again, err := l.missed(ctx)
			if again {
				l = l.next()
				ended, err = l.subscribe(ctx, sub, queue)
			}
			if !again || err != nil {
				return unlessEnded(ctx, err)
			}
		}
	}, nil
}

func unlessEnded(ctx context.Context, err error) error {
	select {
	case <-ctx.Done():
		return nil
	default:
		return err
	}
}

func (l *loop) subscribe(ctx context.Context, sub message.Subscriber, queue string) (wait func() error, err error) {
	ctx, stop := context.WithCancel(ctx)
	messages, err := sub.Subscribe(ctx, queue)
	if err != nil {
		stop()
		return nil, fmt.Errorf("collect from %q: %w", queue, err)
	}

	l.stop = stop
	var worker, watcher sync.WaitGroup
	worker.Go(func() { l.work(ctx, messages) })

	var failure error
	if l.Empty != nil {
		watcher.Go(func() { failure = l.stopWhenEmpty(ctx) })
	}

	return func() error {
		worker.Wait()
		stop()
		watcher.Wait()

		return failure
	}, nil
}

// loop is one subscription.
type loop struct {
	Config

	stop           context.CancelFunc
	taken, settled atomic.Int64
	failed         atomic.Bool
	quiet          time.Duration
	seemedEmpty    bool
}

// missed reports whether the subscription ended too early. The broker does not count messages that are on their way to
// a consumer, so they show only after it has taken them back.
func (l *loop) missed(ctx context.Context) (bool, error) {
	if !l.seemedEmpty || l.failed.Load() {
		return false, nil
	}
	if err := backoff.Sleep(ctx, requeueTime); err != nil {
		return false, err
	}

	empty, err := l.Empty(ctx)
	return err == nil && !empty, err
}

// next returns the following subscription. It waits longer if the broker was too slow for even one message.
func (l *loop) next() *loop {
	next := &loop{Config: l.Config, quiet: l.quiet}
	next.Expected = 0
	if l.taken.Load() == 0 {
		next.quiet *= 2
	}
	return next
}

func (l *loop) work(ctx context.Context, messages <-chan *message.Message) {
	var outage error
	for first := range messages {
		batch := l.gather(first, messages)
		if outage != nil && ctx.Err() != nil {
			for _, msg := range batch {
				l.settle(msg, outage)
			}
			continue
		}

		outage = nil
		for i, err := range l.Store(batch) {
			l.settle(batch[i], err)
			if errors.Is(err, ErrOutage) {
				outage = err
			}
		}
	}
}

// gather returns a message with those that follow it closely.
func (l *loop) gather(msg *message.Message, messages <-chan *message.Message) (batch []*message.Message) {
	for open := true; open; {
		l.taken.Add(1)
		batch = append(batch, msg)
		if len(batch) >= l.BatchSize {
			break
		}

		select {
		case msg, open = <-messages:
		case <-time.After(batchGap):
			return batch
		}
	}

	return batch
}

func (l *loop) settle(msg *message.Message, storeErr error) {
	defer l.settled.Add(1)
	if storeErr == nil {
		msg.Ack()
		return
	}

	l.failed.Store(true)
	if l.Empty != nil {
		l.stop() // before the nack, or the subscriber could deliver the message again
	}
	msg.Nack()
}

// stopWhenEmpty waits once more after the queue was empty, because messages can be on their way.
func (l *loop) stopWhenEmpty(ctx context.Context) error {
	defer l.stop()

	wait := l.quiet
	for emptyAt, before, since := int64(-1), int64(0), time.Now(); ; {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}

		taken := l.taken.Load()
		if taken == emptyAt {
			l.seemedEmpty = true
			return nil
		}
		busy := taken != l.settled.Load()
		if busy || taken != before {
			before, since = taken, time.Now()
		}
		if busy {
			wait = busyPause
			continue
		}

		wait = l.quiet
		empty, err := l.Empty(ctx)
		switch {
		case err != nil && ctx.Err() == nil && (l.Patience == 0 || !errors.Is(err, errors.ErrUnsupported)):
			return err
		case empty && err == nil:
			emptyAt = taken
			if l.Expected > 0 && taken >= l.Expected {
				wait = 0
			}
		case l.Patience > 0 && time.Since(since) > l.Patience && taken == l.taken.Load():
			return nil
		}
	}
}
