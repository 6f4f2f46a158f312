package truth

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	blamesBroker   = `broker (is )?(unreachable|did not answer)|RabbitMQ at`
	blamesDatabase = `(inbox|database|table of dead letters|registry)[^:]* (unreachable|did not answer)|PostgreSQL at`
)

// slowOrders are more than a queue with lanes prefetches.
const slowOrders = 150

// fault is one thing that is wrong with a system.
type fault struct {
	name string
	// quick has the setups of the quick tier. Together, they have each pair of values of two fields.
	quick []setup
	// prepare runs while the service is stopped, and may be nil. strike runs after its start.
	prepare func(*system)
	strike  func(*system) truth
}

var faults = []fault{
	{
		name:   "nothing",
		quick:  []setup{{watermill: true, lanes: true, namedHost: true}},
		strike: func(*system) truth { return truth{} },
	},
	{
		name:  "slow handler",
		quick: []setup{{lanes: true}},
		prepare: func(s *system) {
			s.maxDelay = time.Second
			for i := range slowOrders {
				s.publish(&s.orders, i%10, blocks)
			}
		},
		strike: func(*system) truth {
			return truth{backlog: interval{slowOrders - 1, slowOrders}, headline: `^1 consumer behind$`, problem: `orders.* behind`}
		},
	},
	{
		name:  "retries",
		quick: []setup{{namedHost: true}},
		strike: func(s *system) truth {
			const failing, later = 5, 3
			for lane := range failing {
				s.publish(&s.orders, lane, fails)
			}
			s.awaitRows("sekali_queued", failing)
			for range later {
				s.publish(&s.orders, 0, succeeds)
			}

			tr := truth{retrying: failing, headline: `^1 consumer failing$`, problem: `orders.* fail`}
			if s.lanes {
				tr.backlog = exactly(later)
			} else {
				s.await(&s.orders.processed, earlierMessages+later)
			}
			return tr
		},
	},
	{
		name: "dead letters",
		strike: func(s *system) truth {
			s.publish(&s.orders, 1, dies)
			s.publish(&s.orders, 2, dies)
			s.awaitRows("sekali_dead_letters", 2)
			return truth{dead: 2, headline: `^2 dead letters$`, problem: `orders.* dead.letters`}
		},
	},
	{
		name:  "pause before the start",
		quick: []setup{{watermill: true}},
		prepare: func(s *system) {
			s.pause()
			s.fill()
		},
		strike: func(*system) truth { return pausedWith(untakenOrders) },
	},
	{
		name: "pause",
		strike: func(s *system) truth {
			s.pause()

			// The service notices the pause at a message, and may process some before that.
			var probes int64
			testkit.Until(s.t, "the service has noticed the pause", func() bool {
				s.publish(&s.orders, 0, succeeds)
				probes++
				return s.paused.Load()
			})
			left := probes - (s.orders.processed.Load() - earlierMessages)
			s.fill()
			return pausedWith(untakenOrders + float64(left))
		},
	},
	{
		name:  "copy",
		quick: []setup{{lanes: true, namedHost: true}},
		prepare: func(s *system) {
			s.start()
			s.publish(&s.orders, 1, fails) // one retry is no problem by itself
			s.awaitRows("sekali_queued", 1)
			s.stop()
			s.copyDatabase()
		},
		strike: func(*system) truth {
			return truth{retrying: 1, headline: `^1 problem$`, problem: `may be a copy|copied_database`, concernsDatabase: true}
		},
	},
	{
		name:  "service stopped",
		quick: []setup{{watermill: true, namedHost: true}},
		strike: func(s *system) truth {
			s.stop()
			return fillAbandoned(s)
		},
	},
	{
		name: "service cut off", // as if it was killed
		strike: func(s *system) truth {
			s.disconnect(s.ofService.database, s.ofService.broker)
			s.awaitUnready()
			return fillAbandoned(s)
		},
	},
	{
		name:  "broker unavailable",
		quick: []setup{{}},
		strike: func(s *system) truth {
			const events = 3
			s.disconnect(s.ofService.broker, s.ofTools.broker)
			s.awaitUnready()
			for range events {
				testkit.Must(s.t, s.app.InTx(s.t.Context(), func(ctx context.Context) error {
					return service.Topic[[]byte]{Name: s.invoices.name}.Publish(ctx, s.app, []byte(`{"lane":"events"}`))
				}))
			}
			return truth{
				unsent: events, state: `^stalled$`, headline: `^\d+ problems?$`, problem: blamesBroker + `|stalled`,
				blameless: blamesDatabase, concernsAll: true, outage: true,
			}
		},
	},
	{
		name:  "database unavailable",
		quick: []setup{{}},
		strike: func(s *system) truth {
			s.disconnect(s.ofService.database, s.ofTools.database)
			s.publish(&s.orders, 1, succeeds) // it opens the circuit breaker
			s.awaitUnready()
			return truth{
				backlog: interval{0, 1}, headline: `^\d+ problems?$`, problem: blamesDatabase, blameless: blamesBroker,
				concernsAll: true, outage: true, noDatabase: true,
			}
		},
	},
}

func (s *system) pause() {
	if _, result := s.run(withoutURL, "pause", s.orders.name, "--why", "wrong prices"); !result.green {
		s.t.Fatal(result.raw)
	}
}

const untakenOrders = 12

// fill publishes the orders that nothing takes.
func (s *system) fill() {
	for i := range untakenOrders {
		s.publish(&s.orders, i, succeeds)
	}
}

func pausedWith(orders float64) truth {
	return truth{backlog: exactly(orders), state: `^paused$`, headline: `^1 consumer not running$`, problem: `orders.* paused`}
}

func fillAbandoned(s *system) truth {
	s.fill()

	return truth{
		backlog: exactly(untakenOrders), state: `^(absent|silent)$`, headline: `^2 consumers not running`, problem: `orders.* (absent|silent)`,
		blameless: blamesBroker + "|" + blamesDatabase, concernsAll: true, outage: true, noInstance: true,
	}
}

func allSetups() (all []setup) {
	for bits := range 8 {
		all = append(all, setup{watermill: bits&1 != 0, lanes: bits&2 != 0, namedHost: bits&4 != 0})
	}

	return all
}

// No figure is wrong unless it is marked as a bound or as unknown, no row is green under a problem that concerns it, and a
// healthy system is green.
//
// With the tag long, each fault strikes each setup. If a fault needs no preparation, the system is then seen healthy first,
// so that its instance has stored counts which the fault outdates. And the observers must still be right after the
// instance has counted again.
func TestOperatorsAreToldTheTruth(t *testing.T) {
	testkit.Postgres(t)
	testkit.RabbitMQ(t)
	cli := release.CLI(t, release.Checkout)
	long := testkit.Size(false, true)

	for _, f := range faults {
		for _, s := range testkit.Size(f.quick, allSetups()) {
			t.Run(f.name+"/"+s.String(), func(t *testing.T) {
				t.Parallel()
				sys := newSystem(t, cli, s)
				sys.warmUp()
				if f.prepare != nil {
					f.prepare(sys)
				}
				sys.start()

				observers := sys.observers()
				if long && f.prepare == nil {
					sys.awaitTruth(observers, truth{})
				}

				tr := f.strike(sys)
				if tr.noInstance { // its console has gone with it
					observers = slices.DeleteFunc(observers, func(o observer) bool { return o.access == inService })
				}
				sys.awaitTruth(observers, tr)

				if long && !tr.noInstance && !tr.noDatabase {
					sys.awaitNextCount()
					sys.awaitTruth(observers, tr)
				}
			})
		}
	}
}

// awaitTruth gives the observers time, because much of what they show comes with an instance's heartbeat. They look side
// by side, because in an outage each one waits for a server's timeout.
func (s *system) awaitTruth(observers []observer, tr truth) {
	var looks sync.WaitGroup
	for _, o := range observers {
		looks.Go(func() { s.check(o, tr) })
	}
	looks.Wait()

	if s.t.Failed() {
		s.t.FailNow()
	}
}

// check fails the test unless the observer tells the truth within testkit.Patience.
func (s *system) check(o observer, tr truth) {
	again := time.NewTicker(time.Second) // testkit.Poll would start a process as often as it can
	defer again.Stop()

	for end := time.Now().Add(testkit.Patience); ; <-again.C {
		v := o.look()
		wrong := s.compare(o, v, tr)
		if len(wrong) == 0 {
			return
		}
		if time.Now().After(end) {
			s.t.Errorf("%s, %s:\n! %s\n%s", o.medium, o.access, strings.Join(wrong, "\n! "), v.raw)
			return
		}
	}
}

// awaitNextCount waits for a heartbeat that has a count of the queues which was taken after this call.
func (s *system) awaitNextCount() {
	db := testkit.Pool(s.t, "postgres", s.database)
	after := time.Now().Add(history.SampleEvery)
	testkit.Until(s.t, "the next count of the queues", func() bool {
		return testkit.Count(s.t, db, "SELECT count(*) FROM sekali_processes WHERE seen > '"+after.Format(time.RFC3339)+"'") > 0
	})
}
