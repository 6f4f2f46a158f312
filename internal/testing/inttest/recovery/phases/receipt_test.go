package phases

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

func (r *rig) receipts(ids ...string) map[string]recovery.Receipt {
	found, err := r.store().Receipts(r.t.Context(), []string{"shop:plain", "shop:keyed", "shop:batch"}, ids)
	testkit.Must(r.t, err)

	return found
}

func TestReceiptsTellWhatClaimsCannot(t *testing.T) {
	testkit.FullOnly(t)
	onEachDialect(t, true, func(t *testing.T, db inbox.Database) {
		r := open(t, db, inMemory(t), func(c *service.Config) {
			c.Router.Stack.InPlace, c.Router.Stack.Delays = time.Nanosecond, []time.Duration{time.Hour}
		})
		handle := func(ctx context.Context, v string) error {
			switch _ = r.record(ctx, v); {
			case strings.HasSuffix(v, "skipped"), service.Header(ctx, "again") != "":
				return inbox.Skip
			case strings.HasSuffix(v, "retried"):
				return errors.New("not yet")
			case strings.HasSuffix(v, "dead"):
				return inbox.Permanent(errors.New("no such item"))
			}
			return nil
		}

		plain, keyed, batch := topic("plain"), topic("keyed"), topic("batch")
		plain.Type = "placed"
		byValue := keyed.KeyBy("value", func(v string) string { return "key " + v })
		service.Handle(r.App, plain, handle, service.Options{IgnoreOtherTypes: true, Order: &order.Config{}})
		service.Handle(r.App, keyed, handle, service.Options{KeyFunc: byValue, Order: &order.Config{}})
		service.HandleBatch(r.App, batch, func(context.Context, []string) error { return nil }, service.Options{KeyFunc: byValue})
		stop := r.start()

		r.publish(plain, "done", "skipped", "retried", "dead", "once retried")
		r.publish(keyed, "k done", "k skipped", "k retried", "k dead")
		r.publish(batch, "b done")
		other, early := plain, map[string]string{order.GroupHeader: "g", order.NumberHeader: "2"}
		other.Type = "cancelled"
		r.publish(other, "ignored")
		r.until("a retry has its receipt", func() bool { return len(r.receipts("once retried")) == 1 })
		r.replay("shop:plain", lost("plain", "once retried", "amqp-type", "placed", "again", "1"))
		r.arrived(10)
		plain.Metadata, keyed.Metadata = early, early
		r.publish(plain, "held")
		r.publish(keyed, "k held")
		r.until("all are settled", func() bool {
			return r.count("sekali_order_held") == 2 && r.count("sekali_dead_letters") == 2 && r.count("sekali_queued") == 3
		})
		stop() // the last ones are written now

		got := r.receipts("done", "skipped", "retried", "dead", "once retried", "ignored", "held",
			"k done", "k skipped", "k retried", "k dead", "k held", "b done")
		now, due := time.Unix(1, 0), time.Unix(2, 0)
		for id, receipt := range got {
			switch time.Until(receipt.RetryAt).Round(10 * time.Minute) { //nolint:exhaustive // a duration is no enumeration
			case 0: // a dead letter is on its way to the collector
				receipt.RetryAt = now
			case time.Hour:
				receipt.RetryAt = due
			}
			if time.Since(receipt.FailedAt).Round(10*time.Minute) == 0 {
				receipt.FailedAt = now
			}
			got[id] = receipt
		}
		want := map[string]recovery.Receipt{
			"skipped": {Skipped: true}, "retried": {RetryAt: due, FailedAt: now}, "once retried": {Skipped: true}, "ignored": {Skipped: true},
			"k done": {Key: "key k done"}, "k skipped": {Key: "key k skipped", Skipped: true},
			"dead": {RetryAt: now, FailedAt: now}, "k dead": {Key: "key k dead", RetryAt: now, FailedAt: now},
			"k retried": {Key: "key k retried", RetryAt: due, FailedAt: now}, "k held": {Key: "key k held"}, "b done": {Key: "key b done"},
		}
		if !maps.Equal(got, want) {
			t.Errorf("the receipts are\n%+v, want\n%+v", got, want)
		}
	})
}

func TestThePurgeWaitsForARecoveryAndTakesReceiptsAlong(t *testing.T) {
	onEachDialect(t, false, func(t *testing.T, db inbox.Database) {
		on, keep := inMemory(t), func(c *service.Config) { c.Keep = 30 * service.Day }
		r := visit(t, db, on)
		old := -40 * service.Day
		r.write("UPDATE sekali_consumers SET horizon = ?", 2*old)
		r.write("INSERT INTO processed_messages (consumer_name, message_key, processed_at) VALUES (?, 'old', ?)", consumer, old)
		for id, times := range map[string][2]any{"old": {nil, old}, "new": {nil, -time.Hour}, "waits": {time.Hour, old}} {
			r.write("INSERT INTO sekali_receipts (consumer, event_id, message_key, skipped, retry_at, noted_at) "+
				"VALUES (?, ?, '', true, ?, ?)", consumer, id, times[0], times[1])
		}

		r.setPhase(recovery.Replay)
		r = open(t, db, on, keep)
		service.Handle(r.App, topic("orders"), r.record, service.Options{})
		stop := r.start()
		r.log.Line(t, "the purge waits")
		if stop(); r.count("processed_messages") != 1 {
			t.Fatal("the claim was purged during a recovery")
		}

		r.setPhase(recovery.Done)
		r = open(t, db, on, keep)
		service.Handle(r.App, topic("orders"), r.record, service.Options{})
		r.start()
		r.until("the purge is done", func() bool { return r.count("processed_messages") == 0 && r.count("sekali_receipts") < 3 })
		if n := r.count("sekali_receipts WHERE event_id <> 'old'"); n != 2 {
			t.Errorf("%d receipts are left", n)
		}
	})
}
