package engine

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/pump"
)

// subscribe ends the run if it fails. After a failure or a stop, it returns a closed channel, like a subscription that has ended.
func (e *Engine) subscribe(ctx context.Context, c *consumer) (<-chan *message.Message, error) {
	if e.failed() == nil { // all consumers before this one could start
		var msgs <-chan *message.Message
		err := e.options.Patience.Do(ctx, Step{Broker: e.Broker, Limit: e.config.StartTimeout, Try: func() (err error) {
			msgs, err = c.subscriber.Subscribe(ctx, c.Topic)
			return err
		}})
		if err == nil {
			return msgs, nil
		}
		if ctx.Err() == nil {
			e.fail(fmt.Errorf("run: handler of %q: %w", c.Topic, err))
		}
	}

	e.receiver.incomplete.Store(true)
	none := make(chan *message.Message)
	close(none)

	return none, nil
}

func (e *Engine) fail(err error) {
	e.mu.Lock()
	defer e.mu.Unlock()

	e.failure = err
	go func() { _ = e.stop() }() // Run waits for it, too
}

func (e *Engine) failed() error {
	e.mu.Lock()
	defer e.mu.Unlock()

	return e.failure
}

// receiver subscribes to the queues of an engine, and passes their messages to the handlers. Sekali's subscribers call the
// handler on their own workers. Any other subscriber, such as a user's wrapper, sends its messages to a channel, and each of
// them gets a goroutine.
type receiver struct {
	engine   *Engine
	reading  sync.WaitGroup // subscriptions
	handling sync.WaitGroup // messages from channels

	subscriptions context.Context //nolint:containedctx // ends them all; it is set before running is closed

	running chan struct{} // closed when run has tried every subscription
	closing chan struct{}
	done    chan struct{} // closed when run has returned
	late    bool          // run has given up on the handlers

	incomplete atomic.Bool // a failure or a stop has kept a consumer from subscribing
}

func newReceiver(e *Engine) *receiver {
	return &receiver{engine: e, running: make(chan struct{}), closing: make(chan struct{}), done: make(chan struct{})}
}

// awaitQueues waits for the start, and reports whether every handler has its queue. An event that is sent earlier misses the
// queues that are not bound yet. A stop that follows a whole start does not change the answer, however late the caller asks.
func (r *receiver) awaitQueues(stopped <-chan struct{}) bool {
	select {
	case <-r.running:
	case <-stopped:
	}

	select {
	case <-r.running:
		return !r.incomplete.Load()
	default:
		return false
	}
}

// run returns when all subscriptions have ended, or when close returns.
func (r *receiver) run(ctx context.Context) {
	defer close(r.done)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	r.subscriptions = ctx
	if r.engine.options.Joinable {
		r.reading.Go(func() { <-r.closing })
	}
	for _, c := range r.engine.all() {
		_ = r.subscribe(c, r.engine.subscribe) // which ends the run instead of returning an error
	}
	close(r.running)

	unsubscribed := make(chan struct{})
	finished := make(chan struct{})
	go func() {
		r.reading.Wait()
		close(unsubscribed)
		r.handling.Wait()
		close(finished)
	}()

	select {
	case <-r.closing:
	case <-unsubscribed:
	}
	cancel()

	select {
	case <-finished:
	case <-time.After(r.engine.config.CloseTimeout + time.Second): // a subscriber gives up first, and returns the messages
		r.late = true
	}
}

// close ends the subscriptions of run, and waits for their handlers.
func (r *receiver) close() error {
	close(r.closing)
	<-r.done
	if r.late {
		return errors.New("handlers or their subscriptions have outlasted the CloseTimeout")
	}

	return nil
}

// join subscribes while run is waiting. An error concerns only this consumer.
func (r *receiver) join(c *consumer) error {
	return r.subscribe(c, func(ctx context.Context, c *consumer) (<-chan *message.Message, error) {
		return c.subscriber.Subscribe(ctx, c.Topic)
	})
}

func (r *receiver) subscribe(c *consumer, open func(context.Context, *consumer) (<-chan *message.Message, error)) error {
	names := r.engine.namesOf(c)
	deliver := r.deliverer(c)

	ctx, cancel := context.WithCancel(r.subscriptions)
	if direct, ok := c.subscriber.(pump.Direct); ok {
		direct.SetHandler(c.Topic, deliver)
		ctx = names.addTo(ctx) // its messages have the values of this context
	}
	msgs, err := open(ctx, c)
	if err != nil {
		cancel()
		return err
	}

	r.reading.Go(func() {
		defer close(c.stopped)
		defer cancel()

		for msg := range msgs {
			msg.SetContext(names.addTo(msg.Context()))
			r.handling.Go(func() { deliver(msg) })
		}
		if c.wasStopped() && r.subscriptions.Err() == nil { // or operators would see it running
			c.inbox.Ended(r.subscriptions, c.Name)
		}
	})

	return nil
}

// deliverer returns the func that handles one message, and acks or nacks it.
func (r *receiver) deliverer(c *consumer) pump.Handler {
	return func(msg *message.Message) {
		c.running.Add(1)
		defer c.running.Add(-1)
		defer func() {
			if v := recover(); v != nil {
				r.engine.config.Logger.Error("panic while a message was handled, it goes back to the queue",
					"queue", c.queue, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
			}
			msg.Nack() // does nothing after an Ack
		}()

		if _, err := c.handle(msg); err == nil {
			msg.Ack()
		}
	}
}
