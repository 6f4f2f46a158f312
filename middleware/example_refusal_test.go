package middleware_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/components/requestreply"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A refused request keeps its claim and its reply, but none of its writes.
func Example_refusal() {
	type reservation struct{ Item string }

	shop := openShop() // an inbox and an outbox on SQLite, and a router on GoChannel
	defer shop.close()

	backend, err := requestreply.NewPubSubBackend(requestreply.PubSubBackendConfig{
		Publisher:              shop.out, // the reply commits with the claim
		AckCommandErrors:       true,
		SubscriberConstructor:  func(requestreply.PubSubBackendSubscribeParams) (message.Subscriber, error) { return shop.broker, nil },
		GenerateSubscribeTopic: func(requestreply.PubSubBackendSubscribeParams) (string, error) { return "replies", nil },
		GeneratePublishTopic:   func(requestreply.PubSubBackendPublishParams) (string, error) { return "replies", nil },
	}, requestreply.BackendPubsubJSONMarshaler[struct{}]{})
	check(err)

	reserve := func(ctx context.Context, r *reservation) error {
		fmt.Println("reserving a", r.Item)
		if err := takeLamp(ctx); err != nil {
			return err
		}
		return errors.New("over the credit limit")
	}

	handler := requestreply.NewCommandHandler("reserve", backend, func(ctx context.Context, r *reservation) error {
		return inbox.Savepoint(ctx, func(ctx context.Context) error { return reserve(ctx, r) })
	})

	once, err := middleware.NewIdempotent(shop.box, middleware.Config{ConsumerIsHandler: true, Outbox: shop.out})
	check(err)
	shop.router.AddMiddleware(once.Middleware)
	processor, err := cqrs.NewCommandProcessorWithConfig(shop.router, cqrs.CommandProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) { return "commands", nil },
		SubscriberConstructor: func(cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return shop.broker, nil
		},
		Marshaler: cqrs.JSONMarshaler{GenerateName: cqrs.StructName},
	})
	check(err)
	check(processor.AddHandlers(handler))

	for range 2 {
		shop.deliver("commands", `{"Item":"lamp"}`,
			"name", "reservation", "event_id", "e-1", requestreply.OperationIDMetadataKey, "op-1")
	}
	fmt.Println("reply:", shop.receive("replies").Metadata.Get(requestreply.ErrorMetadataKey))
	fmt.Println(shop.lamps(), "of 3 left")
	// Output:
	// reserving a lamp
	// reply: over the credit limit
	// 3 of 3 left
}
