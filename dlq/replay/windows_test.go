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
	"github.com/sekali-mq/sekali/router/service"
)

// loseInTurn sends each order after the one before has committed, and then loses them all.
func (r *rig) loseInTurn(n int) (orders []string) {
	r.t.Helper()
	r.start()
	for range n {
		order := r.process(1)[0]
		orders = append(orders, order)

		// The relay keeps an event some time after its delivery. Two events that it keeps together have one sent_at.
		r.orders.await("SELECT count(*) FROM sekali_sent WHERE event_id = '"+order+"'", 1)
		testkit.Until(r.t, "the clock has moved", func() bool { // SQLite counts milliseconds
			now := fmt.Sprint("SELECT count(*) FROM sekali_sent WHERE sent_at >= ", time.Now().UnixMilli())
			return r.driver != "sqlite" || testkit.Count(r.t, r.orders.db, now) == 0
		})
	}
	r.stock.stop()
	r.lose(orders...)

	return orders
}

func TestRecoverKeepsTheOrderOfSendingInOneQueue(t *testing.T) {
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		orders := r.loseInTurn(15)
		r.setFail(func(ctx context.Context, order string) error {
			if order == orders[3] && inbox.Attempt(ctx) == 1 {
				return inbox.RetryAfter(errors.New("busy"), 10*time.Millisecond)
			}
			return nil
		})

		testkit.Must(t, r.recoverStock())
		if got := r.ran(); !slices.Equal(got, orders) {
			t.Errorf("they ran as %q", got)
		}
	})
}

func TestAFailingMessageIsOvertakenAndListedUntilItIsAccepted(t *testing.T) {
	testkit.FullOnly(t)
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		orders := r.loseInTurn(4)
		var failures atomic.Int64
		r.setFail(func(_ context.Context, order string) error {
			if order != orders[1] && order != orders[3] {
				return nil
			}
			failures.Add(1)
			return errors.New("no such order")
		})

		for range 2 {
			var log testkit.Log
			r.config.Logger = log.Logger()
			if r.recoverStock() == nil {
				t.Fatalf("no error after:\n%s", log.String())
			}
			log.Line(t, "ERROR", "without 2 messages", orders[1]+", "+orders[3], "--skip overtaken")
		}
		r.ranOnce([]string{orders[0], orders[2]}, r.process(1))

		accepted := replay.Recovery{Restored: []string{"stock"}, Skip: []string{"overtaken"}}
		testkit.Must(t, replay.Recover(t.Context(), r.config, accepted, note, r.services()...))
		if n := failures.Load(); n != 2 {
			t.Errorf("the two messages ran %d times", n)
		}
	})
}

func TestManyDeadLettersOfAReplayDoNotHoldTheService(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t, "sqlite", uncounted)
	orders := r.start().process(133)
	r.stock.stop()
	r.lose(orders...)
	r.setFail(func(context.Context, string) error { return inbox.Permanent(errors.New("no such order")) })

	var log testkit.Log
	r.config.Logger = log.Logger()
	if r.recoverStock() == nil {
		t.Fatalf("no error after:\n%s", log.String())
	}
	testkit.Says(t, log.String(), "handles all messages and timers again", "133 dead letters")
}

func TestAMessageWaitsForWhatEarlierOnesCauseInItsService(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, shared := range map[string]bool{"own topic": false, "topic that another service reads": true} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "sqlite", uncounted)
			picked := service.Topic[string]{Name: "picked"}
			if shared {
				r.report(picked)
			}
			orders := r.loseInTurn(5)

			first := r.stock.handle
			r.stock.handle = func(app *service.App) {
				first(app)
				service.Handle(app, picked, r.handle, service.Options{})
			}
			r.setFail(func(ctx context.Context, order string) error {
				if !slices.Contains(orders, order) {
					return nil
				}
				return picked.Publish(ctx, r.stock.App, "picked "+order)
			})

			testkit.Must(t, r.recoverStock())
			var want []string
			for _, order := range orders {
				want = append(want, order, "picked "+order)
			}
			if got := r.ran(); !slices.Equal(got, want) {
				t.Errorf("they ran as %q", got)
			}
		})
	}
}
