package join

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Strays collects the writes that the joining pools of one database send outside of runs, as those of a plain HTTP route
// do. They compete with runs like the writes of another consumer. The zero value is ready.
type Strays struct {
	wanted atomic.Bool

	mu     sync.Mutex
	writes atomic.Pointer[[]*Access]
}

var strays sync.Map // by weak pointer

// StraysOf returns the same Strays for as long as a plain pool lives.
func StraysOf[T any](pool *T) *Strays { return sqldb.AttachedTo[Strays](&strays, pool) }

// Writes returns each kind of write once, the oldest first. Collecting begins with the first call, so that seed data
// and migrations do not count.
func (s *Strays) Writes() []*Access {
	if !s.wanted.Load() {
		s.wanted.Store(true)
	}
	if all := s.writes.Load(); all != nil {
		return *all
	}
	return nil
}

func (s *Strays) add(a *Access) {
	isNew := func() bool {
		all := s.Writes()
		return len(all) < mostAccesses && !slices.ContainsFunc(all, func(known *Access) bool { return known.Shape == a.Shape })
	}
	if len(a.Changes) == 0 || !isNew() {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if isNew() {
		s.writes.Store(new(append(slices.Clip(s.Writes()), a)))
	}
}
