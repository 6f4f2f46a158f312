package middleware_test

import (
	"context"
	"database/sql"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// addStock adds a handler to a Watermill router.
func addStock(ctx context.Context, router *message.Router, subscriber message.Subscriber, letters middleware.Confirmed, delayer middleware.Delayer, db *sql.DB) error {
	if err := pginbox.Migrate(ctx, db, pginbox.Config{}); err != nil { // creates the tables
		return err
	}
	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		return err
	}
	stack, err := middleware.NewStack(box, letters, middleware.StackConfig{
		Config: middleware.Config{Consumer: "shop.stock"}, Delayer: delayer,
	})
	if err != nil {
		return err
	}
	joined, err := box.DB(inbox.DBConfig{Strict: true}) // for your repositories
	if err != nil {
		return err
	}
	router.AddConsumerHandler("stock", "orders", subscriber, warehouse{joined}.take).AddMiddleware(stack.Middleware)
	return nil
}

type warehouse struct{ db *sql.DB }

func (w warehouse) take(msg *message.Message) error {
	_, err := w.db.ExecContext(msg.Context(), "UPDATE stock SET n = n - 1 WHERE item = $1", string(msg.Payload))
	return err // return every error: then nothing is committed
}

// A handler on a Watermill router of your own.
func ExampleNewStack() {
	_ = func(ctx context.Context, router *message.Router, db *sql.DB) error {
		conn, err := rabbit.NewConnection("amqp://localhost", rabbit.ConnectionConfig{})
		if err != nil {
			return err
		}
		subscriber, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topology: &rabbit.Topology{}}) // creates the queues
		if err != nil {
			return err
		}
		publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
		if err != nil {
			return err
		}
		delayer, err := rabbit.NewDelayer(publisher, rabbit.DefaultRetrySteps())
		if err != nil {
			return err
		}
		return addStock(ctx, router, subscriber, publisher.ToQueues(), delayer, db)
	}
}

// Event handlers: each has a queue and effects of its own, and so a consumer of its own.
func ExampleStack_Middleware_cqrs() {
	var (
		box       *inbox.Inbox
		out       *outbox.Outbox
		letters   middleware.Confirmed
		router    *message.Router
		marshaler cqrs.CommandEventMarshaler
	)
	_ = func() error {
		stack, err := middleware.NewStack(box, letters, middleware.StackConfig{
			Config: middleware.Config{ConsumerIsHandler: true, Outbox: out},
		})
		if err != nil {
			return err
		}
		router.AddMiddleware(stack.Middleware) // before the processor adds its handlers
		router.AddMiddleware(func(h message.HandlerFunc) message.HandlerFunc {
			return func(msg *message.Message) ([]*message.Message, error) {
				if marshaler.NameFromMessage(msg) == "OrderViewed" {
					return nil, inbox.Skip
				}
				return h(msg)
			}
		})
		return nil
	}
}

// Another rule for the key of a message.
func ExampleConfig() {
	var box *inbox.Inbox
	var letters middleware.Confirmed
	_ = func() (*middleware.Stack, error) {
		key, err := inbox.ParseKey("header:event_id, json:/order/id")
		if err != nil {
			return nil, err
		}
		return middleware.NewStack(box, letters, middleware.StackConfig{
			Config: middleware.Config{Consumer: "shop.stock", Key: key},
		})
	}
}

// A service that has retries and dead letters of its own needs only the claim.
func ExampleIdempotent() {
	var box *inbox.Inbox
	var router *message.Router
	var retry message.HandlerMiddleware
	_ = func() error {
		claim, err := middleware.NewIdempotent(box, middleware.Config{Consumer: "shop.stock", ProcessUnclaimed: true})
		if err != nil {
			return err
		}
		router.AddMiddleware(retry, claim.Middleware) // in this order: each attempt is a transaction
		return nil
	}
}
