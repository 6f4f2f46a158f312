package outbox_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// nackCounter counts the calls that end with a refused message, and the messages of the last such call.
type nackCounter struct {
	target      broker.Publisher
	calls, size atomic.Int64
}

func (c *nackCounter) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	errs := c.target.PublishEach(ctx, topic, msgs...)
	if errors.Is(errs[len(errs)-1], rabbit.ErrRefused) {
		c.size.Store(int64(len(msgs)))
		c.calls.Add(1)
	}
	return errs
}

func TestFullQueueHoldsItsTopic(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			n := testkit.Size(200, 400)
			r := newRig(t, "sqlite")
			limit := amqp.Table{"x-queue-type": kind, "x-max-length": 40, "x-overflow": "reject-publish"}
			_, err := r.broker.QueueDeclare("full", true, false, false, false, limit)
			testkit.Must(t, err)
			r.queue("healthy")
			r.queue("other")
			for queue, topic := range map[string]string{"full": "events", "healthy": "events", "other": "other"} {
				testkit.Must(t, r.broker.ExchangeDeclare(topic, "fanout", true, false, false, false, nil))
				testkit.Must(t, r.broker.QueueBind(queue, "", topic, false, nil))
			}

			target := &nackCounter{target: r.publisher(rabbit.PublisherConfig{Topics: rabbit.PubSub("s")})}
			r.write("events", numbered("", n)...)
			r.write("other", "passes")
			r.relay(target)
			r.receive("other", 1)
			r.eventually("retries of one message", func() bool { return target.calls.Load() >= 3 && target.size.Load() == 1 })

			deliveries, err := r.broker.Consume("full", "", true, false, false, false, nil)
			testkit.Must(t, err)
			for got := make(map[string]bool); len(got) < n; {
				select {
				case d := <-deliveries:
					got[string(d.Body)] = true
				case <-time.After(time.Minute):
					t.Fatalf("%d of %d messages came", len(got), n)
				}
			}
			r.empty()

			healthy, err := r.broker.QueueDeclarePassive("healthy", true, false, false, false, nil)
			testkit.Must(t, err)
			t.Logf("the healthy queue has %d messages for %d events", healthy.Messages, n)
			if healthy.Messages < n || healthy.Messages > 3*n {
				t.Error("want each event, and few copies")
			}
		})
	}
}

// publishFunc is the publisher of another broker.
type publishFunc func(msg *message.Message) error

func (f publishFunc) Publish(_ string, msgs ...*message.Message) error { return f(msgs[0]) }
func (publishFunc) Close() error                                       { return nil }

func TestPermanentErrorSetsAside(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite")
	r.write("events", "large", "small")
	r.relay(middleware.Trust(publishFunc(func(msg *message.Message) error {
		if msg.UUID == "large" {
			return inbox.Permanent(errTooLarge)
		}
		return nil
	})))
	r.empty()

	if aside, err := r.outbox.Aside(t.Context(), 0, 10); err != nil || len(aside) != 1 || aside[0].Message.UUID != "large" {
		t.Errorf("set aside: %+v, %v", aside, err)
	}
}

func TestNothingBeginsAfterTheContext(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite")
	r.queue("events")
	testkit.Must(t, r.target.Publish("events", messages([]string{"first"})...))

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	blocked := middleware.Trust(publishFunc(func(msg *message.Message) error {
		if msg.UUID != "0" {
			t.Errorf("message %s began", msg.UUID)
		}
		cancel()
		<-t.Context().Done()
		return nil
	}))

	for _, target := range []broker.Publisher{blocked, r.target} {
		for _, err := range target.PublishEach(ctx, "events", messages(numbered("", 50))...)[1:] {
			if !errors.Is(err, letter.ErrNotBegun) || !errors.Is(err, context.Canceled) {
				t.Fatalf("%T: %v", target, err)
			}
		}
	}
	testkit.Must(t, r.target.Publish("events", messages([]string{"last"})...))
	same(t, "sent", bodies(r.rest("events")), []string{"first", "last"})
}

func TestOverdueTimerIsWaiting(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(r *rig) {
		due := time.Now().Add(-time.Hour)
		for name, at := range map[string]time.Time{"overdue": due, "future": due.Add(2 * time.Hour)} {
			testkit.Must(r, r.outbox.In(r.db).PublishAt(at, name, "events", message.NewMessage(name, nil)))
		}
		waiting := func(want int64, since time.Time) {
			n, oldest, err := r.outbox.Waiting(r.Context())
			if err != nil || n != want || oldest.Sub(since).Abs() > 10*time.Minute {
				r.Errorf("%d wait since %s, %v; want %d since %s", n, oldest, err, want, since)
			}
		}
		waiting(1, time.Now()) // not since before it was written

		_, err := r.db.Exec("UPDATE sekali_outbox_later SET created_at = send_at")
		testkit.Must(r, err)
		r.write("events", "now")
		waiting(2, due)
	})
}
