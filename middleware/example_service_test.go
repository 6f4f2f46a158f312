package middleware_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Event handlers: each has a queue and effects of its own, and so a consumer of its own.
func ExampleIdempotent_Middleware_cqrs() {
	type OrderPaid struct{ Order string }

	shop := openShop() // an inbox and an outbox on SQLite, and a router on GoChannel
	defer shop.close()
	router := shop.router
	marshaler := cqrs.JSONMarshaler{GenerateName: cqrs.StructName}

	once, err := middleware.NewIdempotent(shop.box, middleware.Config{ConsumerIsHandler: true})
	check(err)
	router.AddMiddleware(once.Middleware) // before the processor adds its handlers
	router.AddMiddleware(func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			if marshaler.NameFromMessage(msg) == "OrderViewed" {
				return nil, inbox.Skip
			}
			return h(msg)
		}
	})

	processor, err := cqrs.NewEventProcessorWithConfig(router, cqrs.EventProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return "events", nil },
		SubscriberConstructor: func(cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return shop.broker, nil
		},
		Marshaler: marshaler,
	})
	check(err)
	for _, name := range []string{"ship", "invoice"} {
		check(processor.AddHandlers(cqrs.NewEventHandler(name, func(_ context.Context, e *OrderPaid) error {
			fmt.Println(name, e.Order)
			return nil
		})))
	}

	shop.deliver("events", `{"Order":"o-1"}`, "name", "OrderViewed", "event_id", "e-1")
	shop.deliver("events", `{"Order":"o-1"}`, "name", "OrderPaid", "event_id", "e-2")
	shop.deliver("events", `{"Order":"o-1"}`, "name", "OrderPaid", "event_id", "e-2")
	// Unordered output:
	// ship o-1
	// invoice o-1
}

// Another rule for the key: a message without an event_id is recognised by its order's ID.
func ExampleConfig() {
	shop := openShop() // an inbox and an outbox on SQLite, and a router on GoChannel
	defer shop.close()

	key, err := inbox.ParseKey("header:event_id, json:/order/id")
	check(err)
	once, err := middleware.NewIdempotent(shop.box, middleware.Config{Consumer: "shop.stock", Key: key})
	check(err)
	shop.router.AddConsumerHandler("stock", "orders", shop.broker, func(msg *message.Message) error {
		fmt.Println("handled", string(msg.Payload))
		return nil
	}).AddMiddleware(once.Middleware)

	shop.deliver("orders", `{"order":{"id":"o-1"}}`)
	shop.deliver("orders", `{"order":{"id":"o-1"}}`)
	shop.deliver("orders", `{"order":{"id":"o-2"}}`)
	// Output:
	// handled {"order":{"id":"o-1"}}
	// handled {"order":{"id":"o-2"}}
}

// A service that has retries and dead letters of its own needs only the claim.
func ExampleIdempotent_Middleware() {
	shop := openShop() // an inbox and an outbox on SQLite, and a router on GoChannel
	defer shop.close()
	router := shop.router
	retry := wmiddleware.Retry{MaxRetries: 3, InitialInterval: time.Millisecond}.Middleware // Watermill's own

	claim, err := middleware.NewIdempotent(shop.box, middleware.Config{Consumer: "shop.stock", ProcessUnclaimed: true})
	check(err)
	router.AddMiddleware(retry, claim.Middleware) // in this order: each attempt is a transaction

	attempts := 0
	router.AddConsumerHandler("stock", "orders", shop.broker, func(msg *message.Message) error {
		attempts++
		if err := takeLamp(msg.Context()); err != nil {
			return err
		}
		if attempts == 1 {
			return errors.New("the first attempt fails after its write")
		}
		return nil
	})

	shop.deliver("orders", "lamp", "event_id", "e-1")
	shop.deliver("orders", "lamp", "event_id", "e-1")
	fmt.Println(attempts, "attempts,", shop.lamps(), "of 3 left")
	// Output: 2 attempts, 2 of 3 left
}
