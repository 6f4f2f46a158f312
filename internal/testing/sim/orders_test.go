package sim

import (
	"fmt"
	"maps"
	"slices"
	"testing"
)

func TestOrdersEndAsTheirModelSays(t *testing.T) {
	file := filesOf(schema, "shop")["shop"]
	counts := map[string]int{}
	for i := range seedsOr(2, 40) {
		seed := *firstSeed + i
		repeat := command(t.Name(), seed)
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			fmt.Println("running:", repeat) // a panic or a timeout would lose the test's log

			p := newMarketPlan(seed)
			r := inWorld(t, seed, traceOutput(), func(w *world) { newMarket(w, p, file).run() })
			t.Logf("%d orders: %s, %d operations", p.orders, r.elapsed, r.operations)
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
