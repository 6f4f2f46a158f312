//go:build 44de440e

package writer

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format9"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// TestWriteHandWired lets each hand-wired consumer leave a claim, a retry, a collected dead letter, and a dead letter in
// RabbitMQ. The ID of each job begins with its queue.
func TestWriteHandWired(t *testing.T) {
	t.Parallel()
	for _, driver := range shop.Drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			d := shop.NewDatabase(t, driver)
			shop.Must(t, errors.Join(d.MigrateInbox(ctx), dlq.Migrate(ctx, d.DB), outbox.Migrate(ctx, d.DB)))
			testkit.Exec(t, d.DB, "CREATE TABLE applied ("+format9.Columns+")")
			s := shop.Open(t, d)
			s.Connect(shop.VirtualHost)
			s.DeclareQueues(format9.HandWired...)

			stop := runHandWired(t, s)
			var queues []string
			for _, queue := range format9.HandWired {
				writeJobs(t, s, queue)
				queues = append(queues, queue, shop.RetryQueue(queue), rabbit.DeadLetterQueue(queue))
			}
			stop()

			record(t, "handwired", s, s.View(), queues...)
		})
	}
}

func writeJobs(t *testing.T, s *shop.Shop, queue string) {
	send := func(fate string) { s.Publish(queue, format9.Job{ID: queue + " " + fate}.Message()) }
	awaitOne := func(queue string) { shop.Await(t, "a message in "+queue, func() bool { return s.Depth(queue) == 1 }) }

	send("done")
	s.AwaitRows(1, "SELECT id FROM applied WHERE id = '"+queue+" done'")

	send("retried")
	if queue == format9.ByTimers {
		s.AwaitRows(1, "SELECT id FROM sekali_outbox_later")
	} else {
		awaitOne(shop.RetryQueue(queue))
	}

	send("collected")
	awaitOne(rabbit.DeadLetterQueue(queue))
	s.CollectFrom(rabbit.DeadLetterQueue(queue))
	send("uncollected")
	awaitOne(rabbit.DeadLetterQueue(queue))
}

// runHandWired runs a consumer for each queue, until stop is called.
func runHandWired(t *testing.T, s *shop.Shop) (stop func()) {
	conn, err := rabbit.NewConnection(s.URL, rabbit.ConnectionConfig{})
	shop.Must(t, err)
	t.Cleanup(func() { conn.Close() })
	delayer, err := rabbit.NewDelayer(s.Publisher, retryTopology.RetrySteps)
	shop.Must(t, err)

	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for _, run := range []func(context.Context) error{
		newRouter(t, s).Run, newStacks(t, s, conn, delayer).Run, newLoop(t, s, delayer),
	} {
		running.Go(func() {
			if err := run(ctx); err != nil {
				t.Error(err)
			}
		})
	}

	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)

	return stop
}

func newRouter(t *testing.T, s *shop.Shop) *router.Router {
	r, err := router.New(s.URL, openInbox(t, s), router.Config{
		Topology: retryTopology, Stack: middleware.StackConfig{InPlace: time.Millisecond}, StartTimeout: shop.StartTimeout,
	})
	shop.Must(t, err)
	shop.Must(t, r.Handle(format9.ByRouter, handleJob))

	return r
}

func newStacks(t *testing.T, s *shop.Shop, conn *rabbit.Connection, retryQueues *rabbit.Delayer) *message.Router {
	timers, err := outbox.Open(t.Context(), s.DB, outbox.Config{})
	shop.Must(t, err)
	subscriber, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topology: retryTopology})
	shop.Must(t, err)
	r, err := message.NewRouter(message.RouterConfig{}, nil)
	shop.Must(t, err)

	for queue, config := range map[string]middleware.StackConfig{
		format9.ByStack:  {InPlace: time.Millisecond, Delayer: retryQueues},
		format9.ByTimers: {InPlace: time.Millisecond, Delayer: timers},
	} {
		stack, err := middleware.NewStack(openInbox(t, s), s.Publisher.ToQueues(), config)
		shop.Must(t, err)
		r.AddConsumerHandler(queue, queue, subscriber, handleJob).AddMiddleware(stack.Middleware)
	}

	return r
}

func newLoop(t *testing.T, s *shop.Shop, delayer *rabbit.Delayer) (run func(context.Context) error) {
	box := openInbox(t, s)
	channel := testkit.Channel(t, s.URL)
	config := rabbit.HandleConfig{Queue: format9.ByLoop, Letters: s.Publisher, Delayer: delayer, InPlace: time.Millisecond}

	return func(ctx context.Context) error {
		handle, err := rabbit.Handle(ctx, box, config, func(ctx context.Context, d amqp.Delivery) error {
			return applyJob(ctx, d.Body)
		})
		if err != nil {
			return err
		}
		deliveries, err := channel.ConsumeWithContext(ctx, format9.ByLoop, "", false, false, false, false, nil)
		if err != nil {
			return err
		}

		for d := range deliveries {
			handle(d)
		}
		return channel.Close()
	}
}

// openInbox gives each consumer an inbox of its own, as separate processes would have.
func openInbox(t *testing.T, s *shop.Shop) *inbox.Inbox {
	box, err := s.OpenInbox(t.Context())
	shop.Must(t, err)

	return box
}

func handleJob(msg *message.Message) error { return applyJob(msg.Context(), msg.Payload) }

func applyJob(ctx context.Context, body []byte) error {
	var job format9.Job
	if err := json.Unmarshal(body, &job); err != nil {
		return err
	}
	if err := faultByName(job.ID, inbox.Attempt(ctx)); err != nil {
		return err
	}

	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, format9.InsertEffect(job, inbox.Attempt(ctx)))

	return err
}
