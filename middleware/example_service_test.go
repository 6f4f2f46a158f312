package middleware_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

type warehouse struct{ db *sql.DB }

func (w warehouse) take(msg *message.Message) error {
	_, err := w.db.ExecContext(msg.Context(), "UPDATE stock SET n = n - 1 WHERE item = $1", string(msg.Payload))
	return err // return every error: then nothing is committed
}

// A handler on a Watermill router of your own gets one order twice.
func ExampleNewStack() {
	shop := openShop() // an inbox and an outbox on SQLite, and a router on GoChannel
	defer shop.close()
	box := shop.box // from the Open function of your store, after its Migrate
	router := shop.router
	subscriber := shop.broker
	letters := middleware.Trust(shop.broker)
	delayer := shop.out // for a broker that cannot delay messages; its Relay sends the retries

	stack, err := middleware.NewStack(box, letters, middleware.StackConfig{
		Config: middleware.Config{Consumer: "shop.stock"}, Delayer: delayer,
	})
	check(err)
	joined, err := box.DB(inbox.DBConfig{Strict: true}) // for your repositories
	check(err)
	defer joined.Close()
	router.AddConsumerHandler("stock", "orders", subscriber, warehouse{joined}.take).AddMiddleware(stack.Middleware)

	shop.deliver("orders", "lamp", "event_id", "e-1")
	shop.deliver("orders", "lamp", "event_id", "e-1")
	fmt.Println(shop.lamps(), "of 3 left")
	// Output: 2 of 3 left
}

// The same handler on PostgreSQL and RabbitMQ, where retries wait in queues.
func ExampleNewStack_rabbitMQ() {
	ctx := context.Background()
	var db *sql.DB             // your pool
	var router *message.Router // your router

	check(pginbox.Migrate(ctx, db, pginbox.Config{})) // creates the tables
	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	check(err)
	joined, err := box.DB(inbox.DBConfig{Strict: true})
	check(err)

	conn, err := rabbit.NewConnection("amqp://localhost", rabbit.ConnectionConfig{})
	check(err)
	subscriber, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topology: &rabbit.Topology{}}) // creates the queues
	check(err)
	publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	check(err)
	delayer, err := rabbit.NewDelayer(publisher, rabbit.DefaultRetrySteps())
	check(err)

	stack, err := middleware.NewStack(box, publisher.ToQueues(), middleware.StackConfig{
		Config: middleware.Config{Consumer: "shop.stock"}, Delayer: delayer,
	})
	check(err)
	router.AddConsumerHandler("stock", "orders", subscriber, warehouse{joined}.take).AddMiddleware(stack.Middleware)
}

// Event handlers: each has a queue and effects of its own, and so a consumer of its own.
func ExampleStack_Middleware_cqrs() {
	type OrderPaid struct{ Order string }

	shop := openShop() // an inbox and an outbox on SQLite, and a router on GoChannel
	defer shop.close()
	router := shop.router
	marshaler := cqrs.JSONMarshaler{GenerateName: cqrs.StructName}

	stack, err := middleware.NewStack(shop.box, middleware.Trust(shop.broker), middleware.StackConfig{
		Config: middleware.Config{ConsumerIsHandler: true, Outbox: shop.out},
	})
	check(err)
	router.AddMiddleware(stack.Middleware) // before the processor adds its handlers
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
	stack, err := middleware.NewStack(shop.box, middleware.Trust(shop.broker), middleware.StackConfig{
		Config: middleware.Config{Consumer: "shop.stock", Key: key},
	})
	check(err)
	shop.router.AddConsumerHandler("stock", "orders", shop.broker, func(msg *message.Message) error {
		fmt.Println("handled", string(msg.Payload))
		return nil
	}).AddMiddleware(stack.Middleware)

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
