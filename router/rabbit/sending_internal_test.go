package rabbit

import (
	"errors"
	"testing"
	"time"
)

func TestAnUnsentMessageIsNotOvertakenWithinItsCall(t *testing.T) {
	t.Parallel()
	s := sending{
		confirmer: newConfirmer(&Connection{}, PublisherConfig{Timeout: time.Hour}),
		ctx:       t.Context(), out: make([]outgoing, 3), errs: make([]error, 3), timer: time.NewTimer(time.Hour),
	}
	defer s.timer.Stop()

	// The writer hangs. The first message is out of time, the second is not, and the third waits for the window.
	channel, second := &pubChannel{}, &request{}
	s.mine = []flight{{0, channel, &request{}, time.Now().Add(-time.Hour)}, {1, channel, second, time.Now()}}
	s.finish()
	if !second.taken.Load() {
		t.Fatal("the writer can still send the second message")
	}

	s.errs[2] = s.send(2)
	for i, err := range s.errs {
		if !errors.Is(err, ErrNotSent) {
			t.Errorf("message %d: %v, want ErrNotSent", i, err)
		}
	}
}
