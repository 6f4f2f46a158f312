package order_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestAConfirmDeletesOnlyItsOwnHeldMessage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t)
		r.deliver(event("g", 1), event("g", 3), event("h", 1), event("h", 3))

		// An instance commits number 2 of both groups, and dies. One sweep releases both successors, and gets one confirm.
		r.answers <- broker.Unknown.Errorf("no confirm")
		testkit.Exec(t, r.db, "UPDATE sekali_order_groups SET done = 2, sweep_at = 1")
		r.log.Line(t, "could not be released", "no confirm")

		testkit.Exec(t, r.db, "UPDATE sekali_order_groups SET sweep_at = 1") // the lease ends by the database's clock
		time.Sleep(time.Minute)

		var confirmed []string
		for range len(r.released) {
			confirmed = append(confirmed, (<-r.released).UUID)
		}
		slices.Sort(confirmed)
		if !slices.Equal(confirmed, []string{"g-3", "h-3"}) {
			t.Errorf("the broker has %q, want each held message once", confirmed)
		}
	})
}
