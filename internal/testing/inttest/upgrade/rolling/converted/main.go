// Converted is a Watermill application on service.Watermill. It runs on watermill-amqp,
// or with the build tag "pair" on package sekaliamqp.
//
// Its arguments are its name, the database, the broker and the marshaler.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"os/signal"
	"syscall"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()

	config := amqp.NewDurablePubSubConfig(os.Args[3], amqp.GenerateQueueNameTopicNameWithSuffix("my_shop"))
	config.Publish.ConfirmDelivery = true
	if os.Args[4] == "correlating" {
		config.Marshaler = amqp.CorrelatingMarshaler{}
	}
	if err := run(ctx, os.Args[1], os.Args[2], config); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, name, dsn string, config amqp.Config) error {
	db, err := sql.Open("postgres", dsn)
	if err != nil {
		return err
	}
	defer db.Close()

	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), service.Watermill, service.Config{
		Name: "shop", Migrate: true, Keep: 30 * service.Day, Concurrency: 4, Lane: service.NoLane, AllowLoss: allowedLoss,
	})
	if err != nil {
		return err
	}
	defer app.Close()

	logger := watermill.NewSlogLogger(nil)
	publisher, err := newPublisher(config, logger)
	if err != nil {
		return err
	}
	subscriber, err := newSubscriber(config, logger)
	if err != nil {
		return err
	}
	router, err := app.NewRouter(message.RouterConfig{}, logger)
	if err != nil {
		return err
	}

	router.AddHandler("book", "orders", subscriber, "booked", publisher, func(msg *message.Message) ([]*message.Message, error) {
		_, err := app.DB().ExecContext(msg.Context(), "INSERT INTO booked VALUES ($1, $2)", string(msg.Payload), name)
		return []*message.Message{message.NewMessage(watermill.NewUUID(), msg.Payload)}, err
	})
	router.AddConsumerHandler("ship", "booked", subscriber, func(msg *message.Message) error {
		_, err := app.DB().ExecContext(msg.Context(), "INSERT INTO shipped VALUES ($1, $2)", string(msg.Payload), name)
		return err
	})

	return app.Run(ctx)
}
