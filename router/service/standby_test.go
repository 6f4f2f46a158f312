package service_test

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

func exclusiveConsumer(kind string) entryPoint {
	return entryPoint{"orders_shop", func(s *storedShop, _ client.Table, run func(context.Context, string) error) *service.App {
		c := amqp.NewDurablePubSubConfig(s.broker, amqp.GenerateQueueNameTopicNameWithSuffix("shop"))
		c.Marshaler = rabbit.TextHeaders(c.Marshaler)
		c.Consume.Exclusive = true
		sub, err := amqpSubscribers[kind](c)
		testkit.Must(s, err)
		s.Cleanup(func() { _ = sub.Close() })

		return s.withSubscriber(sub, run)
	}}
}

func TestAStandbyRunsNoRetryBesideTheActiveConsumer(t *testing.T) {
	t.Parallel()
	singleActive := client.Table{"x-single-active-consumer": true}
	byBody := func(msg *message.Message) string { return string(msg.Payload) }

	for name, c := range map[string]struct {
		entryPoint
		arguments   client.Table
		lane        func(*message.Message) string
		concurrency int
		sideBySide  bool
	}{
		"sekaliamqp":           {entryPoint: ownSubscriber, arguments: singleActive},
		"sekaliamqp/lanes":     {entryPoint: ownSubscriber, arguments: singleActive, lane: byBody},
		"sekaliamqp/exclusive": {entryPoint: exclusiveConsumer("sekaliamqp")},
		"stock":                {entryPoint: stockSubscriber, arguments: singleActive},
		"typed":                {entryPoint: typedHandler, arguments: singleActive},

		"a shared queue":    {entryPoint: ownSubscriber, sideBySide: true},
		"typed/shared":      {entryPoint: typedHandler, sideBySide: true},
		"with more workers": {entryPoint: ownSubscriber, arguments: singleActive, concurrency: 2, sideBySide: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStoredShop(t)
			s.config.Concurrency = c.concurrency
			s.config.Lane = c.lane

			finish := make(chan struct{})
			var slowRuns atomic.Bool
			var besideSlow atomic.Int32
			run := func(_ context.Context, id string) error {
				if id == "slow" {
					slowRuns.Store(true)
					<-finish
					return nil
				}
				if !slowRuns.Load() {
					return errNoStock
				}
				besideSlow.Add(1)
				return nil
			}

			start(t, c.open(s, c.arguments, run))
			s.sendTo(c.queue, "1", "2", "3") // the active instance cannot lease all their retries
			s.await(3, "sekali_queued")
			s.sendTo(c.queue, "slow")
			until(t, "the slow message runs", slowRuns.Load)
			start(t, c.open(s, c.arguments, run))
			s.repair()

			standbyWaits := func() bool {
				return testkit.Count(t, s.db, "SELECT count(DISTINCT holder) FROM sekali_turns WHERE ends_at > now()") == 2
			}
			until(t, "a retry runs or waits", func() bool { return besideSlow.Load() > 0 || standbyWaits() })
			if ran := besideSlow.Load() > 0; ran != c.sideBySide {
				t.Errorf("a retry has run beside the slow message: %t", ran)
			}

			close(finish)
			s.await(4, "processed_messages")
			if s.log.Count("single active") > 0 {
				t.Error("the start warns")
			}
		})
	}
}
