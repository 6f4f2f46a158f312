package settle

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A table of ours refuses a message for five minutes, while some others succeed.
func TestMessageWaitsForAnUnwritableTable(t *testing.T) {
	refused := func(certain bool) error {
		return &inbox.Error{Class: driver.Config, Claimed: true, Err: &sqldb.UnwritableError{Certain: certain, Err: errBroken}}
	}
	for name, c := range map[string]struct {
		err    error
		others int
		dies   bool
	}{
		"others do not publish":            {refused(true), 200, false},
		"one had published before":         {refused(false), 1, false},
		"one had its claim before":         {errConfig, 1, false},
		"a constraint refuses only it":     {refused(false), 200, true},
		"only its claim cannot be written": {errConfig, 200, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			repaired := time.Now().Add(5 * time.Minute)
			other := &delivered{}
			policy := DefaultPolicy()
			policy.Delays = []time.Duration{time.Second}
			s := newSettler(policy, nil, nil)
			s.once = func(_ context.Context, _ *inbox.Claim, m Message, _ func(context.Context) error) (inbox.Outcome, error) {
				if m != other && time.Now().Before(repaired) {
					return inbox.Failed, c.err
				}
				return inbox.Processed, nil
			}

			var waiting *delivered
			var wg sync.WaitGroup
			wg.Go(func() { waiting, _ = lifeOf(t, s) })
			for range c.others {
				synctest.Wait()
				*other = delivered{}
				s.one(t.Context(), other)
				<-time.After(time.Second)
			}
			wg.Wait()

			if !waiting.acked || (waiting.letter.Reason != nil) != c.dies {
				t.Errorf("%s: acked %t, dead letter: %v", name, waiting.acked, waiting.letter.Reason)
			}
		})
	}
}
