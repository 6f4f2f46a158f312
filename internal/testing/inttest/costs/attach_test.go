//go:build !race

package costs

import (
	"context"
	"crypto/rand"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	stock "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func TestRoundTripsOfAMessageOnAttach(t *testing.T) {
	t.Parallel()
	m := newMeter(t, postgres)
	m.exec("CREATE TABLE stock (item text PRIMARY KEY, n int)", "INSERT INTO stock VALUES ('tea', 1000)")
	deliver := m.runReadmeRouter()

	fewestTrips := func(work func()) int {
		const samples = 100 // the first ones include the jobs of the start
		return lowest(samples, func() counts { return counts{trips: m.tripsOf(work)} }).trips
	}

	// BEGIN travels with the claim. The UPDATE and COMMIT follow.
	if got := fewestTrips(func() { deliver(rand.Text(), inbox.Processed) }); got != 3 {
		t.Errorf("a message takes %d round trips, want 3", got)
	}

	// A duplicate also looks for events that the last release's middleware has stored with its claim.
	deliver("repeated", inbox.Processed)
	if got := fewestTrips(func() { deliver("repeated", inbox.Duplicate) }); got != 4 {
		t.Errorf("a duplicate takes %d round trips, want 4", got)
	}
}

// runReadmeRouter runs the README's Watermill middleware until the test ends. deliver returns when a message has left the
// router's middleware.
func (m *meter) runReadmeRouter() (deliver func(uuid string, want inbox.Outcome)) {
	var outcome inbox.Outcome
	outcomes := make(chan inbox.Outcome, 1)
	report := func(next message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			defer func() { outcomes <- outcome }()
			return next(msg)
		}
	}

	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day, Logger: new(testkit.Log).Logger()}
	config.Hooks.Done = func(_ context.Context, e inbox.Event) { outcome = e.Outcome }

	queues := amqp.NewDurableQueueConfig(testkit.NewVirtualHost(m))
	router, err := message.NewRouter(message.RouterConfig{}, nil)
	m.must(err)
	once, err := middleware.Attach(m.Context(), router, pginbox.Database(m.pool, pginbox.Config{}), config)
	m.must(err)
	publisher, err := sekaliamqp.NewPublisher(queues, nil)
	m.must(err)
	subscriber, err := sekaliamqp.NewSubscriber(queues, nil)
	m.must(err)

	poison, err := stock.PoisonQueue(publisher, "poison")
	m.must(err)
	retry := stock.Retry{MaxRetries: 3, InitialInterval: time.Second}
	router.AddMiddleware(report, poison, retry.Middleware, once.Middleware)
	once.Publisher("events", publisher)
	router.AddConsumerHandler("stock", "orders", subscriber, func(msg *message.Message) error {
		_, err := once.DB().ExecContext(msg.Context(), "UPDATE stock SET n = n - 1 WHERE item = $1", string(msg.Payload))
		return err
	})

	ended := make(chan error, 1)
	go func() { ended <- router.Run(m.Context()) }()
	select {
	case <-router.Running():
	case err := <-ended:
		m.Fatalf("the router has not started: %v", err)
	}
	m.Cleanup(func() { m.must(errors.Join(<-ended, once.Close(), publisher.Close())) })

	return func(uuid string, want inbox.Outcome) {
		m.must(publisher.Publish("orders", message.NewMessage(uuid, []byte("tea"))))
		select {
		case got := <-outcomes:
			if got != want {
				m.Fatalf("message %s is %v, want %v", uuid, got, want)
			}
		case <-time.After(testkit.Patience):
			m.Fatalf("message %s was not handled", uuid)
		}
	}
}
