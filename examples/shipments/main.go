// Shipments is the smallest Watermill service that also sends messages. See docs/outbox.md.
package main

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"os"
	"os/signal"
	"syscall"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, "postgres://shop:secret@localhost/shop?sslmode=disable", "amqp://localhost"); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, database, broker string) error {
	db, err := sql.Open("postgres", database)
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxIdleConns(32) // one for each message that is handled at once
	if err := errors.Join(pginbox.Migrate(ctx, db, pginbox.Config{}), outbox.Migrate(ctx, db)); err != nil {
		return err
	}
	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		return err
	}
	out, err := outbox.Open(ctx, db, outbox.Config{})
	if err != nil {
		return err
	}
	svc, err := router.New(broker, box, router.Config{Topology: &rabbit.Topology{}, Outbox: out})
	if err != nil {
		return err
	}
	if err := svc.HandleAndPublish("orders.paid", "shipments", ship); err != nil {
		return err
	}
	return svc.Run(ctx) // also sends the messages of the outbox
}

// ship marks an order as paid, and returns a message for the queue "shipments".
func ship(msg *message.Message) ([]*message.Message, error) {
	tx, err := inbox.Tx(msg.Context())
	if err != nil {
		return nil, err
	}
	order := string(msg.Payload)
	if _, err := tx.ExecContext(msg.Context(), "UPDATE orders SET state = 'paid' WHERE id = $1", order); err != nil {
		return nil, err
	}
	shipment := message.NewMessage(watermill.NewUUID(), msg.Payload)
	shipment.Metadata.Set("event_id", "ship-"+order) // the key for the next consumer
	return []*message.Message{shipment}, nil
}
