//go:build !race

package costs

import (
	"math"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var drivers = testkit.Size([]string{postgres}, []string{postgres, mysql})

// A piece is a fixed amount of work.
type piece struct {
	name string
	do   func(*shop)
	// polled says that a poll is part of the work. A poll must look at each queue, and at each deleted row that is
	// due and that a snapshot still needs. So its reads may grow as these do.
	polled bool
	// long says that only the tag long includes it.
	long bool
}

var pieces = []piece{
	{name: "a message", do: (*shop).message},
	{name: "retries", do: (*shop).retries, polled: true},
	{name: "an event", do: (*shop).event},
	{name: "a timer", do: (*shop).timer, polled: true},
	{name: "idle polls", do: (*shop).idle, polled: true, long: true},
}

// idle lasts for several renewals of the relay's lease.
func (s *shop) idle() {
	const renewals = 3
	seen := make(map[string]bool)
	testkit.Until(s, "renewals of the lease", func() bool {
		var until string
		s.must(s.admin.QueryRow("SELECT concat(max(until)) FROM sekali_outbox_relay").Scan(&until))
		seen[until] = true
		return len(seen) > renewals
	})
}

// flat is the factor by which any cost may grow.
const flat = 2

func TestCostsDoNotGrowWithRows(t *testing.T) {
	testkit.FullOnly(t)
	const rows, factor = 2000, 10
	type condition struct {
		name       string
		prepare    func(s *shop, rows int)
		pollGrowth int
	}
	conditions := []condition{
		{"analysed while empty", analysedWhileEmpty, 1},
		{"deleted under a snapshot", deletedUnderSnapshot, factor},
		{"analysed", analysed, 1},
	}

	for _, driver := range drivers {
		for _, c := range testkit.Size(conditions[:2], conditions) {
			t.Run(driver+"/"+c.name, func(t *testing.T) {
				t.Parallel()
				with := func(rows int) *shop {
					s := newShop(t, driver, 1)
					s.open()
					s.start()
					c.prepare(s, rows)
					return s
				}

				compare(t, with(rows), with(factor*rows), c.pollGrowth)
			})
		}
	}
}

func TestCostsDoNotGrowWithHandlers(t *testing.T) {
	testkit.FullOnly(t)
	const handlers = 50
	// Each background job may need a connection at the same moment, whatever the number of handlers.
	const mostConnections = 12

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			with := func(handlers int) (*shop, counts) {
				s := newShop(t, driver, handlers)
				s.open()
				return s, s.measure(s.start)
			}
			small, smallStart := with(1)
			large, largeStart := with(handlers)

			t.Logf("a start: %+v, then %+v", smallStart, largeStart)
			linear := smallStart.times(handlers)
			if !largeStart.within(linear) { // it registers each consumer
				t.Error("the costs of a start grow faster than its handlers")
			}

			compare(t, small, large, handlers)

			large.proxy.Slow(time.Millisecond) // so that statements overlap
			large.retries()
			t.Logf("connections: %d, then %d", small.connections(), large.connections())
			if large.connections() > mostConnections {
				t.Errorf("want at most %d connections", mostConnections)
			}
		})
	}
}

func compare(t *testing.T, small, large *shop, pollGrowth int) {
	for _, p := range pieces {
		if p.long && testkit.Size(true, false) {
			continue
		}

		base := small.fewest(p)
		limit := counts{trips: flat * base.trips, reads: flat * base.reads}
		if p.polled {
			limit.reads *= pollGrowth
		}

		got := large.fewest(p)
		t.Logf("%s: %+v, then %+v", p.name, base, got)
		if !got.within(limit) {
			t.Errorf("%s: want at most %+v", p.name, limit)
		}
	}
}

func (c counts) within(limit counts) bool { return c.trips <= limit.trips && c.reads <= limit.reads }

// fewest returns the lowest counts of a piece.
func (s *shop) fewest(p piece) counts {
	samples := 12
	if p.polled { // each takes up to a second
		samples = 8
	}

	return lowest(samples, func() counts {
		return s.measure(func() { p.do(s) })
	})
}

// lowest estimates a cost from a fixed number of samples. Background work and a connection's first use can only add to one.
func lowest(samples int, measure func() counts) counts {
	least := counts{math.MaxInt, math.MaxInt}
	for range samples {
		cost := measure()
		least.trips = min(least.trips, cost.trips)
		least.reads = min(least.reads, cost.reads)
	}

	return least
}
