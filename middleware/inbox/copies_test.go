package inbox

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// TestCopiesTakeTurns checks that copies of one message run one at a time, and that other messages do
// not wait for them.
func TestCopiesTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c copies
		var inside, most atomic.Int64
		var wg sync.WaitGroup
		for range 50 {
			wg.Go(func() {
				claim := Claim{Consumer: "c", Key: "k"}
				turn, err := c.enter(t.Context(), claim, time.Minute, time.Minute)
				if err != nil {
					t.Error(err)
					return
				}
				most.Store(max(most.Load(), inside.Add(1)))
				<-time.After(time.Second)
				inside.Add(-1)
				c.leave(claim, turn)
			})
		}
		synctest.Wait()
		start := time.Now()
		for _, other := range []Claim{{Consumer: "c", Key: "l"}, {Consumer: "d", Key: "k"}} {
			turn, err := c.enter(t.Context(), other, time.Minute, time.Minute)
			if err != nil || time.Since(start) != 0 {
				t.Errorf("%s waited %s: %v", other, time.Since(start), err)
			}
			c.leave(other, turn)
		}
		wg.Wait()
		if most.Load() != 1 || len(c.m) != 0 {
			t.Errorf("%d copies ran at once, %d turns are left", most.Load(), len(c.m))
		}
	})
}

// TestCopiesWaitNoLonger checks that the wait ends after its limit, or with the context. A turn whose
// claim still has to be marked as split is kept for the next copy.
func TestCopiesWaitNoLonger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c copies
		claim := Claim{Consumer: "c", Key: "k"}
		turn, err := c.enter(t.Context(), claim, time.Second, time.Second)
		if err != nil {
			t.Fatal(err)
		}
		start := time.Now()
		if _, err := c.enter(t.Context(), claim, time.Second, time.Second); !errors.Is(err, driver.ErrBusy) || time.Since(start) != time.Second {
			t.Errorf("%v after %s", err, time.Since(start))
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if _, err := c.enter(ctx, claim, time.Second, time.Second); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%v", err)
		}
		turn.split = &driver.Record{Claim: claim}
		c.leave(claim, turn)
		turn, err = c.enter(t.Context(), claim, time.Second, time.Second)
		if err != nil || turn.split == nil {
			t.Errorf("the next copy does not know of the mark: %v", err)
		}
		turn.split = nil
		c.leave(claim, turn)
		if len(c.m) != 0 {
			t.Errorf("%d turns are left", len(c.m))
		}
	})
}

// Retries of a finished request are not in flight, even if they wait for each other.
func TestCopiesOfACommittedClaimWaitLonger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c copies
		claim := Claim{Consumer: "shop.http", Key: "alice/k"}
		for _, want := range []time.Duration{time.Minute, time.Second} { // the second turn is the first one, reused
			turn, err := c.enter(t.Context(), claim, time.Second, time.Minute)
			if err != nil {
				t.Fatal(err)
			}
			if want == time.Minute {
				turn.committed.Store(true)
			}

			start := time.Now()
			if _, err := c.enter(t.Context(), claim, time.Second, time.Minute); !errors.Is(err, driver.ErrBusy) || time.Since(start) != want {
				t.Errorf("after %s, want %s: %v", time.Since(start), want, err)
			}
			c.leave(claim, turn)
		}
	})
}
