// Payments keeps its own consumer loop on amqp091-go, with its own acks and retries (loop.go). From Sekali it takes only
// the claim, with Inbox.Do, and the outbox. If you can replace your loop, copy examples/quickstart instead. See the [guide].
//
// The queue "payments" must exist, and have a dead letter exchange. Otherwise RabbitMQ drops what the loop rejects.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/amqp.md
package main

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"os"
	"os/signal"
	"syscall"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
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
	db.SetMaxIdleConns(8)                                                                                    // for the handler, the relay and the inbox
	if err := errors.Join(pginbox.Migrate(ctx, db, pginbox.Config{}), outbox.Migrate(ctx, db)); err != nil { // creates the tables
		return err
	}
	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "billing", Already: booked}})
	if err != nil {
		return err
	}
	joined, err := box.DB(inbox.DBConfig{Strict: true}) // for your repositories
	if err != nil {
		return err
	}
	defer joined.Close()
	out, err := outbox.Open(ctx, db, outbox.Config{})
	if err != nil {
		return err
	}

	conn, err := rabbit.NewConnection(broker, rabbit.ConnectionConfig{})
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}}) // creates missing queues
	if err != nil {
		return err
	}
	defer func() { _ = publisher.Close() }()

	yours, err := amqp.Dial(broker) // the connection that your service has already
	if err != nil {
		return err
	}
	defer yours.Close()
	ch, err := yours.Channel()
	if err != nil {
		return err
	}

	ctx, stop := context.WithCancel(ctx)
	relaying, stopRelay := context.WithCancel(context.WithoutCancel(ctx)) // outlasts the last handler
	relay := make(chan error, 1)
	go func() {
		defer stop()
		relay <- out.Relay(relaying, publisher) // sends the messages of the outbox
	}()
	l := &loop{box: box, virtualHost: yours.Config.Vhost, handle: (&bookkeeper{joined, out}).book}
	err = l.consume(ctx, ch)
	stopRelay()
	return errors.Join(err, <-relay) // close the database only after this
}

type bookkeeper struct {
	db  *sql.DB // from box.DB
	out *outbox.Outbox
}

func (b *bookkeeper) book(ctx context.Context, d amqp.Delivery) error {
	payment := string(d.Body)
	if _, err := b.db.ExecContext(ctx, "INSERT INTO payments (id) VALUES ($1)", payment); err != nil {
		return err
	}
	return b.out.Publish("payments.booked", message.NewMessageWithContext(ctx, "booked-"+payment, d.Body)) // sent after the commit
}

// booked reports whether a payment was booked before the service used Sekali.
func booked(ctx context.Context, c inbox.Claim) (found bool, err error) {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return false, err
	}
	err = tx.QueryRowContext(ctx, "SELECT EXISTS (SELECT FROM payments WHERE id = $1)", c.Key).Scan(&found)
	return found, err
}
