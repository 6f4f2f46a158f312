//go:build long

// Service charges each order of the queue "charges" with an SDK, and publishes the payment's ID to "answers".
package main

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"log"
	"log/slog"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

var (
	sdkName  = flag.String("sdk", "", "name of the integration")
	dsn      = flag.String("dsn", "", "URL of PostgreSQL")
	broker   = flag.String("broker", "", "AMQP URL")
	provider = flag.String("provider", "", "host and port of the local provider")
)

func main() {
	flag.Parse()
	slog.SetLogLoggerLevel(slog.LevelWarn)
	log.Fatal(run(context.Background()))
}

func run(ctx context.Context) error {
	svc, err := open(ctx)
	if err != nil {
		return err
	}

	sdk := integrations[*sdkName]()
	sdk.config.Timeout = 3 * time.Second
	sdk.config.OnlyTransport = true
	err = svc.HandleCall("charges", "answers", sdk.config, func(msg *message.Message) ([]*message.Message, error) {
		id, err := sdk.charge(msg.Context(), string(msg.Payload))
		if err != nil {
			return nil, err
		}
		return []*message.Message{answer(id)}, nil
	})

	if err := errors.Join(err, svc.Handle("answers", record)); err != nil {
		return err
	}
	return svc.Run(ctx)
}

func open(ctx context.Context) (*router.Router, error) {
	db, err := sql.Open("postgres", *dsn)
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(10)
	db.SetMaxIdleConns(10)

	err = errors.Join(pginbox.Migrate(ctx, db, pginbox.Config{}), outbox.Migrate(ctx, db), calls.Migrate(ctx, db))
	if err != nil {
		return nil, err
	}

	box, boxErr := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	out, outErr := outbox.Open(ctx, db, outbox.Config{})
	ledger, ledgerErr := calls.Open(ctx, db)
	if err := errors.Join(boxErr, outErr, ledgerErr); err != nil {
		return nil, err
	}

	return router.New(*broker, box, router.Config{
		Topology:        &rabbit.Topology{RetrySteps: []time.Duration{time.Second}},
		Stack:           middleware.StackConfig{MaxAttempts: 5, InPlace: time.Millisecond},
		Outbox:          out,
		Calls:           ledger,
		Concurrency:     2,
		CallConcurrency: 16,
	})
}

func answer(id string) *message.Message { return message.NewMessage(watermill.NewUUID(), []byte(id)) }

func record(msg *message.Message) error {
	tx, err := inbox.Tx(msg.Context())
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(msg.Context(), "INSERT INTO payments VALUES ($1)", string(msg.Payload))
	return err
}
