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
type Gate struct {
	mu      sync.Mutex
	single  bool    // see Single
	limit   float64 // 0 means none
	running int
	alone   bool // the running transaction must not get company
	waiting []*waiter
	losses  map[string]int // conflicts in a row, by key
	lost    time.Time      // of the last conflict
	moved   time.Time      // when a run last left while others waited
}

type waiter struct {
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
func (g *Gate) Enter(ctx context.Context, key string) error {
	w := g.enqueue(key)
	if w == nil {
		return nil
	}

	timer := time.NewTimer(patience)
	defer timer.Stop()
	for {
		select {
		case <-w.admitted:
			return nil
		case <-timer.C:
			timer.Reset(g.liftIfStuck())
		case <-ctx.Done():
			if !g.withdraw(w) {
				g.Leave(key, Neutral)
			}
			return context.Cause(ctx)
		}
	}
}

// enqueue returns nil if the run can begin at once.
func (g *Gate) enqueue(key string) *waiter {
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.limit > 0 && time.Since(g.lost) > calm {
		g.limit = 0
	}

	losses := g.losses[key]
	if len(g.waiting) == 0 && g.take(losses) {
		return nil
	}

	w := &waiter{losses, make(chan struct{})}
	at := slices.IndexFunc(g.waiting, func(other *waiter) bool { return other.losses < losses })
	if at < 0 {
		at = len(g.waiting)
	}
	g.waiting = slices.Insert(g.waiting, at, w)
	g.admit()
	return w
}

// take gives a run a place, if there is one.
func (g *Gate) take(losses int) bool {
	alone := losses >= aloneAfter && g.limit > 0
	if g.running > 0 && (g.single || g.alone || alone || g.limit > 0 && g.running >= int(g.limit)) {
		return false
	}
	g.running, g.alone = g.running+1, alone
	return true
}

func (g *Gate) admit() {
	for len(g.waiting) > 0 && g.take(g.waiting[0].losses) {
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

// liftIfStuck removes the limit if only slow runs hold the places. It returns when to look again.
func (g *Gate) liftIfStuck() time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()

	if left := patience - time.Since(g.moved); left > 0 {
		return left
	}
	g.limit, g.alone = 0, false
	g.admit()
	return patience
}

// Leave ends what Enter began.
func (g *Gate) Leave(key string, result Result) {
	g.mu.Lock()
	defer g.mu.Unlock()

	if result == Conflicted {
		g.lose(key)
	} else {
		delete(g.losses, key)
	}
	if len(g.waiting) > 0 { // only a limit that holds runs back has proven itself
		if g.moved = time.Now(); result == Committed && !g.single {
			g.limit *= growth
		}
	}

	g.running, g.alone = g.running-1, false
	g.admit()
}

func (g *Gate) lose(key string) {
	if g.limit == 0 || g.limit > float64(g.running+1) {
		g.limit = float64(g.running + 1)
	}
	g.limit, g.lost = max(1, g.limit*shrinkage), time.Now()

	if g.losses == nil || len(g.losses) >= mostLosers {
		g.losses = map[string]int{}
	}
	if key != "" {
		g.losses[key]++
	}
}
