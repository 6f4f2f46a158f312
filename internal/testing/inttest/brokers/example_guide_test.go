package brokers

import (
	"context"
	"database/sql"
	"log"
	"log/slog"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// runShop is the program of docs/guides/watermill.md, and a copy of the Example of package sekaliamqp.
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

// This test is not parallel, because it replaces the default logger.
func TestTheProgramOfTheWatermillGuideStartsWithoutAWarning(t *testing.T) {
	var logged testkit.Log
	defer log.SetOutput(log.Writer())
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(logged.Logger())

	url := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, nil, "orders", "reserved")
	db := testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
	testkit.Exec(t, db, "CREATE TABLE stock AS SELECT 10 AS n")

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
	go func() { ended <- runShop(ctx, db, config, watermill.NewSlogLogger(nil)) }()

	logged.Line(t, "the service runs")
	atStart := logged.String()
	testkit.Until(t, "the last event", func() bool { return string(testkit.Take(t, ch, "reserved").Body) == "2" })
	stop()
	testkit.Must(t, <-ended)

	if n := testkit.Count(t, db, "SELECT n FROM stock"); n != 8 {
		t.Errorf("the stock is %d, want 8", n)
	}
	if strings.Contains(atStart, "level=WARN") || strings.Contains(atStart, "level=ERROR") {
		t.Errorf("the start has warned:\n%s", atStart)
	}
}
