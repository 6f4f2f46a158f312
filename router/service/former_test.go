package service_test

import (
	"context"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/inprocess"
	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// renaming is a broker with a name, whose queues have a suffix, as those of package pubsub do.
type renaming struct {
	broker.Broker

	suffix string
}

func (r renaming) Name() string              { return "kafka" }
func (r renaming) Queue(topic string) string { return topic + r.suffix }

func TestAMoveToAnotherQueueDoesNotForgetTheClaims(t *testing.T) {
	t.Parallel()
	type opener func(t *testing.T, db inbox.Database) *service.App
	quiet := service.Config{Name: "shop", Migrate: true, Logger: new(testkit.Log).Logger()}
	byURL := func(url func(testing.TB) string, pubSub bool) opener {
		return func(t *testing.T, db inbox.Database) *service.App {
			c := quiet
			c.PubSub = pubSub
			return open(t, db, url(t), c)
		}
	}
	adapter := func(suffix string) opener {
		return func(t *testing.T, db inbox.Database) *service.App {
			b := inprocess.NewRouted(inprocess.Routes{}, quiet.Logger)
			app, err := service.OpenOn(t.Context(), db, renaming{b, suffix}, quiet)
			testkit.Must(t, err)
			t.Cleanup(func() { app.Close() })
			return app
		}
	}

	for name, c := range map[string]struct{ from, to opener }{
		"RabbitMQ to virtual topics": {byURL(testkit.NewVirtualHost, true), byURL(testkit.ActiveMQURL, true)},
		"virtual topics to a queue":  {byURL(testkit.ActiveMQURL, true), byURL(testkit.ActiveMQURL, false)},
		"a queue to the adapter":     {byURL(testkit.ActiveMQURL, false), adapter(".shop")},
		"the adapter to RabbitMQ":    {adapter(".shop"), byURL(testkit.NewVirtualHost, false)},
		"another name of a service":  {adapter(".stock"), adapter(".stocks")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, topic := sqlite(t), service.Topic[Order]{Name: testkit.Name(t)}
			old, moved := c.from(t, db), c.to(t, db)
			service.Handle(old, topic, ignore, service.Options{})
			service.Handle(moved, topic, ignore, service.Options{})
			start(t, old)()

			limited, cancel := context.WithTimeout(t.Context(), 20*time.Second) // of a service that starts
			defer cancel()
			mentions(t, moved.Run(limited), "would not recognise duplicates", "sekali inbox rename")
		})
	}
}
