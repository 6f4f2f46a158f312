package pubsub_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/base/gauges"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/pubsub"
	"github.com/sekali-mq/sekali/router/service"
)

// runFailing runs a service whose handler fails twice for each order, and waits for its dead letters.
func runFailing(t *testing.T, b broker.Broker, letters int) *sql.DB {
	db := testinbox.Open(t, "sqlite", testinbox.NewServiceSource(t, "sqlite"))
	c := service.Config{Name: "stock", Migrate: true, Logger: new(testkit.Log).Logger()}
	c.Router.Stack.Delays = []time.Duration{time.Millisecond}
	app, err := service.OpenOn(t.Context(), sqliteinbox.Database(db, sqliteinbox.Config{}), b, c)
	testkit.Must(t, err)
	defer func() { testkit.Must(t, app.Close()) }()

	service.Handle(app, service.Topic[int]{Name: "orders"}, func(context.Context, int) error {
		return errors.New("out of stock")
	}, service.Options{MaxAttempts: 2})
	defer testkit.Serve(t, app)()
	testkit.Until(t, "the dead letters are stored", func() bool {
		return testkit.Count(t, db, "SELECT count(*) FROM sekali_dead_letters") == letters
	})

	return db
}

func TestQueuesInTheDatabaseNeedOnlyTheRightToRead(t *testing.T) {
	t.Parallel()
	s := newServer()
	testkit.Must(t, s.Publish("orders", message.NewMessage("1", []byte("1"))))
	forbidden := publishing(func(topic string, _ *message.Message) error {
		t.Errorf("published to %s", topic)
		return nil
	})

	db := runFailing(t, open(t, forbidden, func(to pubsub.Subscription) (message.Subscriber, error) {
		if to.Topic != "orders" {
			t.Errorf("subscribed to %s", to.Topic)
		}
		return s.newSubscriber(to)
	}, pubsub.Config{Queues: pubsub.InDatabase}), 1)

	if n := testkit.Count(t, db, "SELECT attempts FROM sekali_dead_letters"); n != 2 {
		t.Errorf("the letter has %d attempts, want 2", n)
	}
}

func TestAServiceDrainsThePrivateTopics(t *testing.T) {
	t.Parallel()
	for _, queues := range []pubsub.Queues{pubsub.InTopics, pubsub.MovingToDatabase} {
		s, retries, letters := newServer(), pubsub.PrivateName("orders.stock"), pubsub.PrivateName("orders.stock.dlq")
		testkit.Must(t, s.Publish(retries, message.NewMessage("retry", []byte("1"))))
		testkit.Must(t, s.Publish(letters, message.NewMessage("letter", []byte("2"))))

		runFailing(t, open(t, s, s.newSubscriber, pubsub.Config{Queues: queues}), 2)
		if n := len(s.topics[retries]) + len(s.topics[letters]); n != 2 {
			t.Errorf("the private topics have %d messages, want only the old retry and the old letter", n)
		}
	}
}

func TestARefusedCopyNamesTheOption(t *testing.T) {
	limited := publishing(func(string, *message.Message) error { return errors.New("at most 10 attributes") })
	b := open(t, limited, newServer().newSubscriber, pubsub.Config{})
	err := b.ToQueues().PublishEach(t.Context(), "orders.stock", message.NewMessage("1", nil))[0]
	testkit.Says(t, fmt.Sprint(err), "at most 10 attributes", "MovingToDatabase")
}

// Some Pub/Subs drop a message whose topic has no subscription yet.
func TestTheCollectorSubscribesBeforeTheHandler(t *testing.T) {
	t.Parallel()
	s := newServer()
	testkit.Must(t, s.Publish("orders", message.NewMessage("1", []byte("1"))))

	var first sync.Once
	runFailing(t, open(t, s, func(to pubsub.Subscription) (message.Subscriber, error) {
		first.Do(func() {
			if to.Topic != pubsub.PrivateName("orders.stock.dlq") {
				t.Errorf("the first subscription is to %s", to.Topic)
			}
		})
		return s.newSubscriber(to)
	}, pubsub.Config{}), 1)
}

func TestQueuesInTheDatabaseAreHealthyWithoutACounter(t *testing.T) {
	t.Parallel()
	s := newServer()
	b := open(t, s, s.newSubscriber, pubsub.Config{Queues: pubsub.InDatabase})
	db := testinbox.Open(t, "sqlite", testinbox.NewServiceSource(t, "sqlite"))
	c := service.Config{Name: "stock", Migrate: true, Logger: new(testkit.Log).Logger()}
	app, err := service.OpenOn(t.Context(), sqliteinbox.Database(db, sqliteinbox.Config{}), b, c)
	testkit.Must(t, err)
	defer app.Close()

	service.Handle(app, service.Topic[int]{Name: "orders"}, func(context.Context, int) error { return nil }, service.Options{})
	testkit.Must(t, app.Start(t.Context()))
	testkit.Until(t, "the first heartbeat", func() bool {
		return testkit.Count(t, db, "SELECT count(*) FROM sekali_processes") > 0
	})
	testkit.Until(t, "the service is healthy", func() bool {
		return strings.Contains(gauges.Text(console.For(app, nil).Gauges(t.Context())), `sekali_healthy{scope="service"} 1`)
	})
}
