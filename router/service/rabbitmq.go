package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/drain"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// rabbitMQ is a router, and a second connection for collectors and the console.
type rabbitMQ struct {
	app       *App
	router    *router.Router
	conn      *rabbit.Connection
	publisher *rabbit.Publisher
	relaying  atomic.Bool // without handlers
}

func newRabbitMQ(a *App, url string) (_ *rabbitMQ, err error) {
	b, c := &rabbitMQ{app: a}, a.config.Router
	if b.conn, err = rabbit.NewConnection(url, c.Connection); err != nil {
		return nil, err
	}
	a.closers = append(a.closers, b.conn)

	b.publisher, err = rabbit.NewPublisher(b.conn, rabbit.PublisherConfig{
		Topics: c.Topics, Topology: c.Topology, AllowUnroutable: c.AllowUnroutable,
	})
	if err != nil {
		return nil, err
	}
	a.closers = append(a.closers, b.publisher)

	c.Outbox, c.Calls = a.outbox, a.ledger
	b.router, err = router.New(url, a.inbox, c)

	return b, err
}

func (b *rabbitMQ) run(ctx context.Context, started func()) error {
	if len(b.app.routes) == 0 {
		b.relaying.Store(true)
		defer b.relaying.Store(false)

		return b.app.outbox.Relay(ctx, b.publisher)
	}

	for _, r := range b.app.routes {
		if err := b.add(r); err != nil {
			return err
		}
	}

	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return b.router.Run(ctx) })

	select {
	case <-ctx.Done():
	case <-b.router.Watermill().Running(): // the queues exist now
		for _, queue := range b.deadLetterQueues() {
			group.Go(func() error {
				if err := b.collect(ctx, queue); ctx.Err() == nil {
					return fmt.Errorf("run: collect dead letters from %q: %w", queue, err)
				}
				return nil
			})
		}
		started()
	}

	return group.Wait()
}

func (b *rabbitMQ) add(r route) (err error) {
	switch {
	case r.batch != nil:
		err = b.router.HandleBatch(r.topic, r.batch)
	case r.call != nil:
		err = b.router.HandleCall(r.topic, r.answers, r.callConfig, r.call)
	default:
		err = b.router.Handle(r.topic, r.single)
	}
	if err != nil {
		return err
	}

	return b.router.Configure(r.topic, r.config)
}

func (b *rabbitMQ) deadLetterQueues() (queues []string) {
	c := b.app.config.Router
	for _, r := range b.app.routes {
		queues = append(queues, c.Stack.DeadLetterTopic(c.Topics.Queue(r.topic)))
	}
	slices.Sort(queues)

	return slices.Compact(queues)
}

// collect moves dead letters to their table. It always returns why it has ended.
func (b *rabbitMQ) collect(ctx context.Context, queue string) error {
	var topology *rabbit.Topology
	if t := b.app.config.Router.Topology; t != nil {
		topology = &rabbit.Topology{
			QueueType: t.QueueType, DeliveryLimit: -1, RetrySteps: []time.Duration{},
			DeadLetterQueue: func(string) string { return "" },
		}
	}
	unstorable, err := rabbit.NewPublisher(b.conn, rabbit.PublisherConfig{Topology: topology})
	if err != nil {
		return err
	}
	defer func() { _ = unstorable.Close() }()

	sub, err := rabbit.NewSubscriber(b.conn, rabbit.SubscriberConfig{Concurrency: 1})
	if err != nil {
		return err
	}
	defer func() { _ = sub.Close() }()

	store := b.app.letters.Collector(dlq.CollectorConfig{Unstorable: unstorable})
	if err := drain.Run(ctx, sub, queue, drain.Config{Store: store}); err != nil {
		return err
	}

	return errors.New("the subscription has ended, the log has the cause")
}

func (b *rabbitMQ) ready() error {
	if b.relaying.Load() {
		return errors.Join(b.conn.Ready(), b.app.outbox.Ready())
	}

	return b.router.Ready()
}

func (b *rabbitMQ) uncollected(ctx context.Context, queue string) (int64, error) {
	depth, err := b.conn.Depth(ctx, b.app.config.Router.Stack.DeadLetterTopic(queue))
	return int64(depth.Waiting), err
}

func (b *rabbitMQ) consoleConfig() console.Config {
	return console.Config{Broker: b.conn, Publisher: b.publisher.ToQueues()}
}
