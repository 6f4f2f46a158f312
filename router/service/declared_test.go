package service_test

import (
	"context"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// ofOrder is a topic whose events have the ID of their order.
func ofOrder(name string) service.Topic[Order] {
	return service.Topic[Order]{Name: name, EventID: func(o Order) string { return o.ID }}
}

func publish(t *testing.T, app *service.App, topic service.Topic[Order], o Order) {
	t.Helper()
	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return topic.Publish(ctx, app, o) }))
}

// received has the metadata of the messages that a handler got.
type received struct {
	mu  sync.Mutex
	all []message.Metadata
}

func (r *received) handle(ctx context.Context, _ Order) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all = append(r.all, service.Metadata(ctx))
	return nil
}

func (r *received) list() []message.Metadata {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.all
}

// drain waits until a service of InProcess has handled everything that is due.
func drain(t *testing.T, app *service.App) {
	t.Helper()
	until(t, "all is sent", func() bool {
		n, _, err := app.Outbox().Waiting(t.Context())
		return err == nil && n == 0
	})
}

func TestADeclaredEventIDStaysOnAnotherTopic(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	onEachStore(t, func(t *testing.T, db inbox.Database) {
		app, ship := open(t, db, service.InProcess, service.Config{Name: "shop"}), ofOrder("ship")
		var shipped received
		service.Handle(app, ship, shipped.handle, service.Options{})

		ways := map[string]func(ctx context.Context, o Order) error{
			"Publish": func(ctx context.Context, o Order) error { return ship.Publish(ctx, app, o) },
			"timer": func(ctx context.Context, o Order) error {
				out, _ := app.Outbox().Tx(ctx)
				msg, _ := ship.Message(context.Background(), o)
				return out.PublishAt(time.Now().Add(-time.Hour), o.ID, ship.Name, msg.Copy())
			},
			"headers passed on": func(ctx context.Context, o Order) error {
				msg, _ := ship.Message(ctx, o)
				maps.Copy(msg.Metadata, service.Metadata(ctx))
				return app.Outbox().Publish(ship.Name, msg)
			},
			"two steps": func(ctx context.Context, o Order) error { return ofOrder("Publish").Publish(ctx, app, o) },
		}
		for name, fn := range ways {
			service.Handle(app, ofOrder(name), fn, service.Options{})
		}
		service.HandleBatch(app, ofOrder("batch"), func(ctx context.Context, all []Order) (err error) {
			for _, o := range all {
				if err == nil {
					err = ship.Publish(ctx, app, o)
				}
			}
			return err
		}, service.Options{})
		service.HandleCall(app, ofOrder("call"), ship, func(_ context.Context, o Order) (Order, error) {
			return o, nil
		}, calls.Config{}, service.Options{})

		names := []string{"Publish", "timer", "headers passed on", "two steps", "batch", "call"}
		for _, name := range names {
			publish(t, app, ofOrder(name), Order{ID: name})
			publish(t, app, ship, Order{ID: name}) // the job
		}
		stop := start(t, app)
		drain(t, app)
		stop()

		if n, dead := len(shipped.list()), count(t, db.Pool, "sekali_dead_letters"); n != len(names) || dead != 0 {
			t.Errorf("%d shipments for %d orders, and %d dead letters", n, len(names), dead)
		}
		for _, m := range shipped.list() {
			for name := range m {
				if strings.HasPrefix(name, "sekali-") {
					t.Errorf("%s was sent", name)
				}
			}
		}
	})
}

func TestACycleWithOneEventIDGoesOn(t *testing.T) {
	t.Parallel()
	for _, cycle := range [][]string{{"remind"}, {"check", "wait"}, {"a", "b", "c"}} {
		watch := &logWatch{text: "returns to a topic"}
		app := open(t, sqlite(t), service.InProcess, service.Config{
			Name: "shop", Logger: slog.New(slog.NewTextHandler(watch, nil)),
		})
		const steps = 10
		var seen received
		for i, name := range cycle {
			service.Handle(app, ofOrder(name), func(ctx context.Context, o Order) error {
				if _ = seen.handle(ctx, o); len(seen.list()) == steps {
					return nil
				}
				return ofOrder(cycle[(i+1)%len(cycle)]).Publish(ctx, app, o)
			}, service.Options{})
		}
		publish(t, app, ofOrder(cycle[0]), Order{ID: "7"})
		start(t, app)
		drain(t, app)

		if len(seen.list()) != steps || !watch.seen.Load() {
			t.Errorf("%v: %d steps of %d, warned: %t", cycle, len(seen.list()), steps, watch.seen.Load())
		}
		for step, m := range seen.list() {
			if kept := m["event_id"] == "7"; kept != (step < len(cycle)) {
				t.Errorf("%v: step %d has the ID %s", cycle, step, m["event_id"])
			}
		}
	}
}

var plainChannel = testkit.Channel

func TestEqualIDsOfTwoTopicsInOneQueueAreAConflict(t *testing.T) {
	t.Parallel()
	db, broker, config := sqlite(t), testkit.NewVirtualHost(t), fewQueues()
	config.Topics = rabbit.TopicExchange("events", "shop")
	app := open(t, db, broker, service.Config{Name: "shop", Router: config})
	paid, ship, inTurn := ofOrder("orders.paid"), ofOrder("orders.ship"), service.Options{Concurrency: 1}

	var audited, shipped received
	service.Handle(app, ofOrder("orders.*"), audited.handle, inTurn)
	service.Handle(app, ship, shipped.handle, inTurn)
	service.Handle(app, paid, func(ctx context.Context, o Order) error {
		if o.ID == "by jobs" {
			return nil
		}
		return ship.Publish(ctx, app, o)
	}, inTurn)
	start(t, app)

	ch := plainChannel(t, broker)
	foreign := func(topic service.Topic[Order], id string) {
		msg, err := topic.Message(t.Context(), Order{ID: id})
		testkit.Must(t, err)
		testkit.Must(t, ch.Publish("events", topic.Name, false, false, amqp.Publishing{
			Headers: amqp.Table{"event_id": id}, Body: msg.Payload,
		}))
	}
	publish(t, app, paid, Order{ID: "by a handler"})
	publish(t, app, paid, Order{ID: "by jobs"})
	publish(t, app, ship, Order{ID: "by jobs"})
	foreign(paid, "by another producer")
	until(t, "three are shipped", func() bool { return len(shipped.list()) == 3 })

	foreign(ship, "by another producer") // as an older release sends it: a duplicate in the queue of one topic
	foreign(ship, "last")
	until(t, "the last is audited", func() bool {
		return count(t, db.Pool, "processed_messages WHERE message_key = 'last'") == 2
	})
	if n := len(audited.list()); n != 4 || len(shipped.list()) != 4 {
		t.Fatalf("%d audited and %d shipped, want 4 of each", n, len(shipped.list()))
	}

	until(t, "each second event is a dead letter", func() bool { return count(t, db.Pool, "sekali_dead_letters") >= 3 })
	var anyOrder dlq.Order
	for letter, err := range app.Letters().Each(t.Context(), dlq.Filter{}, anyOrder) {
		testkit.Must(t, err)
		if !strings.Contains(letter.Consumer, "*") || !strings.Contains(letter.Error, "another topic") {
			t.Errorf("%s: %s", letter.Consumer, letter.Error)
		}
	}
}

func TestADeclaredExpirationStays(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	broker := testkit.NewVirtualHost(t)
	app := open(t, sqlite(t), broker, service.Config{Name: "shop", Router: fewQueues()})
	expiring := func(name string) service.Topic[Order] {
		return service.Topic[Order]{Name: name, Metadata: map[string]string{rabbit.MetadataExpiration: "600000"}}
	}

	var offers received
	service.Handle(app, expiring("offer"), offers.handle, service.Options{})
	service.Handle(app, expiring("quote"), func(ctx context.Context, o Order) error {
		return expiring("offer").Publish(ctx, app, o)
	}, service.Options{})
	start(t, app)
	publish(t, app, expiring("quote"), Order{ID: "7"})

	until(t, "the offer is there", func() bool { return len(offers.list()) == 1 })
	if got := offers.list()[0][rabbit.MetadataExpiration]; got != "600000" {
		t.Errorf("the offer expires after %q ms", got)
	}
}
