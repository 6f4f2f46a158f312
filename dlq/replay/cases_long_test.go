//go:build long

package replay_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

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
	testkit.Must(t, private.Of(r.stock.Order()).Skip(t.Context(), r.consumer(), "a", 1, note))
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
	r.lists(nil, 5, "compare again in 2m") // they may be prefetched
	r.pass(long)
	r.lists(lost, 0)

	after := r.process(2)
	r.lists(lost, 0)
	r.replays(replay.Options{}, 5)
	r.awaitClaims(10)
	r.ranOnce(before, lost, after)
	r.lists(nil, 0)
}

func TestKeysAreReadFromBodiesAsTheConsumerDoes(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	r.stock.handle = func(app *service.App) {
		service.Handle(app, service.Topic[map[string]any]{Name: r.topic.Name}, func(context.Context, map[string]any) error { return nil },
			service.Options{Key: "json:/order"})
	}
	r.start()
	r.send(`{"order": 1}`)
	r.send(`{"order": 2.0}`) // earlier releases read "2.0", which is its alias
	r.send(`{"no": "key"}`)
	r.stock.await("SELECT count(*) FROM sekali_dead_letters", 1)
	r.stock.await("SELECT count(*) FROM processed_messages WHERE message_key IN ('1', '2')", 2)
	r.lacks(0)

	testkit.Exec(t, r.stock.db, "UPDATE processed_messages SET message_key = '2.0' WHERE message_key = '2'")
	r.lacks(0)
	r.lose("1", "2.0")
	r.lacks(2)
}

func TestExpiredAndSplitMessagesAreNotSent(t *testing.T) {
	r := newRig(t, "sqlite", onRabbitMQ).start()
	r.send(`"a"`, "event_id", "a", "amqp-expiration", "300000")
	r.send(`"b"`, "event_id", "b", "amqp-expiration", "3600000")
	r.send(`"c"`, "event_id", "c")
	r.awaitClaims(3)
	r.lose("a", "b")
	_, err := r.stock.db.Exec("UPDATE processed_messages SET fingerprint = ?", driver.SplitMark())
	testkit.Must(t, err)
	r.pass(long)

	if got, missing := r.reconcile(); fmt.Sprint(missing) != "[b]" || got.Split != 1 {
		t.Errorf("missing are %q: %+v", missing, got)
	}
	r.replays(replay.Options{}, 1)
	r.ranOnce([]string{"b", "c"})
}

// send publishes a message with this body and metadata.
func (r *rig) send(body string, metadata ...string) {
	r.t.Helper()
	r.placed++
	testkit.Must(r.t, r.orders.InTx(r.t.Context(), func(ctx context.Context) error {
		msg := message.NewMessageWithContext(ctx, fmt.Sprint("uuid-", r.placed), []byte(body))
		for i := 0; i < len(metadata); i += 2 {
			msg.Metadata[metadata[i]] = metadata[i+1]
		}
		return r.orders.Outbox().Publish(r.topic.Name, msg)
	}))
	r.orders.await("SELECT count(*) FROM sekali_sent", r.placed)
}

func TestReplayKeepsTheOrderOfSendingAcrossProducersAndReachesOneQueue(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	r.options.Concurrency = 1
	shop, mail := r.node("shop"), r.node("mail")
	mailed := make(chan inbox.Outcome, 99)
	mail.config.Hooks.Done = func(_ context.Context, e inbox.Event) { mailed <- e.Outcome }
	mail.handle = func(app *service.App) {
		service.Handle(app, r.topic, func(context.Context, string) error { return nil }, service.Options{Concurrency: 1})
	}
	r.others = []*node{shop}
	mail.start()
	r.start()
	shop.start()

	var all []string
	for i, producer := range []*node{r.orders, shop, shop, r.orders, shop} {
		all = append(all, fmt.Sprint("z", 9-i))
		producer.publish(r.topic, all[i])
		r.pass(time.Second)
	}
	r.awaitClaims(5)
	r.lose(all...)

	r.replays(replay.Options{}, 5)
	if r.ranOnce(all); !slices.Equal(r.ran(), all) {
		t.Errorf("they ran as %q, want %q", r.ran(), all)
	}
	r.place(1)
	for range 6 {
		if outcome := <-mailed; outcome != inbox.Processed {
			t.Fatalf("another consumer got a copy: %s", outcome)
		}
	}

	actions, err := private.Of(r.stock.Inbox()).Actions(t.Context(), 2)
	testkit.Must(t, err)
	testkit.Says(t, fmt.Sprint(actions), "ada ticket 7 replay-end", "5 of 5 sent", "5 messages of", r.topic.Name)
}

// A relay that crashes sends a message again, and keeps it with that later time.
func TestAMessageThatWasFirstSentBeforeThePurgeIsLeftOut(t *testing.T) {
	r := newRig(t, "sqlite", uncounted).start()
	r.lose(r.process(1)...)
	r.change(inbox.Change{Horizon: new(time.Now())})
	r.orders.shift("sekali_sent.sent_at", -time.Second, "1 = 1")

	r.replays(replay.Options{}, 0)
	r.lists(nil, 1, "may be purged")
}

func TestClaimsOfAFormerKeyRuleCount(t *testing.T) {
	r := newRig(t, "sqlite", uncounted).start()
	orders := r.process(2)
	r.stock.stop()
	r.pass(time.Second)
	r.change(inbox.Change{KeyRule: new("message-id")})

	r.replays(replay.Options{}, 0)
	r.config.Since = time.Now().Add(-time.Hour)
	r.replays(replay.Options{}, 0)
	r.config.Since = time.Time{}
	r.lose(orders[1])
	r.refuses(replay.Options{}, "1 message", "its key rule was changed")
}

// ActiveMQ counts its queues, but has no retry queues.
func TestARestoreOnActiveMQ(t *testing.T) {
	r := newRig(t, "postgres", onActiveMQ).start()
	kept, lost := r.process(2), r.process(3)
	r.stock.stop()
	r.lose(lost...)
	live := r.place(2)
	r.awaitQueue(broker.Count{Waiting: 2})
	r.lists(lost, 2)

	r.replays(replay.Options{}, 5)
	r.stock.start()
	r.awaitClaims(7)
	r.ranOnce(kept, lost, live)
	r.lists(nil, 0)
}
