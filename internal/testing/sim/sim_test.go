package sim

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"math"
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
	flag.Parse()
	if !onDeterministicRuntime() {
		exitCode, err := rerunDeterministically()
		if err == nil {
			os.Exit(exitCode)
		}
		errRuntime = err
	}

	runtime.GOMAXPROCS(1) // goroutines must take turns
	debug.SetGCPercent(800)
	go watchClock()

	sharedDir = must(os.MkdirTemp("", "sim"))
	defer os.RemoveAll(sharedDir)
	m.Run()
	for _, file := range sharedFiles {
		file.close()
	}
}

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

// A family is one of the simulation's scenarios.
type family struct {
	name string
	test string // the test that checks its invariants
	run  func(t *testing.T, seed uint64) result
}

var families = []family{
	{"faults", "TestInvariantsHoldUnderFaults", func(t *testing.T, seed uint64) result {
		return simulate(t, seed, filesOf(schema, "shop", "billing"), nil)
	}},
	{"drills", "TestRecoverTellsTheTruthAboutTheBooks", func(t *testing.T, seed uint64) result {
		files := filesOf(drillSchema, "shop", "billing", "ledger")
		return inWorld(t, seed, nil, func(w *world) { newDrill(w, newTraits(seed), files).run() })
	}},
	{"health", "TestHealthIsRedOnlyWhenWorkStalls", func(t *testing.T, seed uint64) result {
		files := filesOf(schema, "shop", "billing")
		return inWorld(t, seed, nil, func(w *world) { newShift(w, newShiftPlan(seed), files).run() })
	}},
	{"lanes", "TestLanesKeepTheirOrderAndCatchUp", func(t *testing.T, seed uint64) result {
		file := filesOf(schema, "shop")["shop"]
		return inWorld(t, seed, nil, func(w *world) { newBank(w, newBankPlan(seed), file).run() })
	}},
	{"orders", "TestOrdersEndAsTheirModelSays", func(t *testing.T, seed uint64) result {
		file := filesOf(schema, "shop")["shop"]
		return inWorld(t, seed, nil, func(w *world) { newMarket(w, newMarketPlan(seed), file).run() })
	}},
}

// digests has the digest of each seed that has run, by the name of its subtest. So the run of a family's own test counts
// as the first run of TestSeedsRepeatTheirHistory.
var digests = map[string]uint64{}

func TestSeedsRepeatTheirHistory(t *testing.T) {
	if errors.Is(errRuntime, errStockRuntime) {
		t.Skip(errRuntime)
	}
	if errRuntime != nil {
		t.Fatal(errRuntime)
	}

	for _, f := range families {
		for i := range seedsOr(2, 50) {
			seed := *firstSeed + i
			t.Run(fmt.Sprint(f.name, "/", seed), func(t *testing.T) {
				first, known := digests[fmt.Sprint(f.test, "/", seed)]
				if !known {
					first = f.run(t, seed).digest
				}

				second := f.run(t, seed).digest
				t.Logf("digest %016x", second)
				if first != second {
					t.Errorf("the seed had two histories, %016x and %016x; compare two runs of: %s -sim.trace",
						first, second, command(f.test, seed))
				}
			})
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
	if onDeterministicRuntime() {
		defer pauseCollector()()
	}

	var restore func()
	defer func() { restore() }() // only synctest.Test waits for the handlers of killed processes

	synctest.Test(t, func(*testing.T) {
		w := newWorld(seed, trace)
		restore = replaceEntropy(w)

		run(w)
		r = w.close()
	})
	digests[t.Name()] = r.digest

	return r
}

// pauseCollector turns garbage collection off, because it interrupts goroutines at times that depend on the machine.
func pauseCollector() (resume func()) {
	percent := debug.SetGCPercent(-1)
	limit := debug.SetMemoryLimit(math.MaxInt64)
	runtime.GC()
	runtime.GC() // only the second collection empties a sync.Pool of what the seed before has left in it

	return func() {
		debug.SetMemoryLimit(limit)
		debug.SetGCPercent(percent)
	}
}
