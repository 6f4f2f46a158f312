package service_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// flood is a queue in which more messages fail than its prefetch holds. The broker's alarm is raised when it is full.
type flood struct {
	*testing.T

	topic      service.Topic[string]
	done, left atomic.Int64 // handled; confirmed as retries or dead letters
	log        testkit.Log
}

func (f *flood) handle(_ context.Context, body string) error {
	if body == "later" {
		return inbox.RetryAfter(errors.New("not yet"), time.Hour)
	}
	f.done.Add(1)
	return nil
}

func (f *flood) hooks() inbox.Hooks {
	left := func(context.Context, inbox.Event) { f.left.Add(1) }
	return inbox.Hooks{Delayed: left, DeadLetter: left}
}

// fill sends a good message after each of n failing ones.
func (f *flood) fill(url string, n int, failing ...string) {
	ch := testkit.Channel(f, url)
	testkit.Declare(f, ch, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": 20}, f.topic.Name)
	for i := range 2 * n {
		p := amqp.Publishing{MessageId: fmt.Sprint(i), Body: []byte(`"good"`)}
		p.Headers = amqp.Table{order.GroupHeader: fmt.Sprint(i), order.NumberHeader: "1"}
		if i%2 == 0 {
			p.Body = []byte(failing[i/2%len(failing)])
		}
		testkit.Must(f, ch.PublishWithContext(f.Context(), "", f.topic.Name, false, false, p))
	}
	testkit.Until(f, "the queue is full", func() bool { return testkit.Depth(f, ch, f.topic.Name) == 2*n })
}

// drains checks that all good messages run under the alarm, and that the others leave after it.
func (f *flood) drains(n int64, alarm func(bool)) {
	f.Helper()
	if !testkit.Poll(time.Minute, func() bool { return f.done.Load() >= n }) {
		f.Errorf("%d of %d good messages ran under the alarm", f.done.Load(), n)
	}
	if left := f.left.Load(); left > 0 {
		f.Errorf("%d retries and dead letters were confirmed under the alarm", left)
	}

	alarm(false)
	until(f.T, "the others have left", func() bool { return f.left.Load() >= n })
	if done, left := f.done.Load(), f.left.Load(); done != n || left != n {
		f.Errorf("%d messages ran and %d left, want %d each", done, left, n)
	}
}

// leaves checks that all messages are settled under the alarm, as those of a service are, which needs no broker for that.
func (f *flood) leaves(n int64) {
	f.Helper()
	until(f.T, "all messages are settled", func() bool { return f.done.Load() >= n && f.left.Load() >= n })
	if done, left := f.done.Load(), f.left.Load(); done != n || left != n {
		f.Errorf("%d messages ran and %d left, want %d each", done, left, n)
	}
}

// router returns a router with retry queues. Its handler fails for good if the body is no JSON.
func (f *flood) router(url string, c router.Config) *router.Router {
	app := open(f.T, sqlite(f.T), service.InProcess, service.Config{Name: "shop", Hooks: f.hooks(), Logger: f.log.Logger()})
	c.Topology = hourlyRetries().Topology
	c.Logger = f.log.Logger()
	r, err := router.New(url, app.Inbox(), c)
	testkit.Must(f, err)

	testkit.Must(f, r.Handle(f.topic.Name, func(msg *message.Message) error {
		var body string
		if err := json.Unmarshal(msg.Payload, &body); err != nil {
			return inbox.Permanent(err)
		}
		return f.handle(msg.Context(), body)
	}))

	return r
}

func TestConsumersKeepDrainingUnderAnAlarm(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const later, broken = `"later"`, "{"
	url, alarm := testkit.BrokerWithAlarm(t)

	for name, c := range map[string]struct {
		n       int
		failing []string
		handle  func(f *flood, app *service.App)
	}{
		"singles": {20, []string{later, broken}, func(f *flood, app *service.App) {
			service.Handle(app, f.topic, f.handle, service.Options{Concurrency: 4})
		}},
		"one at a time": {6, []string{later, broken}, func(f *flood, app *service.App) {
			service.Handle(app, f.topic, f.handle, service.Options{Concurrency: 1})
		}},
		"one lane": {12, []string{later, broken}, func(f *flood, app *service.App) {
			service.Handle(app, f.topic, f.handle, service.Options{Concurrency: 4})
		}},
		"ordered": {12, []string{later, broken}, func(f *flood, app *service.App) {
			service.Handle(app, f.topic, f.handle, service.Options{Concurrency: 4, Order: &order.Config{}})
		}},
		"calls": {8, []string{broken}, func(f *flood, app *service.App) {
			call := func(ctx context.Context, body string) (string, error) { return "", f.handle(ctx, body) }
			config := calls.Config{Remembers: service.Day, Timeout: 5 * time.Second}
			service.HandleCall(app, f.topic, service.Topic[string]{}, call, config, service.Options{Concurrency: 2})
		}},
		"batches": {rabbit.BatchPrefetch + 20, []string{later}, func(f *flood, app *service.App) {
			service.HandleBatch(app, f.topic, f.handleBatch, service.Options{})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			f := &flood{T: t, topic: service.Topic[string]{Name: name}}
			config := hourlyRetries()
			if name == "one lane" {
				config.OrderBy = func(*message.Message) string { return "lane" }
			}
			app := open(t, sqlite(t), url, service.Config{
				Name: "shop", Router: config, Hooks: f.hooks(), Logger: f.log.Logger(),
			})
			c.handle(f, app)
			f.fill(url, c.n, c.failing...)

			alarm(true)
			defer alarm(false)
			start(t, app)
			f.leaves(int64(c.n))
		})
	}

	for name, config := range map[string]router.Config{
		"router":                {Concurrency: 4},
		"router, one at a time": {Concurrency: 1},
		"router, one lane":      {Concurrency: 4, OrderBy: func(*message.Message) string { return "lane" }},
	} {
		t.Run(name, func(t *testing.T) {
			const n = 20
			f := &flood{T: t, topic: service.Topic[string]{Name: name}}
			r := f.router(url, config)
			f.fill(url, n, later, broken)

			alarm(true)
			defer testkit.Run(t, r.Run, nil)()
			f.drains(n, alarm)
		})
	}

	t.Run("a shutdown", func(t *testing.T) {
		f := &flood{T: t, topic: service.Topic[string]{Name: "shutdown"}}
		r := f.router(url, router.Config{Concurrency: 4, CloseTimeout: 5 * time.Second})
		f.fill(url, 2, later)

		alarm(true)
		defer alarm(false)
		stop := testkit.Run(t, r.Run, nil)
		f.log.Line(t, "accepts no messages")
		until(t, "the good ones ran", func() bool { return f.done.Load() == 2 })
		stop() // Run fails if a handler outlasts CloseTimeout

		ch := testkit.Channel(t, url)
		until(t, "the others are back", func() bool { return testkit.Depth(t, ch, f.topic.Name) == 2 })
	})

	t.Run("rabbit.Handle", func(t *testing.T) {
		f := &flood{T: t, topic: service.Topic[string]{Name: "loop"}}
		box, config := f.ownLoop(url)
		f.fill(url, 6, later)
		handle, err := rabbit.Handle(t.Context(), box, config, func(ctx context.Context, d amqp.Delivery) error {
			return f.handle(ctx, string(d.Body[1:len(d.Body)-1]))
		})
		testkit.Must(t, err)

		alarm(true)
		deliveries, err := testkit.Channel(t, url).Consume(config.Queue, "", false, false, false, false, nil)
		testkit.Must(t, err)
		go func() {
			for d := range deliveries {
				handle(d)
			}
		}()
		f.drains(6, alarm)
	})

	t.Run("rabbit.HandleBatch", func(t *testing.T) {
		const n = rabbit.BatchPrefetch + 20
		f := &flood{T: t, topic: service.Topic[string]{Name: "batch loop"}}
		box, config := f.ownLoop(url)
		f.fill(url, n, later)
		consume, err := rabbit.HandleBatch(t.Context(), box, config,
			func(ctx context.Context, ds []amqp.Delivery, _ []context.Context) error {
				bodies := make([]string, len(ds))
				for i, d := range ds {
					bodies[i] = string(d.Body[1 : len(d.Body)-1])
				}
				return f.handleBatch(ctx, bodies)
			})
		testkit.Must(t, err)

		alarm(true)
		ch, ended := testkit.Channel(t, url), make(chan error, 1)
		go func() { ended <- consume(ch) }()
		t.Cleanup(func() { testkit.Must(t, <-ended) })
		f.drains(n, alarm)
	})
}

func (f *flood) handleBatch(ctx context.Context, bodies []string) error {
	failures := inbox.Failures{}
	for i, body := range bodies {
		if body == "later" {
			failures[i] = f.handle(ctx, body)
		}
	}
	if len(failures) > 0 {
		return failures
	}

	f.done.Add(int64(len(bodies)))
	return nil
}

func (f *flood) ownLoop(url string) (*inbox.Inbox, rabbit.HandleConfig) {
	quiet := slog.New(slog.DiscardHandler)
	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: quiet})
	testkit.Must(f, err)
	b, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: hourlyRetries().Topology})
	testkit.Must(f, err)
	f.Cleanup(func() { testkit.Must(f, errors.Join(b.Close(), conn.Close())) })

	app := open(f.T, sqlite(f.T), service.InProcess, service.Config{Name: "shop", Hooks: f.hooks(), Logger: quiet})
	return app.Inbox(), rabbit.HandleConfig{Queue: f.topic.Name, Letters: b, Logger: quiet}
}
