package phases

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

func numbered(name string) service.Topic[string] {
	t := topic(name)
	t.Group = func(string) string { return "g" }

	return t
}

func (r *rig) refusesNumber(to service.Topic[string]) {
	r.t.Helper()
	err := r.try(to, "refused")
	if err == nil || inbox.ClassOf(err) != driver.Down || !strings.Contains(err.Error(), "sekali recover") {
		r.t.Fatalf("a publish with a number returned %v, of class %s", err, inbox.ClassOf(err))
	}
}

func TestHoldLetsNothingRunFromTheStart(t *testing.T) {
	t.Parallel()
	r := open(t, newDatabase(t, "sqlite"), inMemory(t))
	service.Handle(r.App, topic("single"), r.record, service.Options{MaxAttempts: 1})
	service.HandleBatch(r.App, topic("batch"), func(ctx context.Context, all []string) error { return r.record(ctx, all[0]) },
		service.Options{})
	service.HandleCall(r.App, topic("call"), service.Topic[string]{}, func(ctx context.Context, v string) (string, error) {
		return "", r.record(ctx, v)
	}, calls.Config{MayRepeat: true}, service.Options{})

	testkit.Must(t, r.InTx(t.Context(), func(ctx context.Context) error {
		return topic("single").PublishAt(ctx, r.App, time.Now(), "", "timer")
	}))
	r.setPhase(recovery.Hold)
	r.refusesNumber(numbered("other")) // no relay runs, so the transaction itself has to look
	for _, name := range []string{"single", "batch", "call"} {
		r.publish(topic(name), name)
	}
	r.replay("shop:single", lost("single", "replayed"))

	testkit.Run(t, r.Run, nil)
	r.until("the relay has sent what it has", func() bool { return r.count("sekali_outbox") == 0 })
	r.until("operators see why", func() bool { return r.count("sekali_processes WHERE stopped LIKE '%sekali recover%'") == 3 })
	r.log.Line(t, "handlers, timers and numbered messages wait", "sekali recover")
	r.refusesNumber(numbered("other"))
	if err := r.Ready(); err == nil || !strings.Contains(err.Error(), "sekali recover") || r.count("sekali_outbox_later") != 1 {
		t.Errorf("Ready is %v, and %d timers wait", err, r.count("sekali_outbox_later"))
	}
	r.ran()

	r.setPhase(recovery.Done)
	r.arrived(5)
	r.until("it is ready", func() bool { return r.Ready() == nil && r.count("sekali_processes WHERE stopped <> ''") == 0 })
	r.publish(numbered("other"), "accepted")
}

func TestReplayDefersOtherMessages(t *testing.T) {
	onEachDialect(t, true, func(t *testing.T, db inbox.Database) { testDeferral(t, db, inMemory(t)) })
}

func testDeferral(t *testing.T, db inbox.Database, on transport, change ...func(*service.Config)) {
	orders := topic("orders-" + testkit.Name(t))
	r := open(t, db, on, append(change, func(c *service.Config) { c.Outbox.Owner = "shop" })...)
	service.Handle(r.App, orders, r.record, service.Options{MaxAttempts: 1, Concurrency: 1})
	r.start()
	r.publish(orders, "before")
	before := r.arrived(1)[0]
	queue := before.delivery.Queue

	r.enter(recovery.Replay)
	testkit.Must(t, r.InTx(t.Context(), func(ctx context.Context) error {
		return orders.PublishAt(ctx, r.App, time.Now(), "", "timer")
	}))
	r.publish(orders, "1", "2", "3")
	r.until("they are deferred", func() bool { return r.queued(queue) == recovery.Queued{Others: 3} })
	r.replay(queue, lost(orders.Name, "replayed"))
	r.ran("before", "replayed")
	testkit.Must(t, r.Ready())

	r.setPhase(recovery.Done)
	all := slices.DeleteFunc(r.arrived(6)[2:], func(a arrival) bool { return a.body == "timer" }) // it takes another way
	for i, a := range all {
		if a.body != string(rune('1'+i)) || a.replayed() || a.metadata[wire.HeaderAttempt] != "0" ||
			a.delivery.Route != before.delivery.Route || len(ofTheEvent(a.metadata)) != len(ofTheEvent(before.metadata)) {
			t.Errorf("deferred message %d came as\n%+v\nand an ordinary one as\n%+v", i+1, a, before)
		}
	}
}

func TestADeferredMessageKeepsItsAMQPTypesAndItsAttempts(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	r := open(t, newDatabase(t, "sqlite"), onRabbitMQ(url))
	service.Handle(r.App, topic("orders"), r.record, service.Options{})
	r.start()

	send := func(id string) {
		testkit.Must(t, testkit.Channel(t, url).PublishWithContext(t.Context(), "orders", "eu", false, false, amqp.Publishing{
			MessageId: id, Body: []byte(`"o"`), Timestamp: time.Unix(1e9, 0), Priority: 3, AppId: "java", Expiration: "600000",
			DeliveryMode: amqp.Persistent, Headers: amqp.Table{
				"n": int16(7), "list": []any{true, amqp.Table{"at": time.Unix(1e9, 0)}}, "price": amqp.Decimal{Scale: 2, Value: 5},
				wire.HeaderAttempt: "2", wire.HeaderWaits: "1", wire.HeaderLastError: "no stock",
			},
		}))
	}
	send("1")
	r.arrived(1)
	r.enter(recovery.Replay)
	send("2")
	r.until("it is deferred", func() bool { return r.queued("orders_shop").Others == 1 })
	r.setPhase(recovery.Done)

	all := r.arrived(2)
	first, second := all[0], all[1]
	for name, want := range first.delivery.Headers {
		if got := second.delivery.Headers[name]; !reflect.DeepEqual(got, want) {
			t.Errorf("header %s is %#v, want %#v", name, got, want)
		}
	}
	first.metadata[wire.MetadataMessageID] = "2"
	if !maps.Equal(ofTheEvent(first.metadata), ofTheEvent(second.metadata)) ||
		first.metadata[wire.MetadataTimestamp] != second.metadata[wire.MetadataTimestamp] {
		t.Errorf("the metadata is\n%v, want\n%v", second.metadata, first.metadata)
	}
}

func TestOnlyReplayedWorkGetsNumbersAndRetries(t *testing.T) {
	onEachDialect(t, false, func(t *testing.T, db inbox.Database) {
		r := open(t, db, inMemory(t), func(c *service.Config) {
			c.Router.Stack.InPlace, c.Router.Stack.Delays = time.Nanosecond, []time.Duration{time.Millisecond}
		})
		changes := numbered("changes")
		service.Handle(r.App, topic("single"), func(ctx context.Context, v string) error {
			if service.Header(ctx, wire.HeaderAttempt) == "" {
				return errors.New("not yet")
			}
			return changes.Publish(ctx, r.App, v+"!")
		}, service.Options{})
		service.HandleBatch(r.App, topic("batch"), func(ctx context.Context, all []string) error {
			return changes.Publish(ctx, r.App, all[0]+"!")
		}, service.Options{})
		service.HandleCall(r.App, topic("call"), changes, func(_ context.Context, v string) (string, error) {
			return v + "!", nil
		}, calls.Config{MayRepeat: true}, service.Options{})
		service.Handle(r.App, changes, r.record, service.Options{})

		r.setPhase(recovery.Replay)
		r.refusesNumber(changes)
		r.start()
		for _, name := range []string{"single", "batch", "call"} {
			r.replay("shop:"+name, lost(name, name, wire.HeaderFirstTime, wire.FormatFirstTime(time.Now().Add(time.Hour))))
			r.sent(name + "!")
		}
		r.refusesNumber(changes)
		r.until("what they caused is deferred", func() bool { return r.queued("shop:changes").Others == 3 })
		r.ran()
	})
}

func TestHeldSuccessorsTakePartInAReplay(t *testing.T) {
	t.Parallel()
	for name, config := range map[string]order.Config{"in place": {}, "by the sweep": {ViaQueue: true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := open(t, newDatabase(t, "sqlite"), inMemory(t))
			service.Handle(r.App, topic("orders"), func(ctx context.Context, v string) error {
				return errors.Join(numbered("changes").Publish(ctx, r.App, v+"!"), r.record(ctx, v))
			}, service.Options{Order: &config})
			r.start()

			second := topic("orders")
			second.Metadata = map[string]string{order.GroupHeader: "g", order.NumberHeader: "2"}
			r.publish(second, "2")
			r.until("it is held", func() bool { return r.count("sekali_order_held") == 1 })

			r.enter(recovery.Replay)
			for _, n := range []string{"3", "1"} {
				r.replay("shop:orders", lost("orders", n, order.GroupHeader, "g", order.NumberHeader, n))
			}
			r.ran("1", "2", "3")
			r.until("all have their numbers", func() bool { return r.count("sekali_outbox_numbers WHERE last_number = 3") == 1 })
		})
	}
}

func TestARunThatARecoveryInterruptsIsNoAttempt(t *testing.T) {
	t.Parallel()
	r := open(t, newDatabase(t, "postgres"), inMemory(t))
	service.Handle(r.App, topic("orders"), func(ctx context.Context, v string) error {
		if _ = r.record(ctx, v); len(r.arrived(0)) == 1 {
			r.enter(recovery.Hold)
		}
		return numbered("changes").Publish(ctx, r.App, v+"!")
	}, service.Options{MaxAttempts: 1})
	r.start()

	r.publish(topic("orders"), "o-1")
	r.awaitOutcome(inbox.Failed)
	r.setPhase(recovery.Done)
	r.awaitOutcome(inbox.Processed)
}

func TestNoHandlerRunsWhileThePhaseIsUnknown(t *testing.T) {
	t.Parallel()
	on := inMemory(t)
	r := open(t, newDatabase(t, "sqlite"), on)
	service.Handle(r.App, topic("orders"), r.record, service.Options{MaxAttempts: 1})
	r.start()
	producer := open(t, newDatabase(t, "sqlite"), on, func(c *service.Config) { c.Name = "web" })
	producer.start()

	testkit.Exec(t, r.db, "ALTER TABLE sekali_restores RENAME TO away")
	r.log.Line(t, "sekali_restores")
	producer.publish(topic("orders"), "o-1")
	r.log.Line(t, "consumer paused", "sekali_restores")
	r.ran()

	testkit.Exec(t, r.db, "ALTER TABLE away RENAME TO sekali_restores")
	r.ran("o-1")
}
