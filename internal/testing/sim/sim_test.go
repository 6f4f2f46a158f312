package sim

import (
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// coveringSeeds is the number of seeds that must reach every kind of fault.
const coveringSeeds = 300

var (
	firstSeed  = flag.Uint64("sim.seed", 1, "the first seed")
	seedCount  = flag.Uint64("sim.seeds", defaultSeeds(), "the number of seeds")
	showTrace  = flag.Bool("sim.trace", false, "print each operation, fault and log line")
	showCounts = flag.Bool("sim.counts", false, "log how often each fault and warning occurred")
)

func defaultSeeds() uint64 {
	if raceEnabled() { // SQLite is many times slower
		return testkit.Size[uint64](2, 10)
	}

	return testkit.Size[uint64](12, coveringSeeds)
}

func raceEnabled() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// command returns the command that runs one seed, from the root of the repository.
func command(test string, seed uint64) string {
	flags := "-count 1 -v"
	if raceEnabled() {
		flags += " -race"
	}

	return fmt.Sprintf("go test ./internal/testing/sim %s -run %s -sim.seed %d -sim.seeds 1", flags, test, seed)
}

// traceOutput returns nil without -sim.trace.
func traceOutput() io.Writer {
	if *showTrace {
		return os.Stdout
	}

	return nil
}

func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1) // hardly two goroutines run at the same simulated instant
	debug.SetGCPercent(800)
	go watchClock()

	sharedDir = must(os.MkdirTemp("", "sim"))
	defer os.RemoveAll(sharedDir)
	m.Run()
	for _, file := range sharedFiles {
		file.close()
	}
}

// digests has the history of each seed that has run, which saves TestSeedsRepeatTheirHistory its first run.
var digests = map[uint64]uint64{}

func TestInvariantsHoldUnderFaults(t *testing.T) {
	files, counts, ran := filesOf(schema, "shop", "billing"), map[string]int{}, 0
	for seed := *firstSeed; seed < *firstSeed+*seedCount; seed++ {
		repeat := command(t.Name(), seed)
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			fmt.Println("running:", repeat) // a panic or a timeout would lose the test's log

			r := simulate(t, seed, files, traceOutput())
			t.Logf("%s, %d operations, digest %016x", r.elapsed.Round(time.Second), r.operations, r.digest)
			if len(r.violations) > 0 {
				t.Errorf("%s\nplan: %+v\nrepeat with: %s -sim.trace", r.violations[0], newPlan(seed), repeat)
			}

			ran++
			digests[seed] = r.digest
			for what, n := range r.counts {
				counts[what] += n
			}
		})
	}

	if missed := unreached(counts); ran >= coveringSeeds && len(missed) > 0 {
		t.Errorf("%d seeds from %d never reached these faults: %q", ran, *firstSeed, missed)
	}
	if *showCounts {
		for _, what := range slices.Sorted(maps.Keys(counts)) {
			t.Logf("%7d %s", counts[what], what)
		}
	}
}

// Go's scheduler decides the history of a few seeds, see the package's documentation. This test tolerates them. It fails
// for a cause that affects most seeds, such as math/rand or statements in the order of a map.
func TestSeedsRepeatTheirHistory(t *testing.T) {
	if raceEnabled() {
		t.Skip("the race detector randomises the scheduler")
	}

	files, wanted, tolerated := filesOf(schema, "shop", "billing"), testkit.Size(2, 20), testkit.Size(4, 8)
	var differ []uint64
	for seed := *firstSeed; wanted > 0; seed++ {
		if _, known := digests[seed]; !known {
			digests[seed] = simulate(t, seed, files, nil).digest
		}
		if digests[seed] == simulate(t, seed, files, nil).digest {
			wanted--
		} else if differ = append(differ, seed); len(differ) > tolerated {
			t.Fatalf("seeds %v had two histories; compare two runs of: %s -sim.trace", differ, command("Invariants", seed))
		}
	}
}

// The tests run one after another, and share their files, which saves migrations and the parsing of statements.
var (
	sharedDir   string
	sharedFiles = map[[2]string]*storage{} // by schema and service
)

// filesOf returns the storage of each service. Each seed resets it.
func filesOf(schema string, services ...string) map[string]*storage {
	files := map[string]*storage{}
	for _, name := range services {
		key := [2]string{schema, name}
		if sharedFiles[key] == nil {
			sharedFiles[key] = newStorage(filepath.Join(sharedDir, fmt.Sprint(name, len(sharedFiles))), schema)
		}
		files[name] = sharedFiles[key]
	}

	return files
}

// simulate runs the scenario of one seed.
func simulate(t *testing.T, seed uint64, files map[string]*storage, trace io.Writer) result {
	return inWorld(t, seed, trace, func(w *world) { newScenario(w, newPlan(seed), files).run() })
}

// inWorld calls run in a new world. It panics if a goroutine is left behind.
func inWorld(t *testing.T, seed uint64, trace io.Writer, run func(*world)) (r result) {
	var restore func()
	defer func() { restore() }() // only synctest.Test waits for the handlers of killed processes

	synctest.Test(t, func(*testing.T) {
		w := newWorld(seed, trace)
		restore = replaceEntropy(w)

		run(w)
		r = w.close()
	})

	return r
}
