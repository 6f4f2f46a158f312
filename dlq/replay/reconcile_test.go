package replay_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// long is more than the default grace period.
const long = 10 * time.Minute

func TestAfterARestoreExactlyTheLostAreMissing(t *testing.T) {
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

func TestLostQueuesAreFoundWithAndWithoutLaterTraffic(t *testing.T) {
	url := testkit.NewVirtualHost(t)
	r := newRig(t, "sqlite", func(t *testing.T) connect { return rabbitAt(t, url) }).start()
	before := r.process(3)
	r.stock.stop()
	lost := r.place(5)
	_, err := testkit.Channel(t, url).QueueDelete(r.config.Broker.Queue(r.topic.Name), false, false, false)
	testkit.Must(t, err)
	r.lists(lost, 0)

	r.stock.start()
	r.lists(nil, 5, "has not been past them for 2m") // they may be prefetched
	r.pass(long)
	r.lists(lost, 0)

	after := r.process(2)
	r.lists(lost, 0)
	r.replays(replay.Options{}, 5)
	r.awaitClaims(10)
	r.ranOnce(before, lost, after)
	r.lists(nil, 0)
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

// As with a partition that lags, later messages were handled long ago.
func TestMessagesOfASlowLaneAreNotMissing(t *testing.T) {
	r := newRig(t, "sqlite", uncounted).start()
	slow := r.process(3)
	r.pass(long)
	r.process(2)
	r.pass(long)
	r.lose(slow[1:]...)
	r.lists(slow[1:], 0)

	r.stock.shift("processed_messages.processed_at", -2*long, "message_key = '"+slow[0]+"'")
	r.lists(nil, 2)
}

// noCollector is a broker from which nobody collects dead letters.
type noCollector struct{ broker.Broker }

func (b noCollector) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	sub, err := b.Broker.Subscriber(c)
	if c.Queues {
		sub = elsewhere{sub}
	}

	return sub, err
}

type elsewhere struct{ message.Subscriber }

func (s elsewhere) Subscribe(ctx context.Context, queue string) (<-chan *message.Message, error) {
	return s.Subscriber.Subscribe(ctx, queue+".elsewhere")
}

func TestRetriesAndUncollectedDeadLettersAreNotMissing(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	r.stock.connect = func(service string) broker.Broker { return noCollector{r.connect(service)} }
	r.start().setFail(func(_ context.Context, order string) error {
		return map[string]error{"order-00001": errors.New("later"), "order-00002": inbox.Permanent(errors.New("never"))}[order]
	})
	r.place(2)
	r.stock.await("SELECT count(*) FROM sekali_receipts", 2)
	r.pass(long)
	r.process(1)
	r.pass(long)

	r.lists(nil, 2, "may be uncollected dead letters")
}

func TestBesideUncollectedDeadLettersTheMissingAreCounted(t *testing.T) {
	r := newRig(t, "sqlite", onRabbitMQ).start()
	lost := r.process(4)
	r.stock.stop()
	r.lose(lost...)
	r.awaitQueue(broker.Count{})
	b := r.config.Broker
	testkit.Must(t, b.ToQueues().PublishEach(t.Context(), b.DeadLetterQueues(b.Queue(r.topic.Name))[0], message.NewMessage("1", nil))[0])

	got, named := r.reconcile()
	if got.Missing != 3 || len(named) > 0 {
		t.Errorf("it names %q: %+v", named, got)
	}
	testkit.Says(t, strings.Join(got.Notes, "\n"), "at least 3", "sekali dlq collect")
}

// A held message leaves its table when it goes back to the end of the queue.
func TestHeldMessageOnItsWayBackIsNotMissing(t *testing.T) {
	r := newRig(t, "postgres", uncounted)
	r.topic.Group = func(order string) string { return order[:1] }
	r.options = service.Options{Order: &order.Config{ViaQueue: true}, Concurrency: 1}
	r.start().setFail(func(_ context.Context, order string) error {
		return map[string]error{"a1": inbox.Permanent(errors.New("never"))}[order]
	})
	r.orders.publish(r.topic, "a1", "a2")
	r.stock.await("SELECT count(*) FROM sekali_dead_letters", 1)
	r.stock.await("SELECT count(*) FROM sekali_order_held", 1)
	r.pass(long)
	r.orders.publish(r.topic, "b1")
	r.awaitClaims(1)
	r.pass(long)
	r.lists(nil, 0)

	r.blocks(func(order string) bool { return order == "a2" })
	r.discard("a1")
	testkit.Must(t, r.stock.Order().Skip(t.Context(), r.consumer(), "a", 1, note))
	r.stock.await("SELECT 1 - count(*) FROM sekali_order_held", 1)
	r.stock.await("SELECT count(*) FROM sekali_receipts WHERE event_id = 'a2'", 1)
	r.lists(nil, 1)
}

func TestAnEventThatWasKeptTwiceIsListedOnce(t *testing.T) {
	r := newRig(t, "sqlite", uncounted).start()
	lost := r.process(2)
	r.orders.publish(r.topic, lost[0])
	r.pass(long)
	r.process(1)
	r.stock.stop()
	r.stock.start()
	r.pass(long)
	r.process(1)
	r.lose(lost...)

	r.lists([]string{lost[1], lost[0]}, 0)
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

func TestTheDefaultPeriodHasWhatWaitedForTheFirstStart(t *testing.T) {
	r := newRig(t, "sqlite", uncounted).start()
	orders := r.process(4)
	r.lose(orders[0], orders[2])
	r.orders.shift("sekali_sent.sent_at", long, "1 = 1")
	r.pass(long)
	r.process(1)

	r.lists(orders[2:3], 0, "1 message sent before its first registration", "--since")
}

func TestARenamedConsumerKeepsItsTopics(t *testing.T) {
	r := newRig(t, "sqlite", onRabbitMQ).start()
	lost := r.process(3)[1:]
	r.stock.stop()
	r.lose(lost...)
	r.awaitQueue(broker.Count{})
	_, err := r.stock.Inbox().Rename(t.Context(), r.consumer(), "warehouse", inbox.Note{Who: "ada", Why: "x", Stopped: true})
	testkit.Must(t, err)

	if got, missing := r.reconcile(); got.Consumer != "warehouse" || !slices.Equal(missing, lost) {
		t.Errorf("missing are %q: %+v", missing, got)
	}
}
