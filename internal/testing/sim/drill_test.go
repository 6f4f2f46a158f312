package sim

import (
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// seedsOr returns -sim.seeds, with another default.
func seedsOr(short, long uint64) uint64 {
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == "sim.seeds" })
	if given || raceEnabled() {
		return *seedCount
	}

	return testkit.Size(short, long)
}

func TestRecoverTellsTheTruthAboutTheBooks(t *testing.T) {
	files, counts, ran := filesOf(drillSchema, "shop", "billing", "ledger"), map[ending]int{}, 0
	for i := range seedsOr(6, 1000) {
		seed := *firstSeed + i
		repeat := command(t.Name(), seed)
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			fmt.Println("running:", repeat) // a panic or a timeout would lose the test's log

			var d *drill
			var end ending
			r := inWorld(t, seed, traceOutput(), func(w *world) {
				d = newDrill(w, newTraits(seed), files)
				end = d.run()
			})

			ran++
			t.Logf("%s, %d operations, digest %016x", r.elapsed.Round(time.Second), r.operations, r.digest)
			if len(r.violations) > 0 {
				t.Fatalf("%s\ntraits: %+v\n%s\nrecover returned: %v\nrepeat with: %s -sim.trace",
					strings.Join(r.violations, "\n"), d.traits, strings.Join(d.report.steps, "\n"), d.recoverErr, repeat)
			}
			counts[end]++
		})
	}

	for _, end := range endings {
		fmt.Printf("%4d of %d seeds: %s\n", counts[end], ran, end)
		if ran >= coveringSeeds && counts[end] == 0 {
			t.Errorf("none of %d seeds from %d ended with: %s", ran, *firstSeed, end)
		}
	}
}
