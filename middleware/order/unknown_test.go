package order_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func (r *faultyRig) holds(want int) {
	r.t.Helper()
	if rows, err := private.Of(r.store).Held(r.t.Context(), orderview.Filter{Consumer: r.name, Group: "g"}); err != nil || len(rows) != want {
		r.t.Fatalf("%d messages are held, want %d: %v", len(rows), want, err)
	}
}

func TestAHeldMessageStaysStoredUntilTheBrokerConfirmsIt(t *testing.T) {
	t.Parallel()
	for _, result := range []broker.Result{broker.Unknown, broker.NotSent, broker.Refused} {
		t.Run(result.String(), func(t *testing.T) {
			t.Parallel()
			r := newFaultyRig(t)
			r.deliver(event("g", 1), event("g", 3))
			r.answers <- result.Errorf("no confirm")
			testkit.Exec(t, r.db, "UPDATE sekali_order_groups SET done = 2, sweep_at = 1") // by an instance that then died

			r.log.Line(t, "could not be released", "no confirm")
			if len(r.released) == 0 { // or the next sweep has come already
				r.holds(1)
			}
		})
	}
}

func TestAnEarlyMessageIsStoredBeforeItsAckAfterAnUnknownCommit(t *testing.T) {
	t.Parallel()
	for _, committed := range []bool{false, true} {
		r := newFaultyRig(t)
		lost := r.pool.LoseCommit("INTO sekali_order_held", committed)
		if r.deliver(event("g", 2)); !lost() {
			t.Fatal("no COMMIT was lost")
		}
		r.holds(1)

		r.deliver(event("g", 1))
		r.await("g", 12, 0)
	}
}

func TestAGroupKeepsItsOrderAfterAnUnknownCommitOfARun(t *testing.T) {
	t.Parallel()
	for _, digit := range []string{"1", "2"} { // a delivery, and a held message
		for _, committed := range []bool{false, true} {
			t.Run(fmt.Sprint(digit, " committed ", committed), func(t *testing.T) {
				t.Parallel()
				r := newFaultyRig(t)
				lost := r.pool.LoseCommit("trail * 10 + "+digit, committed)
				r.deliver(event("g", 3), event("g", 2), event("g", 1))
				if r.await("g", 123, 0); !lost() || len(r.dead) > 0 {
					t.Errorf("lost a COMMIT: %t, dead letters: %d", lost(), len(r.dead))
				}
			})
		}
	}
}
