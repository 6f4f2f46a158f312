package pgxinbox

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// joined is what a session knows about the users of a Pool.
type joined struct {
	used atomic.Bool // calls wait for each other, as they may on a pool

	// The session's mu guards these.
	stack   []*innerTx // the savepoints that exist, oldest first
	writers []*innerTx // the author of each write since the oldest; nil is the handler itself
	spoiled error      // why nothing may be committed; no savepoint undoes it

	sourceMu sync.Mutex
	inSource bool // CopyFrom holds the session's mu, and waits for its source
}

var errLeftOpen = errors.New("the handler left a transaction open: call its Commit or Rollback")

// note records who sent statements that a Rollback could undo.
func (j *joined) note(author *innerTx, queries ...string) {
	if len(j.stack) > 0 && slices.ContainsFunc(queries, sqlstore.MayWrite) {
		j.writers = append(j.writers, author)
	}
}

// noteRead records that another goroutine reads what the open transactions have written so far.
func (j *joined) noteRead() {
	for _, t := range j.stack {
		t.seen = t.seen || !t.readOnly && slices.ContainsFunc(j.writers[t.writesBefore:], t.contains)
	}
}

// takeTurn lets statements of Tx wait as those of a Pool do, or fails the run. The caller holds mu.
func (s *session) takeTurn(queries []string) {
	if len(s.joined.stack) == 0 || slices.ContainsFunc(queries, sqlstore.OfOutbox) {
		return
	}

	statements := make([]*pgx.QueuedQuery, len(queries))
	for i, query := range queries {
		statements[i] = &pgx.QueuedQuery{SQL: query}
	}
	_ = s.joined.spoil(member{session: s}.awaitTurn(s.ctx, statements))
}

// spoil fails the run even if the handler ignores err, which it returns.
func (j *joined) spoil(err error) error {
	j.spoiled = cmp.Or(j.spoiled, err)
	return err
}

// verdict returns an error if the transaction must not be committed.
func (j *joined) verdict() error {
	if j.spoiled == nil && slices.ContainsFunc(j.stack, (*innerTx).open) {
		return errLeftOpen
	}
	return j.spoiled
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

// locked calls fn with mu held.
func (s *session) locked(fn func() error) error {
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
