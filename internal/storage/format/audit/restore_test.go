package audit

import (
	"slices"
	"testing"
	"time"
)

func TestActionsOfARestoreKeepTheirStoredNames(t *testing.T) {
	got := []string{ActionReplay, ActionReplayEnd, ActionReplayCopies, ActionKeyRuleTimes}
	if want := []string{"replay", "replay-end", "replay-copies", "key-rule-times"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestKeyRuleTimesKeepTheirStoredBytes(t *testing.T) {
	const stored = "2026-03-04T05:06:07.000000089Z 2026-01-02T02:04:05Z"
	times := KeyRuleTimes{
		time.Date(2026, time.March, 4, 5, 6, 7, 89, time.UTC),
		time.Date(2026, time.January, 2, 3, 4, 5, 0, time.FixedZone("CET", 3600)),
	}

	if got := times.Detail(); got != stored {
		t.Errorf("wrote %q, want %q", got, stored)
	}
	for _, detail := range []string{stored, "at  " + stored + " 2026-05"} {
		if got := ParseKeyRuleTimes(detail); !slices.EqualFunc(got, times, time.Time.Equal) {
			t.Errorf("read %q as %v, want %v", detail, got, times)
		}
	}
}
