package router_test

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// What the examples use.
var (
	brokerURL string
	box       *inbox.Inbox
	svc       *router.Router
)

// The queue is created if it is missing, with its dead letter queue and its retry queues.
func ExampleNew() {
	var ctx context.Context
	var handle message.NoPublishHandlerFunc
	_ = func() error {
		svc, err := router.New(brokerURL, box, router.Config{Topology: &rabbit.Topology{}})
		if err != nil {
			return err
		}
		if err := svc.Handle("orders.stock", handle); err != nil {
			return err
		}
		return svc.Run(ctx)
	}
}

// Send the same event_id again if you do not know whether the message has arrived.
func ExampleRouter_Publisher() {
	_ = func() error {
		msg := message.NewMessage(watermill.NewUUID(), []byte("apple"))
		msg.Metadata.Set("event_id", "order-1")
		err := svc.Publisher().Publish("orders.stock", msg) // or with any other AMQP client
		return err
	}
}

// Messages of one customer are handled one after the other.
func ExampleConfig_orderBy() {
	_, _ = router.New(brokerURL, box, router.Config{
		OrderBy: func(msg *message.Message) string { return msg.Metadata.Get("customer") },
	})
}

// A queue that operators have created, with a name that differs from the topic.
func ExampleConfig_topics() {
	topics := rabbit.TopicExchange("events", "")
	topics.Queue = func(string) string { return "stock" }
	svc, err := router.New(brokerURL, box, router.Config{Topics: topics})
	_, _ = svc, err
}

// The call takes effect once. Package calls has the whole service.
func ExampleRouter_HandleCall() {
	var book message.HandlerFunc
	_ = func() error {
		err := svc.HandleCall("courier.book", "courier.answered", calls.Config{Remembers: 24 * time.Hour}, book)
		return err
	}
}

// Event handlers of Watermill's cqrs component. Each has a queue with its own name.
func ExampleRouter_Subscriber() {
	var marshaler cqrs.CommandEventMarshaler
	_ = func() error {
		svc, err := router.New(brokerURL, box, router.Config{Topics: rabbit.PubSub("shop")})
		if err != nil {
			return err
		}
		_, err = cqrs.NewEventProcessorWithConfig(svc.Watermill(), cqrs.EventProcessorConfig{
			SubscriberConstructor: func(p cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
				return svc.Subscriber(rabbit.PubSub(p.HandlerName))
			},
			GenerateSubscribeTopic: func(p cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return p.EventName, nil },
			Marshaler:              marshaler,
		})
		return err
	}
}
