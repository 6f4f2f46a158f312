package brokers

import (
	"context"
	"log"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// runShop is the program of docs/guides/watermill.md, and a copy of the Example of middleware.Attach.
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

// This test is not parallel, because it replaces the default logger.
func TestTheProgramOfTheWatermillGuideStartsWithoutAWarning(t *testing.T) {
	var logged testkit.Log
	defer log.SetOutput(log.Writer())
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(logged.Logger())

	url := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, nil, "orders", "reserved")
	dbURL := testkit.NewPostgresDatabase(t)
	db := testkit.Pool(t, "postgres", dbURL)
	testkit.Exec(t, db, "CREATE TABLE stock AS SELECT 10 AS n, item FROM (VALUES ('1'), ('2')) AS items (item)")

	config := amqp.NewDurableQueueConfig(url)
	producer, err := amqp.NewPublisher(config, watermill.NopLogger{})
	testkit.Must(t, err)
	for _, id := range []string{"1", "1", "2"} {
		testkit.Must(t, producer.Publish("orders", message.NewMessage(id, []byte(id))))
	}
	testkit.Must(t, producer.Close())

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- runShop(ctx, dbURL, config, watermill.NewSlogLogger(nil)) }()

	logged.Line(t, "the service runs")
	atStart := logged.String()
	testkit.Until(t, "the last event", func() bool { return string(testkit.Take(t, ch, "reserved").Body) == "2" })
	stop()
	testkit.Must(t, <-ended)

	if n := testkit.Count(t, db, "SELECT sum(n) FROM stock"); n != 18 {
		t.Errorf("the stock is %d, want 18", n)
	}
	if strings.Contains(atStart, "level=WARN") || strings.Contains(atStart, "level=ERROR") {
		t.Errorf("the start has warned:\n%s", atStart)
	}
}
