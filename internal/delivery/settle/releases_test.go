package settle

import (
	"context"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestAMessageThatWasMeantForAHandlerIsNeverSkipped(t *testing.T) {
	t.Parallel()
	now := time.Now()
	waited := func(d time.Duration) wire.Facts { return wire.Facts{AwaitsRelease: now.Add(-d)} }
	failed := wire.Facts{Attempts: 1, ClaimedAt: now}

	for name, c := range map[string]struct {
		fallback Fallback
		other    releases.Presence
		facts    wire.Facts
		want     lackVerdict
	}{
		"one release":                    {fallback: Skips, want: runFallback},
		"another release runs":           {fallback: Skips, other: releases.Running, want: awaitRelease},
		"within the limit":               {fallback: Skips, other: releases.Running, facts: waited(14 * time.Minute), want: awaitRelease},
		"beyond the limit":               {fallback: Skips, other: releases.Running, facts: waited(15 * time.Minute), want: giveUpAtOnce},
		"refused beyond the limit":       {fallback: Refuses, other: releases.Running, facts: waited(time.Hour), want: runFallback},
		"a time in the far future":       {fallback: Skips, other: releases.Running, facts: waited(-time.Hour), want: giveUpAtOnce},
		"a rollback":                     {fallback: Skips, other: releases.RolledBack, want: giveUpAtOnce},
		"the release is gone":            {fallback: MaySkip, facts: waited(time.Second), want: giveUpAtOnce},
		"the retry of a removed handler": {fallback: Skips, facts: failed, want: giveUpAtOnce},
		"a skip has failed":              {fallback: Skips, facts: wire.Facts{Attempts: 1}, want: runFallback},
		"the retry of an undeclared one": {fallback: MaySkip, facts: failed, want: runFallback},
		"a topic was renamed":            {fallback: Substitutes, facts: waited(time.Second), want: runFallback},
	} {
		policy := Policy{Delays: DefaultDelays()}
		if got := policy.judgeLack(c.fallback, c.other, c.facts, now); got != c.want {
			t.Errorf("%s: verdict %d, want %d", name, got, c.want)
		}
	}
}

// otherReleaseRuns has a handler for each message, and finds a running release with another Go type for it.
type otherReleaseRuns struct{}

func (otherReleaseRuns) Lacks(context.Context, inbox.Message) (Lack, bool) { return Lack{}, false }

func (otherReleaseRuns) Misread(inbox.Message, error) []releases.Subject {
	return make([]releases.Subject, 1)
}

func (otherReleaseRuns) Find(context.Context, []releases.Subject) (releases.Presence, error) {
	return releases.Running, nil
}

func TestAMessageThatDoesNotFitWaitsForTheReleaseThatMayReadIt(t *testing.T) {
	s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
		return inbox.Failed, &inbox.Error{Op: "handle", Class: driver.Permanent, Claimed: true, Err: errBroken}
	})
	s.config.Dispatcher = otherReleaseRuns{}

	d := s.one(t.Context(), new(delivered))
	if d.letter.Reason != nil || d.facts.AwaitsRelease.IsZero() || d.facts.Attempts != 0 {
		t.Errorf("want a wait that costs no attempt; got the retry %+v and the letter %+v", d.facts, d.letter)
	}
}
