package sim

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"
)

func TestLanesKeepTheirOrderAndCatchUp(t *testing.T) {
	file := filesOf(schema, "shop")["shop"]
	counts := map[string]int{}
	for i := range seedsOr(uint64(len(setbacks)), coveringSeeds) {
		seed := *firstSeed + i
		repeat := command(t.Name(), seed)
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			fmt.Println("running:", repeat) // a panic or a timeout would lose the test's log

			p := newBankPlan(seed)
			r := inWorld(t, seed, traceOutput(), func(w *world) { newBank(w, p, file).run() })
			t.Logf("%s: %s, %d operations", p.setback, r.elapsed.Round(time.Second), r.operations)
			if len(r.violations) > 0 {
				t.Errorf("%s\nplan: %+v\nrepeat with: %s -sim.trace", r.violations[0], p, repeat)
			}

			for what, n := range r.counts {
				counts[what] += n
			}
		})
	}

	if *showCounts {
		for _, what := range slices.Sorted(maps.Keys(counts)) {
			t.Logf("%7d %s", counts[what], what)
		}
	}
}
