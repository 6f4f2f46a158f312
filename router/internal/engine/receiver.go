package engine

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware"
)

// Receiver subscribes to the queues of an engine, and passes their messages to the handlers. The engine has one of its own.
// Package router brings Watermill's router instead, because its users add middleware and handlers to that.
type Receiver interface {
	// Add is called before Run. The channel of stopped is closed when the subscription has ended. It is valid once Running
	// is closed.
	Add(s Subscription) (stopped func() <-chan struct{})
	// Run subscribes through Engine.Subscribe. It returns when all subscriptions have ended, or when Close returns.
	Run(ctx context.Context) error
	// Running is closed when Run has tried every subscription.
	Running() <-chan struct{}
	// Close ends the subscriptions of Run, and waits for their handlers, for at most Engine.CloseWait.
	Close() error
}

// Subscription is a consumer that is ready for its first message.
type Subscription struct {
	Queue      string
	Topic      string
	Subscriber message.Subscriber
	// Handle runs the handler inside its stack, and returns no messages. Unless it fails, the Receiver acks the message.
	Handle message.HandlerFunc
	// PublishTo is Consumer.PublishTo. The stack reads it, and the name of Outbox, from the context of a message.
	PublishTo string
	Outbox    middleware.Outbox
}

// CloseWait is how long a Receiver waits for handlers. A subscriber gives up on them a little earlier, and returns their
// messages.
func (e *Engine) CloseWait() time.Duration { return e.config.CloseTimeout + time.Second }

// Logger returns Config.Logger, or the default logger.
func (e *Engine) Logger() *slog.Logger { return e.config.Logger }

// Subscribe calls subscribe, and ends the run if that fails. After a failure or a stop, it returns a closed channel, so the
// Receiver sees a subscription that has ended.
func (e *Engine) Subscribe(
	ctx context.Context, topic string, subscribe func(context.Context, string) (<-chan *message.Message, error),
) <-chan *message.Message {
	if e.failed() == nil { // all consumers before this one could start
		var msgs <-chan *message.Message
		err := e.options.Patience.Do(ctx, Step{Broker: e.broker, Limit: e.config.StartTimeout, Try: func() (err error) {
			msgs, err = subscribe(ctx, topic)
			return err
		}})
		if err == nil {
			return msgs
		}
		if ctx.Err() == nil {
			e.fail(fmt.Errorf("run: handler of %q: %w", topic, err))
		}
	}

	none := make(chan *message.Message)
	close(none)

	return none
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

// receiver is the engine's own Receiver. Sekali's subscribers call the handler on their own workers. Any other subscriber,
// such as a user's wrapper, sends its messages to a channel, and each of them gets a goroutine.
type receiver struct {
	engine   *Engine
	added    []ownSubscription
	reading  sync.WaitGroup // subscriptions
	handling sync.WaitGroup // messages from channels

	running chan struct{}
	closing chan struct{}
	done    chan struct{} // closed when Run has returned
	late    bool          // Run has given up on the handlers
}

type ownSubscription struct {
	Subscription

	stopped chan struct{}
}

func newReceiver(e *Engine) *receiver {
	return &receiver{engine: e, running: make(chan struct{}), closing: make(chan struct{}), done: make(chan struct{})}
}

// Add implements Receiver.
func (r *receiver) Add(s Subscription) (stopped func() <-chan struct{}) {
	added := ownSubscription{Subscription: s, stopped: make(chan struct{})}
	r.added = append(r.added, added)

	return func() <-chan struct{} { return added.stopped }
}

// Running implements Receiver.
func (r *receiver) Running() <-chan struct{} { return r.running }

// Run implements Receiver.
func (r *receiver) Run(ctx context.Context) error {
	defer close(r.done)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	for _, s := range r.added {
		r.subscribe(ctx, s)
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
	case <-time.After(r.engine.CloseWait()):
		r.late = true
	}

	return nil
}

// Close implements Receiver.
func (r *receiver) Close() error {
	close(r.closing)
	<-r.done
	if r.late {
		return errors.New("handlers or their subscriptions have outlasted the CloseTimeout")
	}

	return nil
}

func (r *receiver) subscribe(ctx context.Context, s ownSubscription) {
	names := namesOf(s.Subscription, r.engine.broker)
	deliver := r.deliverer(s.Subscription)

	ctx, cancel := context.WithCancel(ctx)
	if direct, ok := s.Subscriber.(pump.Direct); ok {
		direct.SetHandler(s.Topic, deliver)
		ctx = names.addTo(ctx) // its messages have the values of this context
	}
	msgs := r.engine.Subscribe(ctx, s.Topic, s.Subscriber.Subscribe)

	r.reading.Go(func() {
		defer close(s.stopped)
		defer cancel()

		for msg := range msgs {
			msg.SetContext(names.addTo(msg.Context()))
			r.handling.Go(func() { deliver(msg) })
		}
	})
}

// deliverer returns the func that handles one message, and acks or nacks it.
func (r *receiver) deliverer(s Subscription) pump.Handler {
	return func(msg *message.Message) {
		defer func() {
			if v := recover(); v != nil {
				r.engine.config.Logger.Error("panic while a message was handled, it goes back to the queue",
					"queue", s.Queue, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
			}
			msg.Nack() // does nothing after an Ack
		}()

		if _, err := s.Handle(msg); err == nil {
			msg.Ack()
		}
	}
}
