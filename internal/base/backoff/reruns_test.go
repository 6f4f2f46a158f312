package backoff_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
)

func TestRerunsEnd(t *testing.T) {
	for name, c := range map[string]struct {
		conflict     bool
		run          time.Duration
		fewest, most int
	}{
		"quick conflicts at the end of the window": {true, time.Millisecond, 200, 1000},
		"slow conflicts after 20 runs":             {true, time.Minute, 20, 20},
		"other failures after 20 runs":             {false, time.Millisecond, 20, 20},
	} {
		var reruns backoff.Reruns
		var wait, elapsed time.Duration
		runs := 0
		for again := true; again && runs <= c.most; runs++ {
			elapsed += wait + c.run
			wait, again = reruns.Next(c.conflict, elapsed)
		}

		if runs < c.fewest || runs > c.most {
			t.Errorf("%s: %d runs in %s, want %d to %d", name, runs, elapsed, c.fewest, c.most)
		}
	}
}
