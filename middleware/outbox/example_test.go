package outbox_test

import (
	"context"
	"database/sql"
	"log"
	"os/signal"
	"syscall"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

// A shop ships orders that are paid. It cancels orders that are not paid within 30 minutes.
func Example() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	db, err := sql.Open("postgres", "postgres://shop:secret@localhost/shop?sslmode=disable")
	if err != nil {
		log.Fatal(err)
	}
	if err := run(ctx, db, "amqp://localhost"); err != nil {
		log.Print(err)
	}
}

var (
	ordersPaid   = service.Topic[[]byte]{Name: "orders.paid"}
	ordersUnpaid = service.Topic[[]byte]{Name: "orders.unpaid"}
)

func run(ctx context.Context, db *sql.DB, broker string) error {
	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day}
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), broker, config)
	if err != nil {
		return err
	}
	defer app.Close()

	s := &shop{app.Outbox()}
	service.Handle(app, ordersPaid, s.paid, service.Options{})
	service.Handle(app, ordersUnpaid, s.unpaid, service.Options{})

	return app.Run(ctx) // also sends the messages of the outbox
}

type shop struct{ out *outbox.Outbox }

// place is called by the web server. It has a transaction of its own.
func (s *shop) place(ctx context.Context, db *sql.DB, order string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id, state) VALUES ($1, 'open')", order); err != nil {
		return err
	}
	placed := message.NewMessage("placed-"+order, []byte(order)) // the UUID becomes the event_id
	if err := s.out.In(tx).Publish("orders.placed", placed); err != nil {
		return err
	}
	unpaid := message.NewMessage("unpaid-"+order, []byte(order))
	if err := s.out.In(tx).PublishAt(time.Now().Add(30*time.Minute), "payment of "+order, "orders.unpaid", unpaid); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	s.out.Wake() // a relay in this process sends the message at once
	return nil
}

// paid handles a payment.
func (s *shop) paid(ctx context.Context, body []byte) error {
	order := string(body)
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, "UPDATE orders SET state = 'paid' WHERE id = $1", order); err != nil {
		return err
	}
	out, err := s.out.Tx(ctx)
	if err != nil {
		return err
	}
	if _, err := out.Cancel("payment of " + order); err != nil {
		return err
	}
	shipment := message.NewMessage(watermill.NewUUID(), body)
	shipment.Metadata.Set("event_id", "ship-"+order) // the key for the next consumer
	return out.Publish("shipments", shipment)
}

// unpaid handles the message that comes 30 minutes after the order. The payment may have come at the same
// moment, so it looks at the state of the order.
func (s *shop) unpaid(ctx context.Context, body []byte) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, "UPDATE orders SET state = 'cancelled' WHERE id = $1 AND state = 'open'", string(body))
	return err
}
