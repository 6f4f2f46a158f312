package join

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Nested is the transaction of a repository: a savepoint. Savepoints that the repository sets itself are statements
// like any other.
type Nested struct {
	holder

	join      *Join
	savepoint string // the statement that creates it
	options   sql.TxOptions
	ended     bool
	lifetime  context.Context // see Expire
	prefix    string          // see qualify

	before int             // Join.writes at its beginning
	writes int             // its own
	brief  int             // those of its writes that a COMMIT would end, such as row locks
	calls  []string        // functions that it has called, and that may have written: see resolveCalls
	tables map[string]bool // that it has changed
	opaque bool            // it may have changed other tables, too
	seen   bool            // another goroutine may have read its writes
	marks  map[string]mark // its own savepoints

	// crossed says that an older transaction has set a savepoint since, which the release of t's would drop, or has
	// ended one, which may have dropped t's.
	crossed bool

	leftovers
	snapshot
}

// mark has the numbers of writes at a savepoint of the repository.
type mark struct{ own, others int }

// Begin begins the transaction of a repository. It is rolled back when lifetime ends.
func (j *Join) Begin(ctx, lifetime context.Context, o sql.TxOptions) (*Nested, error) {
	j.Expire()
	t := &Nested{holder: newHolder(), join: j, options: o, lifetime: lifetime, tables: map[string]bool{}}
	err := j.checkLevel(o.Isolation)
	if err == nil {
		err = j.awaitTurn(ctx, nil)
	}
	if err == nil {
		err = cmp.Or(j.checkUsable(nil), j.locks.lost)
	}
	if err == nil {
		err = j.resolveCalls()
	}
	if err != nil {
		return nil, j.Refuse(err)
	}

	j.begun++
	t.savepoint, t.before = "SAVEPOINT sekali_join_"+strconv.Itoa(j.begun), j.writes
	j.NoteSavepoint(t.savepoint)
	if err := j.conn.Control(t.savepoint); err != nil {
		return nil, err
	}
	if len(j.stack) > 0 {
		t.prefix = "sekali_" + strconv.Itoa(j.begun) + "_"
	}
	j.stack = append(j.stack, t)
	return t, nil
}

// Expire rolls back the transactions whose lifetime has ended. Package sql does that in a goroutine, which can come
// after the repository's next statement.
func (j *Join) Expire() {
	for i := len(j.stack) - 1; i >= 0; i = min(i, len(j.stack)) - 1 {
		if t := j.stack[i]; t.lifetime.Err() != nil {
			_ = t.Rollback() // it fails the run
		}
	}
}

func (t *Nested) open() bool { return !t.ended }

// Unseen notes that t may write through the connection itself.
func (t *Nested) Unseen() {
	t.writes, t.opaque = t.writes+1, true
	t.join.writes++
	t.join.last = t
}

// Commit ends t. After a failed statement it rolls back instead, as a server does, and the error wraps rolledBack.
func (t *Nested) Commit(rolledBack error) error {
	return t.end(func() error {
		j := t.join
		failure := j.conn.Failure()
		if failure == nil {
			return t.finish()
		}

		if j.last != t || !j.abortsOnPool(failure) { // on a plain pool, it would have been committed
			return j.Refuse(fmt.Errorf("%w: %w", rolledBack, failure))
		}
		return errors.Join(fmt.Errorf("%w: %s", rolledBack, failure.Error()), t.undo())
	})
}

// finish does what the end of a real transaction does beside its writes.
func (t *Nested) finish() error {
	j := t.join
	if j.last = t; j.stack[len(j.stack)-1] == t { // the rollback of an older one may undo them now
		t.writes, j.writes = t.writes-t.brief, j.writes-t.brief
	}
	return j.Fail(t.removeLeftovers())
}

// Rollback ends t, and undoes its writes and its failure. If that would undo more, the run fails.
func (t *Nested) Rollback() error { return t.end(t.undo) }

// end closes t with fn. Then it releases the savepoints that have no open one after them.
func (t *Nested) end(fn func() error) (err error) {
	j := t.join
	if t.ended { // by Expire
		return context.Cause(t.lifetime)
	}

	if j.conn.Streaming() {
		err = j.Refuse(ErrTooLarge)
	} else {
		err = fn()
	}
	t.ended = true
	close(t.done)
	if j.setter == t {
		j.setter = nil
	}

	var oldest *Nested
	for n := len(j.stack); n > 0 && j.stack[n-1].ended; n-- {
		if !j.stack[n-1].crossed {
			oldest = j.stack[n-1]
		}
		j.stack = j.stack[:n-1]
	}
	if oldest != nil && j.failed == nil && j.conn.Failure() == nil {
		err = cmp.Or(err, j.Fail(j.conn.Control("RELEASE "+oldest.savepoint)))
	}
	return err
}

func (t *Nested) savepointName() string { return strings.TrimPrefix(t.savepoint, "SAVEPOINT ") }

// others counts what others have written since t began.
func (t *Nested) others() int { return t.join.writes - t.before - t.writes }

func (t *Nested) undo() error {
	j := t.join
	failure := j.conn.Failure()
	wouldUndoOthers := t.others() > 0 || j.protection.hasLockedSince(t.savepointName())
	if failure == nil && wouldUndoOthers {
		if err := j.resolveCalls(); err != nil {
			return j.Fail(err)
		}
	}

	switch {
	case j.failed != nil: // nothing will be committed, and the failure must stay visible
		return nil //nolint:nilerr // Verdict reports it
	case failure != nil && j.last != t: // only its author may undo a failure
		if t.writes > 0 || len(t.calls) > 0 {
			_ = j.Fail(fmt.Errorf("%w: %w", errOverlap, failure))
		}
		return nil
	case failure == nil && wouldUndoOthers && (t.writes == t.brief || t.options.ReadOnly):
		return t.finish()
	case t.others() > 0:
		return j.Fail(errOverlap)
	case t.seen:
		return j.Fail(errDirtyRead)
	}

	statements := []string{"ROLLBACK TO " + t.savepoint}
	for _, newer := range j.stack[slices.Index(j.stack, t)+1:] { // the server drops them
		statements, newer.before = append(statements, newer.savepoint), t.before
	}
	j.writes = t.before
	j.locks.undone(t)
	for _, statement := range statements {
		j.NoteSavepoint(statement)
	}
	return j.Fail(j.conn.Control(statements...))
}

// count records a statement that a Rollback could undo. t is nil for the pool and the handle.
func (j *Join) count(t *Nested, s *statement) error {
	var called effect
	if slices.ContainsFunc(j.stack, func(other *Nested) bool { return other != t }) {
		err := j.resolveCalls()
		if err == nil && !s.opaque {
			called, err = j.effectOf(s.calls)
		}
		if err != nil {
			return err
		}
	} else {
		for _, name := range s.calls { // most transactions never meet another statement, and need no answer
			if !slices.Contains(t.calls, name) {
				t.calls = append(t.calls, name)
			}
		}
	}

	if max(s.effect, called) == reads {
		return nil
	}
	j.writes++
	if t != nil {
		t.writes, t.opaque = t.writes+1, t.opaque || s.opaque || called == changesData
		if called != changesData && len(t.calls) == 0 && s.endsWithTransaction() {
			t.brief++
		}
		for _, name := range s.changed {
			t.tables[name] = true
		}
	}
	return nil
}

// resolveCalls finds out whether the functions that open transactions have called can write.
func (j *Join) resolveCalls() error {
	for _, t := range j.stack {
		e, err := j.effectOf(t.calls)
		if err != nil {
			return err
		}
		if t.calls = nil; e > reads {
			t.writes, t.opaque = t.writes+1, t.opaque || e == changesData
			j.writes++
		}
	}
	return nil
}

// markSavepoint remembers a SAVEPOINT of the repository, or its end.
func (t *Nested) markSavepoint(s *statement) {
	if s.effect != movesSavepoint {
		return
	}

	for _, newer := range t.join.stack[slices.Index(t.join.stack, t)+1:] {
		newer.crossed = true
	}
	if s.undoes || s.tokens.is(0, "savepoint") {
		if t.marks == nil {
			t.marks = map[string]mark{}
		}
		t.marks[s.savepoint()] = mark{t.writes, t.others()}
	}
}

// qualify keeps the names of savepoints apart from those of older transactions, which MySQL would replace.
func (t *Nested) qualify(query string, s *statement) string {
	name := s.tokens.at(len(s.tokens) - 1)
	if name.kind == quoted {
		name.at++
	}
	return query[:name.at] + t.prefix + query[name.at:]
}

// hasMarked reports whether a statement names a savepoint that t has set.
func (t *Nested) hasMarked(s *statement) bool {
	_, marked := t.marks[s.savepoint()]
	return marked && s.effect == movesSavepoint
}

// wouldUndoOthers reports whether others have written since the savepoint of a ROLLBACK TO.
func (t *Nested) wouldUndoOthers(s *statement) bool {
	return t.others() != t.marks[s.savepoint()].others
}

// onlyOthersWrote reports whether t itself has written nothing since then.
func (t *Nested) onlyOthersWrote(s *statement) bool {
	m, known := t.marks[s.savepoint()]
	return known && t.wouldUndoOthers(s) && t.join.resolveCalls() == nil && t.writes == m.own
}
