package phases

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

const consumer = "shop:orders"

func without(c *service.Config) { c.KeepSent = 0 }

// visit starts and stops an instance that reads orders.
func visit(t *testing.T, db inbox.Database, on transport, change ...func(*service.Config)) *rig {
	t.Helper()
	r := open(t, db, on, change...)
	service.Handle(r.App, topic("orders"), r.record, service.Options{})
	r.start()()

	return r
}

// subscription returns the only one, with the present DerivesSince.
func (r *rig) subscription() recovery.Subscription {
	r.t.Helper()
	ctx := r.t.Context()
	all, err := r.store().Subscriptions(ctx)
	if err != nil || len(all) != 1 {
		r.t.Fatalf("the subscriptions are %+v, %v", all, err)
	}

	all[0].DerivesSince, err = r.store().DerivesSince(ctx, r.Inbox(), r.consumer(all[0].Consumer), all[0])
	testkit.Must(r.t, err)

	return all[0]
}

func (r *rig) consumer(name string) inbox.Consumer {
	c, _, err := r.Inbox().Consumer(r.t.Context(), name)
	testkit.Must(r.t, err)

	return c
}

func (r *rig) write(statement string, args ...any) {
	r.t.Helper()
	testkit.Must(r.t, r.store().DB.Write(r.t.Context(), func(q *sqldb.Tx) error { q.Exec(statement, args...); return nil }))
}

func forAllTime(sub recovery.Subscription) bool { return sub.DerivesSince.Year() == 2000 }

func TestTheFirstStartIsRemembered(t *testing.T) {
	onEachDialect(t, true, func(t *testing.T, db inbox.Database) {
		on := inMemory(t)
		var r *rig
		var racing sync.WaitGroup
		for _, instance := range []*rig{open(t, db, on), open(t, db, on), open(t, db, on)} {
			r = instance
			service.Handle(r.App, topic("orders"), r.record, service.Options{})
			racing.Go(func() { instance.start()() })
		}
		racing.Wait()

		first := r.subscription()
		if !first.FirstHorizon.Equal(r.consumer(consumer).Horizon) || !forAllTime(first) || first.Topic != "orders" {
			t.Fatalf("after the first start: %+v", first)
		}

		// A crash, a restore, a purge, and a new name with a new topic.
		r.write("UPDATE sekali_processes SET stopped = '', seen = ?", -time.Hour)
		r.setPhase(recovery.Done)
		r.write("UPDATE sekali_consumers SET horizon = ?", time.Hour)
		_, err := r.Inbox().Rename(t.Context(), consumer, "shop:sales", note)
		testkit.Must(t, err)
		_, err = r.Inbox().Change(t.Context(), "shop:sales", inbox.Change{
			Queue: new(wire.QueueName(memorybroker.Name, "shop:sales")), Paused: new(false),
		}, note)
		testkit.Must(t, err)

		r = open(t, db, on)
		service.Handle(r.App, topic("sales"), r.record, service.Options{})
		r.start()
		first.Consumer, first.Topic = "shop:sales", "sales"
		if got := r.subscription(); got != first {
			t.Errorf("the subscription is\n%+v, want\n%+v", got, first)
		}
	})
}

func TestWorkWithoutDerivedIDsMovesDerivesSince(t *testing.T) {
	onEachDialect(t, false, func(t *testing.T, db inbox.Database) {
		on := inMemory(t)
		visit(t, db, on, without)
		began := time.Now().Add(-time.Millisecond)
		r := visit(t, db, on)
		first := r.subscription()
		if !first.FirstHorizon.IsZero() || first.DerivesSince.Before(began) {
			t.Fatalf("after the setting was turned on at %s: %+v", began, first)
		}
		if again := visit(t, db, on).subscription(); again != first {
			t.Errorf("a restart has changed %+v to %+v", first, again)
		}

		// An older release leaves only its reports.
		old := inbox.Process{Consumer: consumer, Name: "old/1"}
		r.write("INSERT INTO sekali_processes (consumer, process, stopped, since, seen) VALUES (?, ?, '', now(), now())",
			old.Consumer, old.Name)
		if got := r.subscription(); !got.DerivesSince.IsZero() {
			t.Errorf("while an old instance runs: %+v", got)
		}
		ended := time.Now().Add(time.Hour).Truncate(time.Second)
		r.write("UPDATE sekali_processes SET stopped = 'ended', since = ? WHERE process = ?", ended, old.Name)
		if got := r.subscription(); !got.DerivesSince.Equal(ended) {
			t.Errorf("after an old instance ended at %s: %+v", ended, got)
		}
		visit(t, db, on)
		r.write("DELETE FROM sekali_processes")
		if got := r.subscription(); !got.DerivesSince.Equal(ended) {
			t.Errorf("after its report was deleted: %+v", got)
		}

		visit(t, db, on, without)
		r.write("DELETE FROM sekali_processes")
		if got := r.subscription(); !got.DerivesSince.IsZero() {
			t.Errorf("after a start without the setting: %+v", got)
		}
	})
}

func TestModeObserveDoesNotDerive(t *testing.T) {
	t.Parallel()
	r := visit(t, newDatabase(t, "sqlite"), inMemory(t), func(c *service.Config) { c.Router.Stack.Mode = inbox.Observe })
	if got := r.subscription(); !got.DerivesSince.IsZero() {
		t.Errorf("in mode Observe: %+v", got)
	}

	began := time.Now()
	_, err := r.Inbox().Change(t.Context(), consumer, inbox.Change{Mode: new(inbox.Enforce)}, note)
	testkit.Must(t, err)
	if got := r.subscription(); got.DerivesSince.Before(began) {
		t.Errorf("after the change at %s: %+v", began, got)
	}
}

func TestARouterOfTheUsersOwnTakesPart(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	r := open(t, newDatabase(t, "sqlite"), onRabbitMQ(url))
	r.start() // only as the relay

	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: r.log.Logger()})
	testkit.Must(t, err)
	b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{
		Topics: rabbit.PubSub("own"), Topology: &rabbit.Topology{QueueType: "classic"},
	})
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, b.Close()) })

	alone, err := middleware.NewIdempotent(r.Inbox(), middleware.Config{Outbox: r.Outbox()})
	testkit.Must(t, err)
	stranger, err := middleware.NewIdempotent(r.Inbox(), middleware.Config{})
	testkit.Must(t, err)

	router, err := message.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(t, err)
	for name, m := range map[string]message.HandlerMiddleware{"alone": alone.Middleware, "stranger": stranger.Middleware} {
		sub, err := b.Subscriber(broker.SubscriberConfig{})
		testkit.Must(t, err)
		router.AddConsumerHandler(name, name, sub, func(msg *message.Message) error {
			return errors.Join(r.record(msg.Context(), name), topic("out").Publish(msg.Context(), r.App, name+"!"))
		}).AddMiddleware(m)
	}
	testkit.Run(t, router.Run, router.Running())

	r.enter(recovery.Replay)
	r.publish(topic("stranger"), "1")
	r.log.Line(t, "sekali recover cannot hold it", "stranger_own")
	r.publish(topic("alone"), "1")
	r.until("it is deferred", func() bool { return r.queued("alone_own").Others == 1 })
	r.ran("stranger")
	if n := r.count("sekali_subscriptions WHERE topic = 'alone'"); n != 1 {
		t.Errorf("%d consumers have declared their topics", n)
	}

	r.setPhase(recovery.Done)
	r.arrived(2)
}
