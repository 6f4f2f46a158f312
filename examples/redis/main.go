// Redis is an idempotent consumer without an SQL database: a Watermill router on RabbitMQ, whose claims are in Redis.
// Watermill's Retry repeats a failed handler, and its PoisonQueue moves what still fails to the queue "orders.dlq".
// If you have an SQL database, copy examples/quickstart instead.
//
//	go run ./examples/redis           # consume the queue "orders"
//	go run ./examples/redis redrive   # after a fix, send the poisoned messages again (letters.go)
//
// The CLI can redrive them, too. It cannot read Redis, so it sends every letter, and the consumer skips the processed ones:
//
//	sekali dlq collect orders.dlq --until-empty --amqp amqp://localhost --db ./letters.db
//	sekali dlq redrive --queue orders --accept-unknown --why "fixed" --amqp amqp://localhost --db ./letters.db
//
// Only writes through redisinbox.Tx commit with the claim. Other effects can happen twice after a crash.
package main

import (
	"context"
	"errors"
	"log"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func main() {
	if err := run(slices.Contains(os.Args[1:], "redrive")); err != nil {
		log.Fatal(err)
	}
}

func run(redrive bool) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	client := redis.NewClient(&redis.Options{Addr: "localhost:6379"})
	defer func() { _ = client.Close() }()
	m, err := openMailer(ctx, client, "amqp://localhost", inbox.Hooks{})
	if err != nil {
		return err
	}
	defer func() { _ = m.close() }()

	if redrive {
		run, err := m.redrive(ctx, "letters.db")
		log.Printf("%d letters were sent again, and %d were processed already", run.Sent, run.Resolved)
		return err
	}
	return m.consume(ctx, queueMail)
}

// queueMail appends a mail to a list in Redis, together with the message's claim.
func queueMail(msg *message.Message) error {
	tx, err := redisinbox.Tx(msg.Context())
	if err != nil {
		return err
	}
	return tx.Do("RPUSH", "mails", string(msg.Payload))
}

// mailer has the claims and the broker.
type mailer struct {
	box       *inbox.Inbox
	conn      *rabbit.Connection
	publisher *rabbit.Publisher
}

func openMailer(ctx context.Context, client *redis.Client, broker string, hooks inbox.Hooks) (*mailer, error) {
	box, err := redisinbox.Open(ctx, client, redisinbox.Config{Config: inbox.Config{Service: "mailer", Hooks: hooks}})
	if err != nil {
		return nil, err
	}

	conn, err := rabbit.NewConnection(broker, rabbit.ConnectionConfig{})
	if err != nil {
		return nil, err
	}
	publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}

	return &mailer{box: box, conn: conn, publisher: publisher}, nil
}

func (m *mailer) close() error { return errors.Join(m.publisher.Close(), m.conn.Close()) }
