package replay_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

func (r *rig) discard(key string) {
	r.t.Helper()
	if n, err := r.stock.Letters().Discard(r.t.Context(), dlq.Filter{Key: key}, note); n != 1 {
		r.t.Fatalf("%d are discarded: %v", n, err)
	}
}

// lacks fails unless so many messages are not accounted for.
func (r *rig) lacks(n int) {
	r.t.Helper()
	r.replays(replay.Options{DryRun: true}, n)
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

func TestDeadLettersCountUntilTheyAreSentBack(t *testing.T) {
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		t.Helper()
		r.start().setFail(func(context.Context, string) error { return inbox.Permanent(errors.New("no such item")) })
		r.orders.publish(r.topic, "waits", "discarded", "edited", "moved", "as-new", "redriven")
		r.stock.await("SELECT count(*) FROM sekali_dead_letters", 6)
		r.lacks(0)

		letters, ctx := r.stock.Letters(), t.Context()
		r.discard("discarded")
		for key, edit := range map[string]dlq.Edit{"edited": {Headers: map[string]string{"event_id": "other"}}, "moved": {Queue: "mail"}} {
			_, err := letters.Edit(ctx, dlq.Filter{Key: key}, edit, note)
			testkit.Must(t, err)
		}
		r.lacks(0)

		r.setFail(nil)
		for _, key := range []string{"edited", "as-new", "redriven"} {
			c := dlq.RedriveConfig{Filter: dlq.Filter{Key: key}, AsNew: key == "as-new", AcceptUnknown: true, Note: note}
			if run, err := letters.Redrive(ctx, r.config.Broker.ToQueues(), c); run.Sent != 1 {
				t.Fatalf("%s: %+v, %v", key, run, err)
			}
		}
		r.awaitClaims(3)
		r.lacks(0)
		_, err := letters.Retain(ctx, dlq.RetainConfig{}) // resolves them
		testkit.Must(t, err)
		r.stock.await("SELECT count(*) FROM sekali_dead_letters WHERE state = 'resolved'", 3)
		r.lacks(0)

		testkit.Exec(t, r.stock.db, "DELETE FROM processed_messages")
		r.lacks(3)
	})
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

	testkit.Exec(t, r.stock.db, "DELETE FROM processed_messages WHERE message_key NOT IN ('1', '2.0')")
	r.lacks(0)
	r.lose("1", "2.0")
	r.lacks(2)
}

func TestKeysOfAFuncAndSkippedMessagesAreKnownByReceipts(t *testing.T) {
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		t.Helper()
		r.options.KeyFunc = inbox.KeyFunc("upper", func(m inbox.Message) (string, error) {
			if strings.Contains(string(m.Body()), "other") {
				return "", inbox.Skip
			}
			return strings.ToUpper(strings.Trim(string(m.Body()), `"`)), nil
		})
		r.start().orders.publish(r.topic, "a", "b", "c", "other")
		r.stock.await("SELECT count(*) FROM sekali_receipts", 4)
		r.lacks(0)

		r.lose("A")
		testkit.Exec(t, r.stock.db, "DELETE FROM sekali_receipts WHERE event_id = 'b'")
		r.replays(replay.Options{}, 2)
		r.awaitClaims(3)
		r.stock.await("SELECT count(*) FROM sekali_receipts", 4)
		r.lacks(0)
		r.ranOnce([]string{"a", "a", "b", "c"})
	})
}

func TestHeldMessagesAndSkippedNumbersAreAccountedFor(t *testing.T) {
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		t.Helper()
		r.topic.Group = func(string) string { return "one" }
		r.options.Order = &order.Config{}
		r.start().setFail(func(_ context.Context, order string) error {
			return map[string]error{"order-00002": inbox.Permanent(errors.New("never"))}[order]
		})
		r.place(4)
		r.stock.await("SELECT count(*) FROM sekali_order_held WHERE number > 2", 2)
		r.stock.await("SELECT count(*) FROM sekali_dead_letters", 1)
		r.lacks(0)

		_, err := r.stock.Letters().Erase(t.Context(), "order-00002", note)
		testkit.Must(t, err)
		r.lacks(1)
		testkit.Must(t, r.stock.Order().Skip(t.Context(), r.consumer(), "one", 2, note))
		r.awaitClaims(3)
		r.lacks(0)
	})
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
