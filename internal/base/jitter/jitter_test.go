package jitter

import (
	"slices"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"
)

// Every bubble starts at the same time, like processes that read one coarse clock.
func TestJitterDiffersAtTheSameTime(t *testing.T) {
	const limit = 1000 * time.Hour
	var waits [2][8]time.Duration
	for process := range waits {
		synctest.Test(t, func(*testing.T) {
			for i := range waits[process] {
				go func() { waits[process][i] = Below(limit) }()
			}
			synctest.Wait()
		})
	}

	all := slices.Concat(waits[0][:], waits[1][:])
	slices.Sort(all)
	if all[0] < 0 || all[len(all)-1] >= limit || len(slices.Compact(all)) != len(all) {
		t.Errorf("got %v, want different waits below %s", waits, limit)
	}
}

func TestASeedRepeatsTheJitter(t *testing.T) {
	cryptotest.SetGlobalRandom(t, 1)
	first := Below(time.Hour)

	cryptotest.SetGlobalRandom(t, 1)
	if second := Below(time.Hour); second != first {
		t.Errorf("got %s, then %s", first, second)
	}
}

func TestAnEmptyRangeHasNoJitter(t *testing.T) {
	for _, limit := range []time.Duration{-1, 0, 1} {
		if got := Below(limit); got != 0 {
			t.Errorf("Below(%s) = %s, want 0", limit, got)
		}
	}
}
