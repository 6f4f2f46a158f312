package databases

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	_ "github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/service"
)

// biller is a service that calls a provider for each message of its own topic.
type biller struct {
	t      *testing.T
	broker string
	topic  service.Topic[string]
	calls  atomic.Int32
}

func (b *biller) open(db inbox.Database, name, environment string) (*service.App, error) {
	config := service.Config{Name: name, Environment: environment, Migrate: true, Logger: slog.New(slog.DiscardHandler)}
	if b.broker == service.Watermill {
		config.AllowLoss = service.LossOnRestart
	}
	app, err := service.Open(b.t.Context(), db, b.broker, config)
	if err != nil {
		return nil, err
	}
	b.t.Cleanup(func() { testkit.Must(b.t, app.Close()) })

	if b.broker != service.Watermill {
		service.HandleCall(app, b.topic, service.Topic[int32]{}, func(context.Context, string) (int32, error) {
			return b.calls.Add(1), nil
		}, calls.Config{}, service.Options{})
		return app, nil
	}

	pubSub := gochannel.NewGoChannel(gochannel.Config{Persistent: true}, nil)
	app.Publisher("events", pubSub)
	router, err := app.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(b.t, err)
	router.AddConsumerHandler("charge", b.topic.Name, pubSub, func(*message.Message) error {
		b.calls.Add(1)
		return nil
	})

	return app, nil
}

// snapshot returns a copy of a database in which one event and one due timer wait.
func (b *biller) snapshot(environment string) inbox.Database {
	original := b.database(testinbox.NewSource(b.t, "sqlite"))
	app, err := b.open(original, "billing", environment)
	testkit.Must(b.t, err)
	testkit.Must(b.t, app.InTx(b.t.Context(), func(ctx context.Context) error {
		testkit.Must(b.t, b.topic.Publish(ctx, app, "event"))
		return b.topic.PublishAt(ctx, app, time.Now().Add(time.Hour), "renewal", "timer")
	}))

	source := testinbox.NewSource(b.t, "sqlite")
	testkit.Exec(b.t, original.Pool, "UPDATE sekali_outbox_later SET send_at = 1", "VACUUM INTO '"+source+"'")

	return b.database(source)
}

func (b *biller) database(source string) inbox.Database {
	return sqliteinbox.Database(testinbox.Open(b.t, "sqlite", source), sqliteinbox.Config{})
}

func (b *biller) wantBothCalls(db inbox.Database, environment string) {
	app, err := b.open(db, "billing", environment)
	testkit.Must(b.t, err)
	testkit.Must(b.t, app.Start(b.t.Context()))
	testkit.Until(b.t, "the event and the timer have made their calls", func() bool { return b.calls.Load() == 2 })
	testkit.Must(b.t, app.Stop(b.t.Context()))
}

func withEachBiller(t *testing.T, test func(t *testing.T, b *biller)) {
	t.Parallel()
	for _, name := range []string{"RabbitMQ", "Kafka", "Watermill"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := &biller{t: t, broker: service.Watermill, topic: service.Topic[string]{Name: "charges"}}
			switch name {
			case "RabbitMQ":
				b.broker = testkit.NewVirtualHost(t)
			case "Kafka":
				testkit.FullOnly(t)
				b.broker = testkit.KafkaURL(t)
				b.topic.Name = kafkakit.Topic(t, kafkakit.Client(t, b.broker), 1)
			}
			test(t, b)
		})
	}
}

func TestACopyOfAMarkedDatabaseActsOnlyInItsEnvironment(t *testing.T) {
	withEachBiller(t, func(t *testing.T, b *biller) {
		db := b.snapshot("production")
		for _, c := range []struct{ name, environment, fix string }{
			{"billing", "staging", "sekali environment staging --why"},
			{"billing", "", "sekali environment --clear --why"},
			{"billing-staging", "staging", "sekali environment staging --why"},
		} {
			_, err := b.open(db, c.name, c.environment)
			testkit.Says(t, fmt.Sprint(err), `belongs to the environment "production"`, "empty all of Sekali's tables", c.fix)
		}

		events := testkit.Count(t, db.Pool, "SELECT count(*) FROM sekali_outbox")
		timers := testkit.Count(t, db.Pool, "SELECT count(*) FROM sekali_outbox_later")
		if events != 1 || timers != 1 || b.calls.Load() != 0 {
			t.Fatalf("%d events and %d timers wait after %d calls, want 1, 1 and 0", events, timers, b.calls.Load())
		}

		b.wantBothCalls(db, "production") // a restore
	})
}

func TestACopyOfAnUnmarkedDatabaseStarts(t *testing.T) {
	withEachBiller(t, func(_ *testing.T, b *biller) { b.wantBothCalls(b.snapshot(""), "") })
}
