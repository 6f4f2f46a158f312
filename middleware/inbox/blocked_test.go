package inbox

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/base/stall"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestMessagesWithoutEffectHideNoLockedRow(t *testing.T) {
	locked := &Error{Class: driver.Transient, Claimed: true, Err: errors.New("lock timeout")}
	down := &Error{Class: driver.Down, Err: errors.New("connection refused")}
	rejected := &Error{Class: driver.Permanent, Claimed: true, Err: errors.New("rejected")}

	for name, c := range map[string]struct {
		failure, next error
		gap           time.Duration
		stalled       bool
	}{
		"duplicate":                 {locked, progress(false, nil), 0, true},
		"rejected message":          {locked, progress(false, rejected), 0, true},
		"effect":                    {locked, progress(true, nil), 0, false},
		"duplicate much later":      {locked, progress(false, nil), time.Minute, false},
		"duplicate after an outage": {down, progress(false, nil), 0, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			var b Inbox
			begin := func() stall.Work { return b.stalls.meter("c").Start("k", time.Now()) }
			begin() // waits all the time
			<-time.After(10 * time.Second)
			begin().End(progress(false, c.failure))
			<-time.After(c.gap)
			begin().End(c.next)
			<-time.After(3 * time.Second)

			if err := b.Ready(); (err != nil) != c.stalled {
				t.Errorf("%s: %v, want stalled: %t", name, err, c.stalled)
			}
		})
	}
}
