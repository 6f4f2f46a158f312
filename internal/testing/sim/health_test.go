package sim

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"
)

func TestHealthIsRedOnlyWhenWorkStalls(t *testing.T) {
	files, counts, ran := filesOf(schema, "shop", "billing"), map[string]int{}, 0
	for i := range seedsOr(4, 100) {
		seed := *firstSeed + i
		repeat := command(t.Name(), seed)
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			fmt.Println("running:", repeat) // a panic or a timeout would lose the test's log

			p := newShiftPlan(seed)
			r := inWorld(t, seed, traceOutput(), func(w *world) { newShift(w, p, files).run() })
			t.Logf("%s: %s, %d operations", p.episode, r.elapsed.Round(time.Second), r.operations)
			if len(r.violations) > 0 {
				t.Errorf("%s\nplan: %+v\nrepeat with: %s -sim.trace", r.violations[0], p, repeat)
			}

			ran++
			for what, n := range r.counts {
				counts[what] += n
			}
		})
	}

	for _, e := range episodes {
		if ran >= len(episodes) && counts["completed: "+e.name] == 0 {
			t.Errorf("none of %d seeds from %d completed: %s", ran, *firstSeed, e.name)
		}
	}
	if *showCounts {
		for _, what := range slices.Sorted(maps.Keys(counts)) {
			t.Logf("%7d %s", counts[what], what)
		}
	}
}
