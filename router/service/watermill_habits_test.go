package service_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/service"
)

// Package inttest/brokers/habits has these habits on real Pub/Subs.

func TestAFailureAfterTheAckDeadlineIsAnAttempt(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{
		Handlers: map[string]service.HandlerConfig{"invoice": {Options: service.Options{MaxAttempts: 2}}},
	})
	held, takeBack := context.WithCancel(t.Context())
	a.router.AddSubscriberDecorators(message.MessageTransformSubscriberDecorator(func(msg *message.Message) {
		msg.SetContext(held)
	}))

	var runs atomic.Int32
	a.router.AddConsumerHandler("invoice", "orders", a.pubSub, func(msg *message.Message) error {
		if runs.Add(1) == 1 {
			takeBack()
			d, _ := broker.DeliveryOf(msg.Context())
			<-d.Stopping.Done()
		}
		return errors.New("too slow")
	})
	start(t, a.App)

	a.send("orders", "1")
	until(t, "a letter", func() bool { return count(t, a.pool, "sekali_dead_letters") == 1 })
	if runs.Load() != 2 {
		t.Errorf("%d runs, want 2", runs.Load())
	}
}

func TestADelayPassesTheOutboxAndTheStartNamesWhatDoesNot(t *testing.T) {
	t.Parallel()
	var log testkit.Log
	a := newApplication(t, sqlite(t), service.Config{Logger: log.Logger()})
	type decorator struct{ message.Publisher }

	a.router.AddMiddleware(new(middleware.DelayOnError).Middleware)
	a.router.AddHandler("plan", "orders", a.pubSub, "later", decorator{a.pubSub}, func(msg *message.Message) ([]*message.Message, error) {
		msg.SetContext(delay.WithContext(msg.Context(), delay.For(8*time.Second)))
		return []*message.Message{msg}, nil
	})
	delays := make(chan string, 1)
	a.router.AddConsumerHandler("remind", "later", a.pubSub, func(msg *message.Message) error {
		delays <- msg.Metadata.Get(delay.DelayedForKey)
		return nil
	})
	start(t, a.App)

	a.send("orders", "1")
	testkit.Says(t, <-delays, "8s")
	log.Line(t, "service_test.decorator is a decorator inside the outbox", "plan")
	log.Line(t, "DelayOnError has no effect", "plan", "remind")
}

// closeWatcher notes that a subscriber was closed, which is when Kafka's commits its last offsets.
type closeWatcher struct {
	message.Subscriber

	closed atomic.Bool
}

func (c *closeWatcher) Close() error {
	c.closed.Store(true)
	return c.Subscriber.Close()
}

func TestCloseWaitsForARunOnAnotherGoroutine(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{})
	subscriber := &closeWatcher{Subscriber: a.pubSub}
	a.router.AddConsumerHandler("invoice", "orders", subscriber, a.write)

	ctx, cancel := context.WithCancel(t.Context())
	go a.Run(ctx)
	<-a.router.Running()
	cancel()
	limit := time.Now().Add(5 * time.Second)
	testkit.Must(t, a.Close())

	if !subscriber.closed.Load() && time.Now().Before(limit) {
		t.Error("Close has returned before its limit, and the subscriber is open")
	}
	testkit.Must(t, a.Wait())
}
