package settle

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The subscriber lets the ack of such a delivery wait.
func TestOnlyADeliveryThatWouldBeSkippedCountsAsClaimed(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		out     inbox.Outcome
		err     error
		claimed bool
	}{
		"processed":   {inbox.Processed, nil, true},
		"duplicate":   {inbox.Duplicate, nil, true},
		"unclaimed":   {inbox.Unclaimed, nil, false},
		"dead letter": {inbox.Failed, inbox.Permanent(errBroken), false},
		"retry":       {inbox.Failed, inbox.RetryAfter(errBroken, maxPause), false},
	} {
		var passage letter.Passage
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return c.out, c.err })
		d := s.one(letter.WithDelivery(t.Context(), &letter.Delivery{Passage: &passage}), &delivered{})
		if !d.acked || passage.Claimed.Load() != c.claimed {
			t.Errorf("%s: acked %t, claimed %t", name, d.acked, passage.Claimed.Load())
		}
	}
}
