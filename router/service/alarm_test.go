package service_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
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

// leaves checks that all messages are settled under the alarm: a service needs no broker for retries and dead letters.
func (f *flood) leaves(n int64) {
	f.Helper()
	until(f.T, "all messages are settled", func() bool { return f.done.Load() >= n && f.left.Load() >= n })
	if done, left := f.done.Load(), f.left.Load(); done != n || left != n {
		f.Errorf("%d messages ran and %d left, want %d each", done, left, n)
	}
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
		"batches": {2*settle.BatchMessages + 20, []string{later}, func(f *flood, app *service.App) {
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
