package replay_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// inOneGroup starts the services with ordering.
func (r *rig) inOneGroup(c order.Config) {
	r.topic.Group = func(string) string { return "one" }
	r.options.Order, r.options.IgnoreOtherTypes = &c, r.topic.Type != ""
	r.start()
}

// loseAfter waits until the group has reached the last number, and sets it back.
func (r *rig) loseAfter(number, last int, keys ...string) {
	r.stock.await("SELECT coalesce(max(done), 0) FROM sekali_order_groups WHERE group_key = 'one'", last)
	r.stock.stop()
	r.lose(keys...)
	testkit.Exec(r.t, r.stock.db, fmt.Sprintf("UPDATE sekali_order_groups SET done = %d WHERE group_key = 'one'", number))
}

// recoversBeforeTimers fails unless these orders have run, and none after the timers were let go. It might cancel one.
func (r *rig) recoversBeforeTimers(fail func(order string) error, want ...string) {
	r.t.Helper()
	r.setFail(func(ctx context.Context, order string) error {
		var phase string
		if err := r.stock.DB().QueryRowContext(ctx, "SELECT phase FROM sekali_restores").Scan(&phase); phase != "replay" {
			r.t.Errorf("%s runs in the phase %q: %v", order, phase, err)
		}
		return fail(order)
	})

	testkit.Must(r.t, r.recoverStock())
	if got := r.ran(); !slices.Equal(got, want) {
		r.t.Errorf("these ran: %q, want %q", got, want)
	}
}

func succeed(string) error { return nil }

// A restored producer makes such duplicates, and so does one that publishes an event twice.
func TestRecoverSendsADuplicateWhoseNumberItsGroupLacks(t *testing.T) {
	testkit.FullOnly(t)
	onEach(t, uncounted, func(_ *testing.T, r *rig) {
		r.inOneGroup(order.Config{})
		for _, id := range []string{"placed", "placed", "paid", "paid", "placed", "closed"} {
			r.orders.publish(r.topic, id)
		}

		r.loseAfter(1, 6, "paid", "closed")
		r.recoversBeforeTimers(succeed, "placed", "paid", "closed")
	})
}

func TestRecoverSendsAnIgnoredDuplicateWhoseNumberItsGroupLacks(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	r.topic.Type = "wanted"
	r.inOneGroup(order.Config{})
	ignored := service.Topic[string]{Name: r.topic.Name, Type: "other", Group: r.topic.Group, EventID: r.topic.EventID}
	r.orders.publish(ignored, "noted")
	r.orders.publish(ignored, "noted")
	r.orders.publish(r.topic, "paid")

	r.loseAfter(1, 3, "paid")
	r.recoversBeforeTimers(succeed, "paid")
}

func TestADuplicateIsLackingUntilItsNumberIsUsedUp(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t, "sqlite", uncounted)
	r.inOneGroup(order.Config{})
	r.orders.publish(r.topic, "placed")
	r.orders.publish(r.topic, "placed")
	r.loseAfter(1, 2)
	r.stock.start()
	r.lacks(1)

	r.replays(replay.Options{}, 1)
	r.orders.publish(r.topic, "paid")
	r.ranOnce([]string{"placed", "paid"})
}

func TestRecoverWaitsForHeldMessagesWhoseTurnHasCome(t *testing.T) {
	testkit.FullOnly(t)
	onEach(t, uncounted, func(_ *testing.T, r *rig) {
		r.stock.config.Router.Stack.Delays = []time.Duration{time.Second}
		r.inOneGroup(order.Config{ViaQueue: true})
		orders := r.place(4)
		r.loseAfter(1, 4, orders[1:]...)

		var failed [4]atomic.Bool
		r.recoversBeforeTimers(func(order string) error {
			if failed[slices.Index(orders, order)].Swap(true) {
				return nil
			}
			return inbox.RetryAfter(errors.New("not yet"), time.Second) // its successors are held meanwhile
		}, orders...)
	})
}
