package once

import (
	"sync"
	"sync/atomic"
	"testing"
)

func TestEachKeyIsFirstOnceAmongManyGoroutines(t *testing.T) {
	const keys = 100
	var set Set[int]
	var firsts atomic.Int64
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			for key := range keys {
				if set.First(key) {
					firsts.Add(1)
				}
			}
		})
	}
	all.Wait()

	if firsts.Load() != keys {
		t.Errorf("%d warnings, want %d", firsts.Load(), keys)
	}
}

func TestEndlessKeysAllGetTheirWarningInLimitedMemory(t *testing.T) {
	var set Set[int]
	for key := range 3 * maxKeys {
		if !set.First(key) || set.First(key) || len(set.seen) > maxKeys {
			t.Fatalf("key %d: it is not first exactly once, or %d keys are kept", key, len(set.seen))
		}
	}
}

func TestALimitEndsTheWarnings(t *testing.T) {
	var set Set[string]
	got := [4]bool{set.FirstWithin(2, "a"), set.FirstWithin(2, "a"), set.FirstWithin(2, "b"), set.FirstWithin(2, "c")}
	if want := [4]bool{true, false, true, false}; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
