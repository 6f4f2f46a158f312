package replay_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// long is more than the default grace period.
const long = 10 * time.Minute

func TestAfterARestoreExactlyTheLostAreMissing(t *testing.T) {
	testkit.FullOnly(t)
	onEach(t, onRabbitMQ, func(_ *testing.T, r *rig) {
		r.start()
		kept, lost := r.process(5), r.process(7)
		r.lists(nil, 0)
		r.stock.stop()
		r.lose(lost...)
		live := r.place(4)
		r.awaitQueue(broker.Count{Waiting: 4})
		r.lists(lost, 4, "its queue has 4 messages")

		r.replays(replay.Options{DryRun: true}, 11)
		r.replays(replay.Options{OnlyMissing: true}, 7)
		r.lists(nil, 11) // the copies wait in its outbox
		r.replays(replay.Options{}, 11)

		r.stock.start()
		last := r.process(1)
		testkit.Until(r.t, "its outbox is empty", func() bool { return testkit.Count(r.t, r.stock.db, "SELECT count(*) FROM sekali_outbox") == 0 })
		r.awaitQueue(broker.Count{Consumers: 1})
		r.awaitClaims(17)
		r.ranOnce(kept, lost, live, last)
		r.lists(nil, 0)
		r.replays(replay.Options{}, 0)
	})
}

func TestWithoutACountOnlyLaterTrafficShowsALoss(t *testing.T) {
	onEach(t, uncounted, func(_ *testing.T, r *rig) {
		r.start()
		before, lost := r.process(2), r.process(3)
		r.lose(lost...)
		r.pass(long)
		r.lists(nil, 3, "no broker has counted")

		after := r.process(1)
		r.lists(lost, 0)
		r.pass(long)
		r.lists(lost, 0)

		r.replays(replay.Options{}, 3)
		r.awaitClaims(6)
		r.ranOnce(before, lost, after)
		r.lists(nil, 0)
	})
}

// blocks makes the handler wait at these orders until the test ends, or release is called.
func (r *rig) blocks(at func(order string) bool) (release func()) {
	released, release := context.WithCancel(r.t.Context())
	r.setFail(func(_ context.Context, order string) error {
		if at(order) {
			<-released.Done()
		}
		return nil
	})

	return release
}

// RabbitMQ counts none of these messages, and they are older than the grace period.
func TestPrefetchedMessagesOfASlowOrPausedConsumerAreNotMissing(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t, "postgres", onRabbitMQ)
	r.options.Concurrency, r.stock.config.Router.Prefetch = 1, 50
	r.start().pass(long)
	r.blocks(func(order string) bool { return order == "order-00003" })
	r.place(10)
	r.awaitClaims(2)
	r.awaitQueue(broker.Count{Consumers: 1})

	r.orders.shift("sekali_sent.sent_at", long/2, "1 = 1")
	r.lists(nil, 8)

	// It is busy with messages that are not compared.
	r.config.Since = time.Now().Add(-long / 2).Add(-time.Minute)
	r.orders.shift("sekali_sent.sent_at", 2*time.Minute, "id <= 2")
	r.lists(nil, 8)

	r.config.Since = time.Time{}
	r.stock.shift("processed_messages.processed_at", long/3, "1 = 1")
	r.change(inbox.Change{Paused: new(true)})
	r.lists(nil, 8, "it is paused")
	r.change(inbox.Change{Paused: new(false)})
	r.lists(nil, 8)
}

func TestRetriesAndUncollectedDeadLettersAreNotMissing(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	r.start().setFail(func(_ context.Context, order string) error {
		return map[string]error{"order-00001": errors.New("later"), "order-00002": inbox.Permanent(errors.New("never"))}[order]
	})
	r.place(2)
	r.stock.await("SELECT count(*) FROM sekali_receipts", 2)
	r.stock.await("SELECT count(*) FROM sekali_dead_letters", 1)
	testkit.Until(t, "only the retry is stored", func() bool { return r.stock.stored() == 1 })
	testkit.Exec(t, r.stock.db, "DELETE FROM sekali_dead_letters") // as if an earlier release had left it in the broker
	r.pass(long)
	r.process(1)
	r.pass(long)

	r.lists(nil, 2, "may be uncollected dead letters")
}

func TestARetryThatIsLeftDoesNotHideTheLostOnes(t *testing.T) {
	testkit.FullOnly(t)
	r, _ := rabbitRig(t)
	r.start().setFail(func(context.Context, string) error { return inbox.RetryAfter(errors.New("later"), time.Hour) })
	orders := r.place(3)
	r.stock.await("SELECT count(*) FROM sekali_receipts", 3)
	r.moveToRetryQueue(r.topic.Name, 3)
	testkit.Exec(t, r.stock.db, "UPDATE sekali_consumers SET broker_traits = NULL") // as a consumer with retry queues records it
	r.pass(long)

	ch, queue := testkit.Channel(t, r.rabbitURL), wire.RetryQueue(r.config.Broker.Queue(r.topic.Name), time.Hour)
	leave := func(n int) {
		testkit.Until(t, "the others are gone", func() bool { return testkit.Depth(t, ch, queue) == n })
	}
	lose := func() {
		_, ok, err := ch.Get(queue, true)
		if testkit.Must(t, err); !ok {
			t.Fatal("no retry waits")
		}
	}

	leave(3)
	if got, _ := r.reconcile(); got.Undecided != 3 || len(got.Notes) > 0 {
		t.Errorf("with all retries: %+v", got)
	}

	lose()
	lose()
	leave(1)
	r.lists(nil, 3, "3 messages wait for a retry", "only 1", "recover --lost-broker")

	lose()
	leave(0)
	r.lists(orders, 0)
}

func TestNothingThatWasNotComparedIsSilent(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	r.start().lists(nil, 0, "no given database has sent", r.topic.Name)

	r.process(1)
	testkit.Exec(t, r.orders.db, "UPDATE sekali_sent SET broker = 'tenant2'")
	var log testkit.Log
	r.config.Logger = log.Logger()
	r.lose("order-00001")
	r.lists(nil, 0, "to another broker", "--from")
	log.Line(t, "no consumer", r.topic.Name)
	r.replays(replay.Options{}, 0)
	r.config.From = []string{"orders"}
	r.replays(replay.Options{DryRun: true}, 1)

	r.config.From = nil
	closed := testkit.Pool(t, "sqlite", ":memory:")
	testkit.Must(t, closed.Close())
	services := append(r.services(), replay.Service{Name: "billing", DB: closed})
	if all, err := replay.Reconcile(t.Context(), r.config, nil, services...); err == nil || len(all) != 1 {
		t.Errorf("without a database: %+v, %v", all, err)
	}
	if _, err := replay.Replay(t.Context(), r.config, replay.Options{}, note, services...); !errors.Is(err, replay.ErrRefused) {
		t.Errorf("a replay without a database: %v", err)
	}

	testkit.Exec(t, r.stock.db, "DELETE FROM sekali_subscriptions")
	r.lists(nil, 0, "not compared", "--topic")
}
