package middleware_test

import (
	"context"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// A Watermill application on RabbitMQ and PostgreSQL. Its handler takes an item from the stock, and publishes an event.
func ExampleAttach() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	config := amqp.NewDurablePubSubConfig(os.Getenv("AMQP_URL"), amqp.GenerateQueueNameTopicNameWithSuffix("shop"))
	if err := runShop(ctx, os.Getenv("DATABASE_URL"), config, watermill.NewSlogLogger(nil)); err != nil {
		log.Fatal(err)
	}
}

func runShop(ctx context.Context, dbURL string, config amqp.Config, logger watermill.LoggerAdapter) error {
	publisher, err := sekaliamqp.NewPublisher(config, logger) // was amqp.NewPublisher
	if err != nil {
		return err
	}
	subscriber, err := sekaliamqp.NewSubscriber(config, logger) // was amqp.NewSubscriber
	if err != nil {
		return err
	}
	poison, err := wmiddleware.PoisonQueue(publisher, "poison")
	if err != nil {
		return err
	}
	retry := wmiddleware.Retry{MaxRetries: 3, InitialInterval: 100 * time.Millisecond}

	router, err := message.NewRouter(message.RouterConfig{}, logger)
	if err != nil {
		return err
	}
	once, err := middleware.Attach(ctx, router, pginbox.Connect("postgres", dbURL, pginbox.Config{}), service.Config{
		Name: "shop", Migrate: true, Keep: 30 * service.Day,
	})
	if err != nil {
		return err
	}
	defer once.Close()

	router.AddMiddleware(poison, retry.Middleware, once.Middleware) // the transaction begins at once.Middleware
	events := once.Publisher("events", publisher)                   // give this to your buses

	router.AddConsumerHandler("stock", "orders", subscriber, func(msg *message.Message) error {
		_, err := once.DB().ExecContext(msg.Context(), "UPDATE stock SET n = n - 1 WHERE item = $1", string(msg.Payload))
		if err != nil {
			return err
		}
		return events.Publish("reserved", message.NewMessageWithContext(msg.Context(), watermill.NewUUID(), msg.Payload))
	})

	return router.Run(ctx)
}
