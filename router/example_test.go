package router_test

import (
	"context"
	"database/sql"
	"log"
	"os/signal"
	"syscall"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// The whole program of a service that takes sold items out of the stock.
func Example() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	db, err := sql.Open("postgres", "postgres://shop:secret@localhost/shop?sslmode=disable")
	if err != nil {
		log.Fatal(err)
	}
	db.SetMaxIdleConns(32) // one for each message that is handled at once
	if err := pginbox.Migrate(ctx, db, pginbox.Config{}); err != nil {
		log.Fatal(err)
	}
	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		log.Fatal(err)
	}
	svc, err := router.New("amqp://localhost", box, router.Config{Topology: &rabbit.Topology{}})
	if err != nil {
		log.Fatal(err)
	}
	err = svc.Handle("orders.stock", func(msg *message.Message) error {
		tx, err := inbox.Tx(msg.Context()) // write through this transaction
		if err != nil {
			return err
		}
		_, err = tx.ExecContext(msg.Context(), "UPDATE stock SET n = n - 1 WHERE item = $1", string(msg.Payload))
		return err
	})
	if err != nil {
		log.Fatal(err)
	}
	if err := svc.Run(ctx); err != nil { // until ctx ends; running handlers finish first
		log.Print(err)
	}
}
