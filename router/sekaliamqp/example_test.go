package sekaliamqp_test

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
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// A Watermill application after its conversion. Its handler takes an item from the stock, and publishes an event.
func Example() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	db, err := sql.Open("postgres", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	defer db.Close()

	config := amqp.NewDurablePubSubConfig(os.Getenv("AMQP_URL"), amqp.GenerateQueueNameTopicNameWithSuffix("shop"))
	if err := runShop(ctx, db, config, watermill.NewSlogLogger(nil)); err != nil {
		log.Fatal(err)
	}
}

func runShop(ctx context.Context, db *sql.DB, config amqp.Config, logger watermill.LoggerAdapter) error {
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), service.Watermill, service.Config{
		Name: "shop", Migrate: true, Keep: 30 * service.Day, Lane: service.NoLane,
	})
	if err != nil {
		return err
	}
	defer app.Close()

	publisher, err := sekaliamqp.NewPublisher(config, logger) // in place of amqp.NewPublisher
	if err != nil {
		return err
	}
	subscriber, err := sekaliamqp.NewSubscriber(config, logger) // in place of amqp.NewSubscriber
	if err != nil {
		return err
	}
	router, err := app.NewRouter(message.RouterConfig{}, logger) // in place of message.NewRouter
	if err != nil {
		return err
	}

	events := app.Publisher("events", publisher) // for your buses
	router.AddConsumerHandler("stock", "orders", subscriber, func(msg *message.Message) error {
		if _, err := app.DB().ExecContext(msg.Context(), "UPDATE stock SET n = n - 1"); err != nil {
			return err
		}
		event := message.NewMessage(watermill.NewUUID(), msg.Payload)
		event.SetContext(msg.Context())
		return events.Publish("reserved", event)
	})

	return app.Run(ctx) // in place of router.Run
}
