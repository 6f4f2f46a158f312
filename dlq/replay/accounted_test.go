package replay_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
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

		// With a claim until the redrive, the letter gets another key, and its own ends up unused.
		_, err := r.stock.Inbox().Do(ctx, inbox.Claim{Consumer: r.consumer(), Key: "as-new"}, func(context.Context) error { return nil })
		testkit.Must(t, err)

		r.setFail(nil)
		for _, key := range []string{"edited", "as-new", "redriven"} {
			c := dlq.RedriveConfig{Filter: dlq.Filter{Key: key}, AsNew: key == "as-new", AcceptUnknown: true, Note: note}
			if run, err := letters.Redrive(ctx, r.config.Broker.ToQueues(), c); run.Sent != 1 {
				t.Fatalf("%s: %+v, %v", key, run, err)
			}
		}
		r.awaitClaims(4)
		testkit.Exec(t, r.stock.db, "DELETE FROM processed_messages WHERE message_key = 'as-new'")
		r.lacks(0)
		_, err = private.Of(letters).Retain(ctx, retention.Config{}) // resolves them
		testkit.Must(t, err)
		r.stock.await("SELECT count(*) FROM sekali_dead_letters WHERE state = 'resolved'", 3)
		r.lacks(0)

		testkit.Exec(t, r.stock.db, "DELETE FROM processed_messages")
		r.lacks(3)
	})
}

func TestKeysOfAFuncAndSkippedMessagesAreKnownByReceipts(t *testing.T) {
	testkit.FullOnly(t)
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

		_, err := private.Of(r.stock.Letters()).Erase(t.Context(), "order-00002", note)
		testkit.Must(t, err)
		r.lacks(1)
		testkit.Must(t, private.Of(r.stock.Order()).Skip(t.Context(), r.consumer(), "one", 2, note))
		r.awaitClaims(3)
		r.lacks(0)
	})
}
