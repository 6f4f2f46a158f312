package middleware_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/router/service"
)

// Each try of Retry has a transaction of its own, so a failed one leaves no write.
func Example_retry() {
	shop := openShop(nil) // Attach on SQLite, with a router on GoChannel
	defer shop.close()

	retry := wmiddleware.Retry{MaxRetries: 3, InitialInterval: time.Millisecond}
	shop.router.AddMiddleware(retry.Middleware, shop.once.Middleware)

	tries := 0
	shop.router.AddConsumerHandler("stock", "orders", shop.broker, func(msg *message.Message) error {
		tries++
		if err := shop.takeLamp(msg.Context()); err != nil {
			return err
		}
		if tries == 1 {
			return errors.New("the first try fails after its write")
		}
		return nil
	})

	shop.deliver("orders", "lamp", "event_id", "e-1")
	shop.deliver("orders", "lamp", "event_id", "e-1")
	fmt.Println(tries, "tries,", shop.lamps(), "of 3 left")
	// Output: 2 tries, 2 of 3 left
}

// A producer that resends with new UUIDs is recognised by the order's ID.
func Example_key() {
	shop := openShop(map[string]service.HandlerConfig{"stock": {Options: service.Options{Key: "json:/order/id"}}})
	defer shop.close()

	shop.router.AddConsumerHandler("stock", "orders", shop.broker, func(msg *message.Message) error {
		return shop.takeLamp(msg.Context())
	})

	shop.deliver("orders", `{"order":{"id":"o-1"}}`)
	shop.deliver("orders", `{"order":{"id":"o-1"}}`)
	shop.deliver("orders", `{"order":{"id":"o-2"}}`)
	fmt.Println(shop.lamps(), "of 3 left")
	// Output: 1 of 3 left
}

// Each event handler has its own claims, under its name.
func Example_cqrs() {
	type OrderPaid struct{ Order string }

	shop := openShop(nil) // Attach on SQLite, with a router on GoChannel
	defer shop.close()

	processor, err := cqrs.NewEventProcessorWithConfig(shop.router, cqrs.EventProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return "events", nil },
		SubscriberConstructor: func(cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return shop.broker, nil
		},
		Marshaler: cqrs.JSONMarshaler{GenerateName: cqrs.StructName},
	})
	check(err)
	for _, name := range []string{"ship", "invoice"} {
		check(processor.AddHandlers(cqrs.NewEventHandler(name, func(_ context.Context, e *OrderPaid) error {
			fmt.Println(name, e.Order)
			return nil
		})))
	}

	shop.deliver("events", `{"Order":"o-1"}`, "name", "OrderPaid", "event_id", "e-1")
	shop.deliver("events", `{"Order":"o-1"}`, "name", "OrderPaid", "event_id", "e-1")
	// Unordered output:
	// ship o-1
	// invoice o-1
}
