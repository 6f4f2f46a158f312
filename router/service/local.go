package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"golang.org/x/sync/errgroup"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// InProcess in place of the broker's URL runs a service without RabbitMQ, for demos and tests. The outbox is the
// queue: its relay passes each message to the handler of its topic, one at a time. Give it a database of its own.
const InProcess = "in-process"

var errNoHandler = broker.Refused.Errorf("has no handler in this process")

// local is the transport of InProcess. Unlike Watermill's GoChannel, it confirms only what a handler has acknowledged.
type local struct {
	app    *App
	router *message.Router

	mu     sync.Mutex
	queues map[string]func(*message.Message) bool // deliver, and report the ack
}

func newLocal(a *App) (*local, error) {
	a.config.Router.Topics = rabbit.Queues() // there are no exchanges

	mill, err := message.NewRouter(message.RouterConfig{CloseTimeout: a.config.Router.CloseTimeout}, watermill.NopLogger{})
	return &local{app: a, router: mill, queues: map[string]func(*message.Message) bool{}}, err
}

func (l *local) run(ctx context.Context, started func()) error {
	for _, r := range l.app.routes {
		box, err := l.add(ctx, r)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return fmt.Errorf("run: handler of %q: %w", r.topic, err)
		}
		defer box.Ended(context.WithoutCancel(ctx), r.topic)
	}

	group, relaying := errgroup.WithContext(ctx)
	group.Go(func() error { return l.router.Run(context.WithoutCancel(ctx)) })
	<-l.router.Running() // Subscribe cannot fail

	started()
	group.Go(func() error { return cmp.Or(l.app.outbox.Relay(relaying, middleware.Trust(l)), l.router.Close()) })

	return group.Wait()
}

func (l *local) add(ctx context.Context, r route) (box *inbox.Inbox, err error) {
	box, out := l.app.inbox, l.app.outbox
	if r.call != nil {
		if box, err = l.app.ledger.Inbox(box, out, r.answers, r.callConfig); err != nil {
			return nil, err
		}
	}

	c := l.app.config.Router.Stack
	c.Consumer, c.Queue, c.Outbox, c.Delayer = r.topic, r.topic, out, out
	c.DeadLetterTopic = rabbit.DeadLetterQueue
	c.MaxAttempts = cmp.Or(r.config.MaxAttempts, c.MaxAttempts)
	c.Order = cmp.Or(r.config.Order, c.Order)
	if r.config.Key != nil {
		c.Key = r.config.Key
	}
	stack, err := middleware.NewStack(box, middleware.Trust(l), c)
	if err != nil {
		return nil, err
	}

	switch {
	case r.batch != nil:
		l.router.AddConsumerHandler(r.topic, r.topic, l, stack.Batch(r.batch))
	case r.call != nil:
		l.router.AddHandler(r.topic, r.topic, l, r.answers, out, r.call).AddMiddleware(stack.Middleware)
	default:
		l.router.AddConsumerHandler(r.topic, r.topic, l, r.single).AddMiddleware(stack.Middleware)
	}

	dead := c.DeadLetterTopic(r.topic)
	l.router.AddConsumerHandler(dead, dead, l, l.app.letters.Collector(dlq.CollectorConfig{}))

	if err := stack.Register(ctx, r.topic); err != nil {
		return nil, err
	}

	return box, stack.StartOrder(ctx, r.topic)
}

// Subscribe implements message.Subscriber.
func (l *local) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	msgs := make(chan *message.Message)
	var sending sync.Mutex
	context.AfterFunc(ctx, func() {
		sending.Lock()
		defer sending.Unlock()
		close(msgs)
	})

	l.mu.Lock()
	defer l.mu.Unlock()
	l.queues[topic] = func(msg *message.Message) bool {
		sending.Lock()
		defer sending.Unlock()
		return ctx.Err() == nil && deliver(ctx, msgs, msg)
	}

	return msgs, nil
}

// deliver reports whether a handler has acknowledged the message before either side gave up.
func deliver(ctx context.Context, to chan<- *message.Message, msg *message.Message) bool {
	delivery := msg.Copy()
	delivery.SetContext(ctx)
	select {
	case to <- delivery:
	case <-ctx.Done():
		return false
	}

	select {
	case <-delivery.Acked():
		return true
	case <-delivery.Nacked():
	case <-msg.Context().Done():
	case <-ctx.Done():
	}

	return false
}

// Publish implements message.Publisher.
func (l *local) Publish(topic string, msgs ...*message.Message) error {
	l.mu.Lock()
	queue := l.queues[topic]
	l.mu.Unlock()
	if queue == nil {
		return fmt.Errorf("topic %q %w", topic, errNoHandler)
	}

	for _, msg := range msgs {
		if !queue(msg) {
			return fmt.Errorf("the handler of %q did not acknowledge message %q", topic, msg.UUID)
		}
	}

	return nil
}

// Close does nothing: subscriptions end with their context.
func (l *local) Close() error { return nil }

func (l *local) ready() error {
	if !l.router.IsRunning() || l.router.IsClosed() {
		return errors.New("the service is starting or stopping")
	}

	return errors.Join(l.app.inbox.Ready(), l.app.outbox.Ready())
}

func (l *local) uncollected(context.Context, string) (int64, error) { return 0, nil }

func (l *local) consoleConfig() console.Config { return console.Config{Publisher: middleware.Trust(l)} }
