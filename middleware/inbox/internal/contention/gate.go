package contention

import (
	"context"
	"slices"
	"sync"
	"time"
)

const (
	// The limit settles where about one run in seven conflicts.
	growth, shrinkage = 1.05, 0.75
	// aloneAfter is the number of conflicts in a row after which a message runs alone, so that a slow one cannot starve.
	aloneAfter = 3
	// patience is how long runs wait at a gate that no run has left. The limit is then lifted (invariant I7).
	patience = 2 * time.Second
	// calm is the time without a conflict after which the limit is forgotten.
	calm = time.Minute
	// mostLosers bounds the memory for messages that conflicted and did not come back.
	mostLosers = 1024
)

// Result is what a run tells its gate.
type Result uint8

// The results.
const (
	Neutral Result = iota // it says nothing about contention, as a duplicate or a failed handler
	Committed
	Conflicted // a deadlock or a serialization failure
)

// Gate limits how many transactions of one consumer are open. Until the first conflict there is no limit. The zero
// value is ready.
//
// A run that hangs must not keep its place: on a hot row the limit is 1, so all others would wait for it. When no run has left
// for a while, the gate begins a new period. The runs of earlier periods are overdue, and no longer count towards the limit.
type Gate struct {
	mu      sync.Mutex
	single  bool    // see Single
	limit   float64 // 0 means none
	period  int
	running int  // the runs of this period
	overdue int  // the runs of earlier periods
	alone   bool // the run of this period must not get company
	waiting []*waiter
	losses  map[string]int // conflicts in a row, by key
	lost    time.Time      // of the last conflict
	moved   time.Time      // when the period began, or a run last left while others waited
}

// Place is the right to have one transaction open.
type Place struct {
	key    string
	period int
}

type waiter struct {
	place    Place // its period is set when admitted is closed
	losses   int
	admitted chan struct{}
}

// Single says whether the consumer is one loop. Then its transactions never overlap, however slow they are.
func (g *Gate) Single(single bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.single = single
	g.admit()
}

// Enter waits for a place, or returns the cause of ctx. A key that has conflicted goes first. Without an error, the
// caller must call Leave.
func (g *Gate) Enter(ctx context.Context, key string) (Place, error) {
	place, w := g.enqueue(key)
	if w == nil {
		return place, nil
	}

	timer := time.NewTimer(patience)
	defer timer.Stop()
	for {
		select {
		case <-w.admitted:
			return w.place, nil
		case <-timer.C:
			timer.Reset(g.liftIfStuck())
		case <-ctx.Done():
			if !g.withdraw(w) {
				g.Leave(w.place, Neutral)
			}
			return Place{}, context.Cause(ctx)
		}
	}
}

// enqueue returns a place if the run can begin at once, and otherwise a waiter.
func (g *Gate) enqueue(key string) (Place, *waiter) {
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.limit > 0 && time.Since(g.lost) > calm {
		g.limit = 0
	}

	losses := g.losses[key]
	if len(g.waiting) == 0 && g.take(losses) {
		return Place{key: key, period: g.period}, nil
	}

	w := &waiter{place: Place{key: key}, losses: losses, admitted: make(chan struct{})}
	at := slices.IndexFunc(g.waiting, func(other *waiter) bool { return other.losses < losses })
	if at < 0 {
		at = len(g.waiting)
	}
	g.waiting = slices.Insert(g.waiting, at, w)
	g.admit()
	return Place{}, w
}

// take gives a run a place, if there is one.
func (g *Gate) take(losses int) bool {
	alone := losses >= aloneAfter && g.limit > 0
	full := g.alone || alone || g.limit > 0 && g.running >= int(g.limit)
	if g.running > 0 && full || g.single && g.running+g.overdue > 0 {
		return false
	}

	g.running++
	g.alone = alone
	return true
}

func (g *Gate) admit() {
	for len(g.waiting) > 0 && g.take(g.waiting[0].losses) {
		g.waiting[0].place.period = g.period
		close(g.waiting[0].admitted)
		g.waiting = slices.Delete(g.waiting, 0, 1)
	}
}

// withdraw reports false if w has got a place meanwhile.
func (g *Gate) withdraw(w *waiter) bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	at := slices.Index(g.waiting, w)
	if at >= 0 {
		g.waiting = slices.Delete(g.waiting, at, at+1)
		g.admit()
	}
	return at >= 0
}

// liftIfStuck removes the limit and begins a period, if only slow runs hold the places. It returns when to look again.
func (g *Gate) liftIfStuck() time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()

	if left := patience - time.Since(g.moved); left > 0 {
		return left
	}

	g.period++
	g.moved = time.Now()
	g.overdue += g.running
	g.running = 0
	g.alone = false
	g.limit = 0
	g.admit()
	return patience
}

// Leave ends what Enter began.
func (g *Gate) Leave(place Place, result Result) {
	g.mu.Lock()
	defer g.mu.Unlock()

	if result == Conflicted {
		g.lose(place.key)
	} else {
		delete(g.losses, place.key)
	}
	if len(g.waiting) > 0 { // only a limit that holds runs back has proven itself
		if g.moved = time.Now(); result == Committed && !g.single {
			g.limit *= growth
		}
	}

	if place.period == g.period {
		g.running--
		g.alone = false
	} else {
		g.overdue--
	}
	g.admit()
}

func (g *Gate) lose(key string) {
	if most := float64(g.running + g.overdue + 1); g.limit == 0 || g.limit > most {
		g.limit = most
	}
	g.limit, g.lost = max(1, g.limit*shrinkage), time.Now()

	if g.losses == nil || len(g.losses) >= mostLosers {
		g.losses = map[string]int{}
	}
	if key != "" {
		g.losses[key]++
	}
}
