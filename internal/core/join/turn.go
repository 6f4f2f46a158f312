package join

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/core/txn"
)

// The goroutines of a handler share one connection, where no row lock keeps them apart. So they take turns. Only the
// goroutine tells a nested BeginTx from a concurrent one: both have the handler's context.

// holder is something that other goroutines wait for.
type holder struct {
	goroutine string
	done      chan struct{}
}

func newHolder() holder { return holder{txn.GoroutineID(), make(chan struct{})} }

var (
	errNoTurn = errors.New("waited longer than LockWait for the transaction of another goroutine of this handler: " +
		"they share one connection, so end that one first")
	errDirtyRead = errors.New("another goroutine of this handler may have read what a transaction went on to change " +
		"or roll back: they share one connection, so read through that transaction, or after its end")
)

// patience is how long a caller waits that can also go on without its turn. The holder may be waiting for it.
func (j *Join) patience() time.Duration { return j.wait / 10 }

// awaitTurn lets a statement of the pool, or with nil a Begin, wait until no other goroutine is in its way.
func (j *Join) awaitTurn(ctx context.Context, s *statement) error {
	for {
		blocker, err := j.blocker(ctx, s)
		if blocker.done == nil || err != nil {
			return err
		}
		if !blocker.onlyDirty {
			err = j.await(ctx, blocker.done, j.wait)
		} else if err = j.await(ctx, blocker.done, j.patience()); errors.Is(err, errNoTurn) {
			j.readDirty()
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// obstacle is what a caller must wait for. The zero value is none.
type obstacle struct {
	done      <-chan struct{}
	onlyDirty bool // the caller only reads, but could see uncommitted rows
}

func (j *Join) blocker(ctx context.Context, s *statement) (obstacle, error) {
	if s == nil && j.reserved > 0 {
		if j.freed == nil {
			j.freed = make(chan struct{})
		}
		return obstacle{done: j.freed}, nil
	}

	if done := j.tx.ForeignSavepoint(ctx); done != nil && (s == nil || s.effect > reads || len(s.calls) > 0) {
		return obstacle{done: done}, nil
	}

	t := j.foreign()
	if t == nil {
		return obstacle{}, nil
	}
	if s == nil || s.effect > reads || j.conn.Failure() != nil || j.conn.Streaming() {
		return obstacle{done: t.done}, nil //nolint:nilerr // the failure is t's, which may undo it
	}

	if e, err := j.effectOf(s.calls); e > reads || err != nil {
		return obstacle{done: t.done}, err
	}
	for _, t := range j.stack {
		if dirty, err := j.mayRead(s, t); dirty && !t.seen || err != nil {
			return obstacle{done: t.done, onlyDirty: true}, err
		}
	}
	return obstacle{}, nil
}

// foreign returns the oldest open transaction if it is that of another goroutine. Those of one goroutine nest.
func (j *Join) foreign() *Nested {
	if i := slices.IndexFunc(j.stack, (*Nested).open); i >= 0 && j.stack[i].goroutine != txn.GoroutineID() {
		return j.stack[i]
	}
	return nil
}

// readDirty lets a read see the open transactions. If they commit as they are, it could have come after them.
func (j *Join) readDirty() {
	for _, t := range j.stack {
		t.seen = t.seen || t.open() && t.changes()
	}
	j.tx.Owner.Warn(seesUncommitted)
}

// changes reports whether t may have changed rows.
func (t *Nested) changes() bool { return !t.options.ReadOnly && (t.opaque || len(t.tables) > 0) }

// awaitHolder waits for the holder of a session's lock or state. A statement of the pool needs its turn again then.
func (j *Join) awaitHolder(ctx context.Context, done <-chan struct{}, t *Nested, s *statement) error {
	if err := j.await(ctx, done, j.wait); err != nil || t != nil {
		return err
	}
	return j.awaitTurn(ctx, s)
}

// await releases the lock until done is closed, or the run has failed.
func (j *Join) await(ctx context.Context, done <-chan struct{}, limit time.Duration) error {
	if j.failed != nil {
		return j.failed
	}
	if j.wakes == nil {
		j.wakes = make(chan struct{})
	}

	wakes := j.wakes
	j.mu.Unlock()
	defer j.mu.Lock()

	select {
	case <-done:
		return nil
	case <-wakes:
		return j.failed // it is set only once
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(limit):
		return errNoTurn
	}
}

// AdmitSavepoint implements txn.Joined.
func (j *Join) AdmitSavepoint(ctx context.Context, level Level, enter func() error) error {
	return j.conn.Locked(func() error {
		if err := j.requireLevel(level); err != nil {
			return err
		}
		if err := j.awaitTurn(ctx, nil); err != nil {
			return err
		}
		return enter()
	})
}

// Reserve implements txn.Joined.
func (j *Join) Reserve(ctx context.Context) (release func()) {
	err := j.conn.Locked(func() error {
		for waits := true; waits; {
			if done := j.tx.ForeignSavepoint(ctx); done != nil {
				waits = j.Refuse(j.await(ctx, done, j.wait)) == nil
			} else {
				t := j.foreign()
				waits = t != nil && j.await(ctx, t.done, j.patience()) == nil
			}
		}
		j.reserved++
		return nil
	})
	if err != nil { // the statements get the same error
		return func() {}
	}
	return j.unreserve
}

func (j *Join) unreserve() {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.reserved--; j.reserved == 0 && j.freed != nil {
		close(j.freed)
		j.freed = nil
	}
}

const seesUncommitted = "a statement outside of an open transaction sees that transaction's changes to its table, " +
	"which it would not on a plain pool: send it through the transaction, before Begin, or after Commit"

// warnOfUncommitted warns of a statement that names a table which another open transaction of its goroutine has
// changed. It cannot wait for that one, and is right if it reads other rows.
func (j *Join) warnOfUncommitted(by *Nested, s *statement) {
	if s.onlyInserts || j.tx.Owner == nil {
		return
	}

	for _, t := range j.stack {
		if t != by && t.open() && !t.seen && s.names(t.tables) {
			j.tx.Owner.Warn(seesUncommitted)
		}
	}
}
