package sqlstore

import (
	"database/sql"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// spareCheck is how often a spare looks whether the pool wants it back, and so the longest that it holds anyone up.
	spareCheck = 10 * time.Millisecond
	// spareWait is how long a spare waits for the next message. It outlasts the gaps between a broker's bursts.
	spareWait = 100 * time.Millisecond
	// forcedWait replaces it after sqldb.ForceHandOn.
	forcedWait = time.Second
)

// spares are shortcuts that have just committed. The next message takes one over with its connection, its private pool
// and its watchers. See ADR 8.
//
// A spare holds no lock and no snapshot. The goroutine that removes it from the list owns it.
type spares struct {
	db     *sql.DB
	forced bool // see sqldb.ForceHandOn

	mu        sync.Mutex
	list      []*Shortcut // the oldest first
	sweeping  bool        // true if list has a spare
	underWay  int         // spares on their way to the pool, or to list
	arrived   sync.Cond
	lastClaim time.Time
	busy      bool // claims follow each other within spareWait
}

func newSpares(db *sql.DB) *spares {
	s := &spares{db: db, forced: sqldb.HandOnForced(db)}
	s.arrived.L = &s.mu
	return s
}

func (s *spares) poolIsFull() bool { return sqldb.IsFull(s.db.Stats()) }

// take returns a spare for a claim at an isolation level, or nil. Its loan may have expired.
func (s *spares) take(level sql.IsolationLevel) *Shortcut {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := time.Now()
	s.busy = isRealTime(now) && (s.forced || now.Sub(s.lastClaim) < spareWait)
	s.lastClaim = now

	for i, sc := range slices.Backward(s.list) {
		if sc.level == level && sc.rules.Allow() {
			s.list = slices.Delete(s.list, i, i+1)
			return sc
		}
	}
	return nil
}

// isRealTime is false under testing/synctest, whose clock has no monotonic reading. That clock stops at the end of a
// test, so the goroutines of a spare would never end.
func isRealTime(now time.Time) bool {
	return now != now.Round(0) // Equal ignores the difference
}

// accepts reports whether a shortcut that is about to commit should become a spare.
func (s *spares) accepts() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.busy && (s.forced || !s.poolIsFull())
}

func (s *spares) put(sc *Shortcut) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.list = append(s.list, sc)
	sc.idleSince = time.Now()
	if !s.sweeping {
		s.sweeping = true
		go s.sweep()
	}
}

// primeAndPut is put after Shortcuts.Prime. It does not wait for that statement.
func (s *spares) primeAndPut(sc *Shortcut) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.inBackground(func() {
		if err := sc.tidy(sc.shortcuts.Prime); err != nil {
			sc.release()
			return
		}
		sc.primed = true
		s.put(sc)
	})
}

func (s *spares) sweep() {
	ticker := time.NewTicker(spareCheck)
	defer ticker.Stop()

	for range ticker.C {
		if !s.expire() {
			return
		}
	}
}

// expire returns the connections to the pool that are idle or wanted. It reports whether spares are left.
func (s *spares) expire() bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	wait := spareWait
	if s.forced {
		wait = forcedWait
	}
	s.list = slices.DeleteFunc(s.list, func(sc *Shortcut) bool {
		if time.Since(sc.idleSince) < wait && sc.rules.Allow() {
			return false
		}
		s.inBackground(sc.release)
		return true
	})

	s.sweeping = len(s.list) > 0
	return s.sweeping
}

// makeRoom returns all spares to a full pool, for a transaction that needs a connection from there. It does not wait,
// because their server may be frozen.
func (s *spares) makeRoom() {
	s.mu.Lock()
	defer s.mu.Unlock()

	if len(s.list) > 0 && s.poolIsFull() {
		s.releaseAll()
	}
}

// drain waits until the pool has the connections of all spares.
func (s *spares) drain() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.releaseAll()
	for s.underWay > 0 {
		s.arrived.Wait()
		s.releaseAll()
	}
}

// releaseAll empties the list. The caller holds mu.
func (s *spares) releaseAll() {
	for _, sc := range s.list {
		s.inBackground(sc.release)
	}
	s.list = nil
}

// inBackground calls move, which takes a spare to the pool or to the list. The caller holds mu.
func (s *spares) inBackground(move func()) {
	s.underWay++
	go func() {
		move()

		s.mu.Lock()
		defer s.mu.Unlock()
		s.underWay--
		s.arrived.Broadcast()
	}()
}

func (s *spares) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.list)
}
