package phases

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/middleware"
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

// The consumer "stranger" calls Inbox.Do, so a recovery cannot hold it.
func TestARouterOfTheUsersOwnTakesPart(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	router := message.NewDefaultRouter(nil)
	attach := func(ctx context.Context, db inbox.Database, c service.Config) (*service.App, error) {
		c.Lane = service.NoLane
		return middleware.Attach(ctx, router, db, c)
	}
	r := open(t, newDatabase(t, "sqlite"), attach)

	conn, err := rabbit.NewConnection(testkit.NewVirtualHost(t), rabbit.ConnectionConfig{Logger: r.log.Logger()})
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, conn.Close()) })
	topics := rabbit.PubSub("own")
	topology := &rabbit.Topology{QueueType: "classic"}
	publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topics: topics, Topology: topology})
	testkit.Must(t, err)
	r.Publisher("default", publisher)
	newSubscriber := func() message.Subscriber {
		sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topics: topics, Topology: topology})
		testkit.Must(t, err)
		return sub
	}

	handle := func(ctx context.Context, name string) error {
		return errors.Join(r.record(ctx, name), topic("out").Publish(ctx, r.App, name+"!"))
	}
	router.AddMiddleware(r.Middleware)
	router.AddConsumerHandler("attached", "attached", newSubscriber(), func(msg *message.Message) error {
		return handle(msg.Context(), "attached")
	})
	testkit.Run(t, router.Run, router.Running())

	testkit.Must(t, r.Inbox().Register(t.Context(), inbox.Consumer{Name: "stranger_own"}))
	loop := message.NewDefaultRouter(nil)
	loop.AddConsumerHandler("stranger", "stranger", newSubscriber(), func(msg *message.Message) error {
		claim := inbox.Claim{Consumer: "stranger_own", Key: msg.Metadata.Get("event_id")}
		_, err := r.Inbox().Do(msg.Context(), claim, func(ctx context.Context) error { return handle(ctx, "stranger") })
		return err
	})
	testkit.Run(t, loop.Run, loop.Running())

	r.enter(recovery.Replay)
	r.publish(topic("stranger"), "1")
	r.log.Line(t, "sekali recover cannot hold it", "stranger_own")
	r.publish(topic("attached"), "1")
	r.until("it is deferred", func() bool { return r.queued("attached").Others == 1 })
	r.ran("stranger")
	if n := r.count("sekali_subscriptions WHERE topic = 'attached'"); n != 1 {
		t.Errorf("%d consumers have declared their topics", n)
	}

	r.setPhase(recovery.Done)
	r.arrived(2)
}
