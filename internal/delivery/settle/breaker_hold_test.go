package settle

import (
	"io"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
)

func TestTheEndOfAHoldEndsThePauseOfAnOutage(t *testing.T) {
	var shown error
	b := newBreaker(slog.New(slog.DiscardHandler), func(why error) { shown = why })
	b.pause(io.EOF)
	b.hold(recovery.Hold.Err())
	b.hold(nil)

	if b.paused() != nil || shown != nil {
		t.Errorf("the replay waits for probes: %v", shown)
	}
}

func TestAPauseThatHoldsUpNoMessageIsNotReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var shown atomic.Bool
		b := newBreaker(slog.New(slog.DiscardHandler), func(why error) { shown.Store(why != nil) })
		b.pause(io.EOF)
		if time.Sleep(2 * unprobedFor); shown.Load() {
			t.Error("an instance without messages stays unready")
		}

		probe, _ := b.admit(t.Context(), new(time.Time))
		if b.endProbe(false); !probe || !shown.Load() {
			t.Error("the next message must probe, and its failure must show")
		}

		b.admit(t.Context(), new(time.Time))
		if time.Sleep(2 * unprobedFor); !shown.Load() {
			t.Error("a probe that hangs hides the pause")
		}
	})
}

// Each notice of a phase that admits messages ends the hold, also if none has begun.
func TestTheEndOfAHoldThatNeverBeganChangesNothing(t *testing.T) {
	b := newBreaker(slog.New(slog.DiscardHandler), func(why error) { t.Errorf("operators are shown %v", why) })
	b.hold(nil)

	if !b.mu.TryLock() {
		t.Error("the breaker stays locked, so the next message would wait forever")
	}
}
