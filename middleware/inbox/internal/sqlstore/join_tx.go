package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/txscope"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/goroutine"
)

// innerTx is a repository's transaction inside of a run: a savepoint.
type innerTx struct {
	joined    *joined
	conn      *joinConn
	name      string
	goroutine string
	ended     chan struct{}
	readOnly  bool
	seen      bool // another goroutine may have read its writes

	writesBefore int // joined.writes at its beginning
	writes       int // its own
	settings     []localSetting
}

var errNoTurn = errors.New("waited longer than LockWait for the transaction of another goroutine " +
	"of this handler: they share one connection, so end that one first")

func (j *joined) begin(ctx context.Context, c *joinConn, o sql.TxOptions) (_ *innerTx, err error) {
	t := &innerTx{joined: j, conn: c, goroutine: goroutineID(), ended: make(chan struct{}), readOnly: o.ReadOnly}
	session := j.handle.session

	j.mu.Lock()
	defer j.mu.Unlock()
	if o.Isolation > session.isolation {
		return nil, j.fail(fmt.Errorf("BeginTx asks for %s inside a transaction that is %s: set Isolation in the "+
			"Config of the inbox (batches are always Read Committed)", o.Isolation, session.isolation))
	}
	if err := j.awaitTurn(ctx, t.goroutine, c.pool.wait); err != nil {
		return nil, j.fail(err)
	}
	if err := j.available(nil); err != nil {
		return nil, err
	}

	if t.name, err = j.savepoint(); err != nil {
		return nil, err
	}
	t.writesBefore = j.writes
	j.open = append(j.open, t)
	txscope.From(session.ctx).BindInner(t)
	return t, nil
}

// awaitTurn waits for the transactions of other goroutines. On one connection, row locks do not keep them apart, so
// they would lose each other's updates. Transactions of one goroutine nest.
func (j *joined) awaitTurn(ctx context.Context, caller string, wait time.Duration) (err error) {
	for err == nil && len(j.open) > 0 && j.open[0].goroutine != caller {
		ended := j.open[0].ended
		j.mu.Unlock()
		select {
		case <-ended:
		case <-ctx.Done():
			err = ctx.Err()
		case <-time.After(wait):
			err = errNoTurn
		}
		j.mu.Lock()
	}
	return err
}

// goroutineID returns the beginning of a stack trace, such as "goroutine 7". Nothing else tells a nested BeginTx from a
// concurrent one: both have the handler's context.
func goroutineID() string { return goroutine.ID() }

// overlapped reports whether others may have written since t began.
func (t *innerTx) overlapped() bool { return t.joined.writes != t.writesBefore+t.writes }

// beforeWrite notes a request that may change something. t may be nil.
func (t *innerTx) beforeWrite(r *request) error {
	if t == nil {
		return nil
	}

	d := t.joined.handle.session.store.d
	if t.overlapped() && d.Words.Judge(r.query).Undoes { // to a savepoint of the repository
		return t.joined.fail(errOverlap)
	}
	if d.Postgres {
		if err := t.saveSettings(r); err != nil {
			return err
		}
	}
	t.writes++
	return nil
}

// Commit implements driver.Tx of database/sql.
func (t *innerTx) Commit() error {
	j := t.joined
	j.mu.Lock()
	defer j.mu.Unlock()
	defer t.leave()

	if err := j.failure(); err != nil {
		_ = t.undo() // fails the run
		return fmt.Errorf("rolled back, because a statement failed: %w", err)
	}
	return j.fail(t.release())
}

// Rollback implements driver.Tx of database/sql.
func (t *innerTx) Rollback() error {
	j := t.joined
	j.mu.Lock()
	defer j.mu.Unlock()
	defer t.leave()

	wrote := t.writes > 0 && !t.readOnly
	if !wrote && j.failure() == nil && (t.overlapped() || !t.newest()) {
		return j.fail(t.release())
	}
	return t.undo()
}

func (t *innerTx) newest() bool { return t.joined.open[len(t.joined.open)-1] == t }

func (t *innerTx) release() error {
	if t.joined.streaming() {
		return errTooLarge
	}
	if err := t.restoreSettings(); err != nil || !t.newest() { // RELEASE would end newer savepoints, too
		return err
	}
	return t.joined.exec("RELEASE SAVEPOINT " + t.name)
}

func (t *innerTx) undo() error {
	if t.overlapped() || !t.newest() {
		return t.joined.fail(errOverlap)
	}
	if t.seen {
		return t.joined.fail(ErrDirtyRead)
	}

	t.joined.writes = t.writesBefore
	return t.joined.undo(t.name)
}

func (t *innerTx) leave() {
	t.joined.open = slices.DeleteFunc(t.joined.open, func(other *innerTx) bool { return other == t })
	t.conn.inner = nil
	close(t.ended)
}
