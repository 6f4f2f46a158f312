package settle

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestAPendingMessagePollsAtItsOwnPaceUntilTheRetryScheduleEnds(t *testing.T) {
	policy := DefaultPolicy()
	first := time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)

	for _, asked := range []time.Duration{0, time.Second, time.Hour, 48 * time.Hour} {
		var wait wire.Pending
		var over bool
		now := first
		for wait, over = policy.nextPending(wait, asked, first, now); !over; wait, over = policy.nextPending(wait, asked, first, now) {
			delay := wait.Due.Sub(now)
			if isLast := !wait.Due.Before(wait.Until); delay < shortestPending || !isLast && delay != max(asked, shortestPending) {
				t.Fatalf("asked for %s, and waits for %s", asked, delay)
			}
			now = wait.Due
		}

		if waited := now.Sub(first); waited != policy.RetryWindow() || !wait.Since.Equal(first) {
			t.Errorf("with delays of %s, it is given up after %s", asked, waited)
		}
	}
}

func TestAPendingMessageIsNotGivenUpByItsFirstRunAfterAnOutage(t *testing.T) {
	policy := DefaultPolicy()
	first := time.Now()
	wait, _ := policy.nextPending(wire.Pending{}, time.Second, first, first)

	restart := first.Add(24 * time.Hour)
	wait, over := policy.nextPending(wait, time.Hour, first, restart)
	if over || wait.Due.Sub(restart) != lateGrace {
		t.Fatalf("over is %t, and the next run is after %s", over, wait.Due.Sub(restart))
	}
	if _, over := policy.nextPending(wait, time.Hour, first, wait.Due); !over {
		t.Error("it goes on waiting")
	}
}

func TestTheLetterOfAMessageThatBlockedItsLaneNamesNotYet(t *testing.T) {
	policy := DefaultPolicy()
	for _, blocks := range []bool{false, true} {
		last := runResult{outcome: inbox.Failed, err: errors.New("no rows"), attempts: policy.MaxAttempts, blocks: blocks}
		reason := policy.decide(last).reason.Error()

		if strings.Contains(reason, "NotYet") != blocks || errortext.Failure(reason).OfHandler() != "no rows" {
			t.Errorf("blocks is %t, and the reason %q", blocks, reason)
		}
	}
}

// failing is a delivery with a failure handler.
type failing struct{ *traced }

func (failing) FailureHandler(error) Handler { return func(context.Context) error { return nil } }

func settleFailing(s *Settler, before wire.Facts) (m *traced, waited bool) {
	m = newTraced(before, func() error { return nil })
	m.delay = func(time.Duration) error {
		waited = true
		return nil
	}
	ctx := context.Background()
	s.Delivery(ctx, "c", inbound.From(ctx), failing{m}, func(context.Context) error { return nil }).Settle()

	return m, waited
}

func TestAMessageWaitsWhileItsFailureHandlerCannotGetTheClaim(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		runs := 0
		s := newSettler(DefaultPolicy(), nil, func(int) (inbox.Outcome, error) {
			runs++
			if runs == 1 {
				return inbox.Failed, &inbox.Error{Op: "handle", Class: driver.Permanent, Claimed: true, Err: errors.New("no funds")}
			}
			return inbox.Later, &inbox.Error{Op: "claim", Class: driver.Transient, Err: driver.ErrBusy}
		})

		m, waited := settleFailing(s, wire.Facts{})
		if !waited {
			t.Error("it has not become a retry")
		}
		m.expect(t, "while another copy runs", acked)
	})
}

func TestAPendingMessageOutlastsItsTimeWhileItsQueueHasABacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		notYet := &inbox.Error{Op: "handle", Class: driver.Plain, Claimed: true, Err: inbox.RetryAfter(txn.ErrNotYet, time.Second)}
		s := newSettler(DefaultPolicy(), nil, func(int) (inbox.Outcome, error) { return inbox.Later, notYet })
		hasBacklog := true
		s.config.HasBacklog = func(context.Context) bool { return hasBacklog }

		waitsAfter := func(overdue time.Duration) bool {
			now := time.Now()
			_, waited := settleFailing(s, wire.Facts{Pending: wire.Pending{Since: now.Add(-overdue), Until: now.Add(-overdue), Due: now}})
			return waited
		}
		if !waitsAfter(time.Hour) || waitsAfter(4*time.Hour) {
			t.Error("during a backlog, it must wait for the time of the retry schedule again")
		}

		hasBacklog = false
		time.Sleep(lateGrace / 2)
		if !waitsAfter(time.Hour) {
			t.Error("it does not wait for the prefetched messages")
		}
		time.Sleep(lateGrace)
		if waitsAfter(time.Hour) {
			t.Error("it waits without a backlog")
		}
	})
}
