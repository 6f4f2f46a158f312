package service_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	wmsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// amqpSubscribers has the constructors of both subscribers for RabbitMQ.
var amqpSubscribers = map[string]func(amqp.Config) (message.Subscriber, error){
	"sekaliamqp": func(c amqp.Config) (message.Subscriber, error) { return sekaliamqp.NewSubscriber(c, nil) },
	"stock":      func(c amqp.Config) (message.Subscriber, error) { return amqp.NewSubscriber(c, watermill.NopLogger{}) },
}

func amqpSubscriber(t *testing.T, kind, url, suffix string, arguments client.Table) message.Subscriber {
	c := amqp.NewDurablePubSubConfig(url, amqp.GenerateQueueNameTopicNameWithSuffix(suffix))
	c.Marshaler = rabbit.TextHeaders(c.Marshaler)
	c.Queue.Arguments = arguments

	s, err := amqpSubscribers[kind](c)
	testkit.Must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	if initializer, ok := s.(message.SubscribeInitializer); ok { // the stock subscriber may return before it consumes
		testkit.Must(t, initializer.SubscribeInitialize("orders"))
	}

	return s
}

// startOn starts a release whose consumer "invoice" reads the topic "orders" through each subscriber.
func startOn(t *testing.T, db inbox.Database, c service.Config, subscribers ...message.Subscriber) (*application, *testkit.Log) {
	log := &testkit.Log{Level: slog.LevelWarn}
	c.Logger = log.Logger()
	if c.Handlers == nil {
		c.Handlers = make(map[string]service.HandlerConfig)
	}
	names := []string{"invoice", "old invoice"}[:len(subscribers)]
	for _, name := range names[1:] {
		c.Handlers[name] = service.HandlerConfig{Consumer: "invoice"}
	}

	a := newApplication(t, db, c)
	for i, name := range names {
		a.router.AddConsumerHandler(name, "orders", subscribers[i], a.write)
	}
	testkit.Must(t, a.Start(t.Context()))

	return a, log
}

func TestTheStartAndStatusNameAQueueThatAHandlerHasLeft(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for kind := range amqpSubscribers {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			url := testkit.NewVirtualHost(t)
			db := sqlite(t)
			release := func(warnings int, check func(*application), suffixes ...string) {
				t.Helper()
				var subscribers []message.Subscriber
				for _, suffix := range suffixes {
					subscribers = append(subscribers, amqpSubscriber(t, kind, url, suffix, nil))
				}
				a, log := startOn(t, db, service.Config{Lane: service.NoLane}, subscribers...)
				if log.Count("cannot check") > 0 || log.Count("has left queue") != warnings {
					t.Fatalf("want %d warnings for %v:\n%s", warnings, suffixes, log)
				}
				check(a)
				testkit.Must(t, a.Stop(t.Context()))
			}
			nothing := func(*application) {}

			release(0, nothing, "old")
			release(0, nothing, "old")
			ch := testkit.Channel(t, url)
			for i := range 5 {
				order := client.Publishing{Headers: client.Table{amqp.DefaultMessageUUIDHeaderKey: fmt.Sprint(i)}}
				testkit.Must(t, ch.PublishWithContext(t.Context(), "", "orders_old", false, false, order))
			}
			until(t, "the orders wait", func() bool { return testkit.Depth(t, ch, "orders_old") == 5 })

			release(1, func(a *application) {
				until(t, "status has the notice", func() bool {
					return count(t, a.pool, "sekali_instances WHERE CAST(notices AS TEXT) LIKE '%has left queue%orders_old%'") == 1
				})
			}, "new")
			var stored string
			testkit.Must(t, db.Pool.QueryRow("SELECT sources FROM sekali_consumers").Scan(&stored))
			if strings.Contains(stored, "amqp:") || strings.Contains(stored, "@") {
				t.Errorf("the registry has the broker's URL: %s", stored)
			}
			if kind == "sekaliamqp" {
				release(1, nothing, "new")
			}

			release(0, func(a *application) {
				until(t, "the advice has delivered the orders", func() bool { return count(t, a.pool, "effects") == 5 })
			}, "new", "old")

			if kind == "sekaliamqp" {
				_, err := ch.QueueDelete("orders_old", false, false, false)
				testkit.Must(t, err)
				release(0, nothing, "new")
			}
		})
	}
}

func TestTheStartNamesAConsumerGroupThatAHandlerHasLeft(t *testing.T) {
	t.Parallel()
	pool := testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres"))
	db := pginbox.Database(pool, pginbox.Config{})
	warningsFor := func(group string) int {
		subscriber, err := wmsql.NewSubscriber(wmsql.BeginnerFromStdSQL(pool), wmsql.SubscriberConfig{
			SchemaAdapter: wmsql.DefaultPostgreSQLSchema{}, OffsetsAdapter: wmsql.DefaultPostgreSQLOffsetsAdapter{},
			InitializeSchema: true, ConsumerGroup: group,
		}, nil)
		testkit.Must(t, err)
		a, log := startOn(t, db, service.Config{Lane: service.NoLane}, subscriber)
		testkit.Must(t, a.Stop(t.Context()))
		return log.Count("has left consumer group")
	}

	if got := fmt.Sprint(warningsFor(""), warningsFor("billing"), warningsFor("billing")); got != "0 1 0" {
		t.Errorf("the three starts have %s warnings, want 0 1 0", got)
	}
}
