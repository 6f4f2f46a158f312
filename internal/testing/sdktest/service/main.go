//go:build long

// Service charges each order of the queue "charges" with an SDK, and publishes the payment's ID to "answers".
package main

import (
	"context"
	"database/sql"
	"flag"
	"log"
	"log/slog"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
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

var (
	charges = service.Topic[[]byte]{Name: "charges"}
	answers = service.Topic[[]byte]{Name: "answers"}
)

func run(ctx context.Context) error {
	app, err := open(ctx)
	if err != nil {
		return err
	}
	defer app.Close()

	sdk := integrations[*sdkName]()
	sdk.config.Timeout = 3 * time.Second
	sdk.config.OnlyTransport = true
	service.HandleCall(app, charges, answers, func(ctx context.Context, order []byte) ([]byte, error) {
		id, err := sdk.charge(ctx, string(order))
		return []byte(id), err
	}, sdk.config, service.Options{Concurrency: 16})

	service.Handle(app, answers, func(ctx context.Context, id []byte) error {
		_, err := app.DB().ExecContext(ctx, "INSERT INTO payments VALUES ($1)", string(id))
		return err
	}, service.Options{Concurrency: 2})

	return app.Run(ctx)
}

func open(ctx context.Context) (*service.App, error) {
	db, err := sql.Open("postgres", *dsn)
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(10)
	db.SetMaxIdleConns(10)

	c := service.Config{Name: "shop", Migrate: true}
	c.Router.Stack.Delays = []time.Duration{time.Second}
	c.Router.Stack.MaxAttempts = 5
	c.Router.Stack.InPlace = time.Millisecond

	return service.Open(ctx, pginbox.Database(db, pginbox.Config{}), *broker, c)
}

func answer(id string) *message.Message { return message.NewMessage(watermill.NewUUID(), []byte(id)) }
