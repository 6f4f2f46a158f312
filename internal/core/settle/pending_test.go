package settle

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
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
