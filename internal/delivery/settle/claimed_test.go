package settle

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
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
		"retry":       {inbox.Failed, inbox.RetryAfter(errBroken, letter.MaxWait), false},
	} {
		var settlement inbound.Settlement
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return c.out, c.err })
		d := s.one(inbound.With(t.Context(), inbound.Delivery{Settlement: &settlement}), &delivered{})
		if !d.acked || settlement.Claimed.Load() != c.claimed {
			t.Errorf("%s: acked %t, claimed %t", name, d.acked, settlement.Claimed.Load())
		}
	}
}

func TestAnAttemptWithoutAClaimKeepsTheProofOfEarlierOnes(t *testing.T) {
	t.Parallel()
	claimed := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)

	for name, before := range map[string]wire.Facts{"in place": {}, "after a delay": {Attempts: 1, ClaimedAt: claimed}} {
		s := newSettler(withAttempts(2), nil, func(attempt int) (inbox.Outcome, error) {
			if attempt == 2 {
				panic("the key rule is broken")
			}
			return inbox.Failed, &inbox.Error{Op: "handle", Class: driver.Down, Claimed: true, ClaimedAt: claimed, Err: errBroken}
		})
		if d := s.one(t.Context(), &delivered{before: before}); d.letter.Reason == nil || !d.letter.ClaimedAt.Equal(claimed) {
			t.Errorf("%s: the letter has the facts %+v", name, d.letter)
		}
	}
}
