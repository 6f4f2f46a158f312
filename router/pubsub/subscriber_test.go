package pubsub_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/pubsub"
)

var group = pubsub.PrivateName("orders.stock")

func stoppingOf(msg *message.Message) <-chan struct{} {
	d, _ := broker.DeliveryOf(msg.Context())
	return d.Stopping.Done()
}

func TestSubscriptionThatEndsIsReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer()
		var down atomic.Bool
		made := make(chan message.Subscriber, 10)
		b := open(t, s, func(to pubsub.Subscription) (message.Subscriber, error) {
			if down.Load() {
				return nil, errors.New("no answer")
			}
			sub, err := s.newSubscriber(to)
			made <- sub
			return sub, err
		}, pubsub.Config{})
		messages, err := subscribe(t, b, broker.SubscriberConfig{})
		testkit.Must(t, err)

		results(t.Context(), b, "1")
		held := next(t, messages)
		down.Store(true)
		testkit.Must(t, next(t, made).Close())

		next(t, stoppingOf(held))
		testkit.Must(t, held.Context().Err()) // its handler may finish
		held.Nack()
		time.Sleep(20 * time.Second)
		if err := b.Ready(); err == nil {
			t.Error("the broker is ready without a subscription")
		} else {
			testkit.Says(t, err.Error(), `topic "orders"`, "no answer")
		}

		down.Store(false)
		next(t, messages).Ack()
		testkit.Must(t, b.Ready())
	})
}

func TestAckWaitsForTheHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer()
		b := open(t, s, s.newSubscriber, pubsub.Config{})
		messages, err := subscribe(t, b, broker.SubscriberConfig{Concurrency: 8})
		testkit.Must(t, err)
		results(t.Context(), b, "1")

		next(t, messages).Nack()
		held := next(t, messages)
		if time.Sleep(time.Second); s.position(group) != 0 {
			t.Fatal("the Pub/Sub has an ack, although the handler runs")
		}

		held.Ack()
		if synctest.Wait(); s.position(group) != 1 {
			t.Error("the Pub/Sub has no ack")
		}
	})
}

func TestAnAckJustBeforeTheStopGetsThrough(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer()
		s.ackLatency = 100 * time.Millisecond
		b := open(t, s, s.newSubscriber, pubsub.Config{})
		sub, err := b.Subscriber(broker.SubscriberConfig{})
		testkit.Must(t, err)
		messages, err := sub.Subscribe(t.Context(), "orders")
		testkit.Must(t, err)
		results(t.Context(), b, "1")

		next(t, messages).Ack()
		synctest.Wait()
		testkit.Must(t, sub.Close())

		if s.position(group) != 1 {
			t.Error("the Pub/Sub has no ack")
		}
	})
}

// A handler that fails after the ack deadline sends a retry and acks. If its message ran again each time, the
// partition would never move on.
func TestHandlerThatOutlastsTheAckDeadlineGetsOn(t *testing.T) {
	for _, concurrency := range []int{1, 8} {
		synctest.Test(t, func(t *testing.T) {
			s := newServer()
			s.ackDeadline = time.Second
			b := open(t, s, s.newSubscriber, pubsub.Config{})
			messages, err := subscribe(t, b, broker.SubscriberConfig{Concurrency: concurrency})
			testkit.Must(t, err)
			results(t.Context(), b, "slow", "next")

			for runs := 0; ; runs++ {
				msg := next(t, messages)
				if msg.UUID == "next" {
					break
				}
				if runs == 5 {
					t.Fatalf("with concurrency %d, the slow message runs again and again", concurrency)
				}

				next(t, stoppingOf(msg))
				time.Sleep(100 * time.Millisecond)
				msg.Ack()
			}
		})
	}
}

// Retries must flow while a message of the topic is held, or one waiting for the other would be a deadlock.
func TestHeldEventLetsRetriesPass(t *testing.T) {
	s := newServer()
	b := open(t, s, s.newSubscriber, pubsub.Config{})
	messages, err := subscribe(t, b, broker.SubscriberConfig{Concurrency: 2})
	testkit.Must(t, err)

	results(t.Context(), b, "event")
	next(t, messages)
	testkit.Must(t, b.ToQueues().PublishEach(t.Context(), b.Queue("orders"), message.NewMessage("retry", nil))[0])
	if got := next(t, messages); got.UUID != "retry" {
		t.Errorf("got %q, want the retry", got.UUID)
	}
}

func TestLanesKeepTheOrderOfArrival(t *testing.T) {
	s := newServer()
	_, err := subscribe(t, open(t, s, func(to pubsub.Subscription) (message.Subscriber, error) {
		if to.Concurrency != 1 {
			t.Errorf("the subscriber may deliver %d messages at once, in any order", to.Concurrency)
		}
		return s.newSubscriber(to)
	}, pubsub.Config{}), broker.SubscriberConfig{Concurrency: 8, OrderBy: func(*message.Message) string { return "" }})
	testkit.Must(t, err)
}

func TestStartThatCannotSucceedSaysWhy(t *testing.T) {
	for says, c := range map[string]struct {
		subscriber func(s *server) newSubscriber
		create     func(ctx context.Context, topic string) error
		took       time.Duration
	}{
		"make a new one each time": {subscriber: func(s *server) newSubscriber {
			shared, err := s.newSubscriber(pubsub.Subscription{})
			return func(pubsub.Subscription) (message.Subscriber, error) { return shared, err }
		}},
		"bad name":           {create: func(context.Context, string) error { return broker.Refused.Errorf("bad name") }},
		"connection refused": {create: func(context.Context, string) error { return errors.New("connection refused") }, took: time.Minute},
		"has not answered":   {create: func(context.Context, string) error { time.Sleep(time.Hour); return nil }, took: time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newServer()
			subscriber := s.newSubscriber
			if c.subscriber != nil {
				subscriber = c.subscriber(s)
			}

			began := time.Now()
			_, err := subscribe(t, open(t, s, subscriber, pubsub.Config{CreateTopic: c.create}),
				broker.SubscriberConfig{StartTimeout: time.Minute})
			if took := time.Since(began).Round(time.Second); err == nil || took != c.took {
				t.Fatalf("got %v after %s, want an error with %q after %s", err, took, says, c.took)
			}
			testkit.Says(t, err.Error(), says)

			time.Sleep(time.Hour) // a subscription that comes too late must be closed, or the test never ends
		})
	}
}
