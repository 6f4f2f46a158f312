package middleware_test

import (
	"context"
	"database/sql"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// The lines that make the handlers of an existing router idempotent, on PostgreSQL and any Pub/Sub.
func ExampleIdempotent() {
	ctx := context.Background()
	var db *sql.DB                    // your pool
	var router *message.Router        // your router
	var subscriber message.Subscriber // your subscriber
	var publisher message.Publisher   // your publisher

	box, err := middleware.Open(ctx, pginbox.Database(db, pginbox.Config{Service: "shop"})) // creates Sekali's tables
	check(err)
	once, err := middleware.NewIdempotent(box, middleware.Config{})
	check(err)
	router.AddMiddleware(once.Middleware) // after your other middleware

	router.AddConsumerHandler("stock", "orders", subscriber, func(msg *message.Message) error {
		_, err := once.DB().ExecContext(msg.Context(), "UPDATE stock SET n = n - 1 WHERE item = $1", string(msg.Payload))
		return err
	})

	events := once.Publisher("events", publisher) // give this to your buses
	router.AddConsumerHandler("invoice", "orders", subscriber, func(msg *message.Message) error {
		return events.Publish("invoiced", message.NewMessageWithContext(msg.Context(), watermill.NewUUID(), msg.Payload))
	})
}
