package settle

import (
	"io"
	"log/slog"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/recovery"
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
