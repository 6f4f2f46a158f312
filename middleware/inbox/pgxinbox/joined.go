package pgxinbox

import (
	"errors"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
)

// joined is what a session knows about the users of a Pool, besides its join.Join.
type joined struct {
	used atomic.Bool // calls wait for each other, as they may on a pool

	sourceMu sync.Mutex
	inSource bool // CopyFrom holds the session's mu, and waits for its source
}

// await locks mu. It returns false instead if the caller may be the source for which the holder waits.
func (s *session) await() bool {
	if s.joined.duringSource(func() {}) {
		return false
	}
	s.mu.Lock()
	return true
}

var errInSource = errors.New("a statement was sent during CopyFrom: collect the rows first, and let CopyFrom finish")

// Locked implements join.Conn.
func (s *session) Locked(fn func() error) error {
	if !s.await() {
		s.clashed.Store(true)
		return errInSource
	}
	defer s.mu.Unlock()
	return fn()
}

// decode calls fn while nothing else uses the connection's type map, which is not safe for concurrent use.
func (s *session) decode(fn func() error) (err error) {
	if s.joined.duringSource(func() { err = fn() }) {
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return errLate
	}
	return fn()
}

// duringSource reports whether CopyFrom waits for its source. If so, it calls fn before CopyFrom goes on.
func (j *joined) duringSource(fn func()) bool {
	j.sourceMu.Lock()
	defer j.sourceMu.Unlock()
	if j.inSource {
		fn()
	}
	return j.inSource
}

// source marks the time in which CopyFrom runs the user's code, which may read rows of the same Pool.
type source struct {
	pgx.CopyFromSource

	joined *joined
}

func (s source) mark(inside bool) {
	s.joined.sourceMu.Lock()
	defer s.joined.sourceMu.Unlock()
	s.joined.inSource = inside
}

func (s source) Next() bool {
	s.mark(true)
	defer s.mark(false)
	return s.CopyFromSource.Next()
}

func (s source) Values() ([]any, error) {
	s.mark(true)
	defer s.mark(false)
	return s.CopyFromSource.Values()
}
