package contract

import (
	"flag"
	"fmt"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var (
	firstSeed = flag.Uint64("seed", 0, "run the combination, or the sample of the sweep, that this seed chooses")
	draws     = flag.Uint64("draws", 1, "with -seed, the number of consecutive seeds to run")
)

// TestCombinations runs the pinned choices, or the seeds of the flags.
func TestCombinations(t *testing.T) {
	testkit.FullOnly(t)
	if *firstSeed == 0 {
		var seeds []uint64
		for _, choices := range pinned {
			if seed := seedWith(t, choices); !slices.Contains(seeds, seed) {
				seeds = append(seeds, seed)
			}
		}
		runSeeds(t, seeds)
		return
	}

	var seeds []uint64
	for i := range *draws {
		seeds = append(seeds, *firstSeed+i)
	}
	runSeeds(t, seeds)
}

// runSeeds runs the stores in parallel. The combinations of one store take turns.
func runSeeds(t *testing.T, seeds []uint64) {
	broker := testkit.NewVirtualHost(t)
	byStore := map[string][]uint64{}
	for _, seed := range seeds {
		store := draw(seed)["store"]
		byStore[store] = append(byStore[store], seed)
	}

	for store, seeds := range byStore {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			for _, seed := range seeds {
				t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { play(newWorld(t, seed, broker)) })
			}
		})
	}
}

// The orders that each service gets.
const (
	raced  = "raced"  // its copy follows at once
	flaky  = "flaky"  // fails its first attempt, if a retry was drawn
	broken = "broken" // fails until it is redriven, if a redrive was drawn
	late   = "late"   // comes in the form of a copy first
)

// reminders is how often a recurring timer fires.
const reminders = 3

var orders = []string{raced, flaky, broken, late}

// play sends each order twice, and one of them a third time with another value.
func play(w *world) {
	services := []*drawnService{w.start("shop", w.combination)}
	if w.has("neighbour=same-routing") || w.has("neighbour=owner") {
		services = append(services, w.start("mail", w.neighbour()))
	}

	var want []string
	for _, s := range services {
		want = append(want, model(s.name, s.combination)...)
		s.send(s.original(raced), s.copyOf(raced), s.original(flaky), s.original(broken), s.copyOf(late))
	}
	w.settle()

	if w.has("neighbour=other-routing") {
		w.expectRefusedNeighbour()
	}
	if w.has("redrive=yes") {
		for _, s := range services {
			s.redrive()
		}
		w.settle()
	}

	w.allCopied.Store(true)
	for _, s := range services {
		s.send(s.copyOf(flaky), s.copyOf(broken), s.original(late))
		if s.has("mode=enforce") {
			s.send(s.changed(raced))
		}
	}
	w.settle()

	for _, s := range services {
		s.cancelTimers()
	}
	w.expect(want)
}

// model returns the effects of a service. Most dimensions must make no difference.
func model(service string, c combination) (effects []string) {
	add := func(n int, effect string) {
		effects = append(effects, slices.Repeat([]string{service + ": " + effect}, n)...)
	}

	runs := 1
	if c.has("mode=observe") {
		runs = 2
	} else {
		add(1, "dead letter: conflict")
	}
	if c.has("redrive=yes") {
		add(1, "dead letter: "+errBroken.Error())
	}

	for _, order := range orders {
		add(runs, "booked "+order)
		add(1, "recognised a copy")
		add(1, "shipped "+order)
		switch {
		case c.has("timer=once"):
			add(1, "reminded "+order)
		case c.has("timer=recurring"):
			add(reminders, "reminded "+order)
		case c.has("timer=cancelled"):
			add(runs, "cancelled "+order)
		}
	}
	return effects
}
