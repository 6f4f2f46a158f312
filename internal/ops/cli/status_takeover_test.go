package cli

import (
	"context"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// startAsApplication runs a Watermill application whose handler has neither the name nor the topic of the queue that it reads.
func (l *laneShop) startAsApplication() {
	t := l.t
	t.Helper()
	conn, err := rabbit.NewConnection(l.broker, rabbit.ConnectionConfig{})
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, conn.Close()) })

	topics := rabbit.Queues()
	topics.Queue = func(string) string { return orderSteps.Name }
	subscriber, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topics: topics})
	testkit.Must(t, err)

	l.config.Lane = service.NoLane
	app, err := service.Open(t.Context(), l.database(l.db), service.Watermill, l.config)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, app.Close()) })

	r, err := app.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(t, err)
	r.AddConsumerHandler("reserve", "placed", subscriber, func(*message.Message) error { return nil })
	testkit.Serve(t, app)
}

// An operator deletes the old retry queues when the status counts nothing in them.
func TestStatusCountsTheRetryQueuesOfAConsumerThatWasTakenOver(t *testing.T) {
	t.Parallel()
	successors := map[string]func(*laneShop){
		"typed":     func(l *laneShop) { l.start() },
		"Watermill": (*laneShop).startAsApplication,
	}
	for name, startSuccessor := range successors {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLaneShop(newShop(t, places[0]), testkit.NewVirtualHost(t))
			ownSteps := []time.Duration{7 * time.Minute}
			l.config.Router.Stack.Delays = ownSteps

			database := l.database(l.db)
			database.Config.Service = l.config.Name
			database.Config.Logger = silent.Logger
			box, err := database.Open(t.Context(), database.Config)
			testkit.Must(t, err)
			idle := func(context.Context, []byte) error { return nil }
			handWired{box: box, url: l.broker, queue: orderSteps.Name, steps: ownSteps, handle: idle}.start(t)()

			testkit.Must(t, l.raw.Publish("", "orders.retry.7m", false, false, amqp.Publishing{MessageId: "old"}))
			testkit.Until(t, "the old retry waits", func() bool { return testkit.Depth(t, l.raw, "orders.retry.7m") == 1 })
			startSuccessor(l)

			status := l.withURL().call("status")
			status.wants(status.exit, "Waiting for a retry: 1 message", "orders.retry.7m")
		})
	}
}
