package sqlstore

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var (
	errLeftOpen = errors.New("the handler left a transaction open: call Commit or Rollback before it returns")
	errOverlap  = errors.New("a Rollback would also undo work from outside of its transaction: " +
		"write through that transaction (publish with outbox.In(tx)), or after its end")
	errTooLarge = errors.New("an open result is larger than DBConfig.MaxBuffer: " +
		"raise it, or close the rows before the next statement")
	errReadOnly = errors.New("cannot write in a read-only transaction: remove ReadOnly from its options")
)

// joined is what Inbox.DB knows about the transaction of one run.
type joined struct {
	handle *handle

	mu     sync.Mutex // one statement at a time; taken before the locks of the handle
	open   []*innerTx // oldest first
	begun  int
	writes int       // statements that may have written while an innerTx was open
	stream *sql.Rows // the last result, if it did not fit into the buffer
	broken error     // why the run must not commit; no savepoint undoes it
}

// fail keeps the run from committing, even if the handler ignores err.
func (j *joined) fail(err error) error {
	j.broken = cmp.Or(j.broken, err)
	return err
}

// fault returns why the run must not commit, once the handler has returned.
func (j *joined) fault() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.broken == nil && len(j.open) > 0 {
		return errLeftOpen
	}
	return j.broken
}

// lockFor admits a statement of inbox.Tx or of the outbox. The caller unlocks the result.
func (j *joined) lockFor(ctx context.Context, query string) *sync.Mutex {
	j.mu.Lock()
	if len(j.open) == 0 {
		return &j.mu
	}

	if !OfOutbox(query) {
		_ = j.fail(j.admitOutsider(ctx, query, j.open[0].conn.pool.wait))
	}
	if effectOf(query) != readsOnly {
		j.writes++
	}
	return &j.mu
}

// admitOutsider admits a statement that belongs to none of the open transactions. A write waits for its turn. A read
// does not, because the transaction may be waiting for it.
func (j *joined) admitOutsider(ctx context.Context, query string, wait time.Duration) error {
	goroutine := goroutineID()
	if effectOf(query) != readsOnly {
		return j.awaitTurn(ctx, goroutine, wait)
	}

	for _, t := range j.open {
		t.seen = t.seen || t.goroutine != goroutine && t.writes > 0 && !t.readOnly
	}
	return nil
}

func (j *joined) streaming() bool {
	if j.stream == nil {
		return false
	}
	_, err := j.stream.Columns()
	return err == nil
}

// available checks that tx, which may be nil, can use the connection.
func (j *joined) available(tx *innerTx) error {
	if j.streaming() {
		return j.fail(errTooLarge)
	}
	for _, other := range j.open {
		if other != tx && len(other.settings) > 0 {
			return j.fail(errForeignSettings)
		}
	}
	return nil
}

// send runs a request of c in the transaction.
func (j *joined) send(ctx context.Context, c *joinConn, r *request) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if c.inner == nil && len(j.open) > 0 {
		if err := j.admitOutsider(ctx, r.query, c.pool.wait); err != nil {
			return j.fail(err)
		}
	}
	if err := j.available(c.inner); err != nil {
		return err
	}

	postgres := j.handle.session.store.d.Postgres
	readOnly := c.inner != nil && c.inner.readOnly
	guard := postgres && (readOnly || c.inner == nil && c.pool.StatementSavepoints)
	if !guard && len(j.open) == 0 {
		return j.run(ctx, r, c.pool.MaxBuffer)
	}

	e := effectOf(r.query)
	if readOnly && !postgres && e == changesData {
		return errReadOnly
	}
	if e != readsOnly {
		if err := c.inner.beforeWrite(r); err != nil {
			return err
		}
		j.writes++
	}

	if guard && e != readsOnly && e != movesSavepoint {
		return j.runGuarded(ctx, r, c.pool.MaxBuffer, readOnly)
	}
	return j.run(ctx, r, c.pool.MaxBuffer)
}

func (j *joined) run(ctx context.Context, r *request, buffer int) (err error) {
	defer func() {
		if p := recover(); p != nil { // in package sql, it would block the repository's Rollback forever
			err = j.fail(fmt.Errorf("an argument of a statement panicked: %v", p))
		}
	}()

	h := j.handle
	if r.rows == nil {
		r.result, err = h.exec(ctx, r.prepared, r.query, r.args)
		return err
	}

	if err := r.rows.open(h.query(ctx, r.prepared, r.query, r.args)); err != nil {
		return err
	}
	h.calls.RLock()
	defer h.calls.RUnlock()
	if h.closed {
		return errLate
	}
	err = r.rows.readAhead(buffer)
	j.stream = r.rows.source
	return h.sent(Verdict{}, err)
}

// runGuarded gives a request a savepoint of its own. PostgreSQL ends READ ONLY with that savepoint.
func (j *joined) runGuarded(ctx context.Context, r *request, buffer int, readOnly bool) error {
	name, err := j.savepoint()
	if err == nil && readOnly {
		err = j.exec("SET TRANSACTION READ ONLY")
	}
	if err != nil {
		return err
	}

	if err := j.run(ctx, r, buffer); err != nil {
		_ = j.undo(name) // fails the run
		return err
	}
	if j.streaming() { // released with the transaction around it
		return nil
	}
	return j.exec("RELEASE SAVEPOINT " + name)
}

// exec sends a statement of our own.
func (j *joined) exec(query string, args ...any) error {
	_, err := j.handle.exec(j.handle.session.ctx, nil, query, args)
	return err
}

func (j *joined) savepoint() (name string, err error) {
	j.begun++
	name = fmt.Sprint("sekali_join_", j.begun)
	return name, j.exec("SAVEPOINT " + name)
}

// failure returns the error that keeps the transaction from accepting statements, or nil.
func (j *joined) failure() error {
	j.handle.mu.Lock()
	defer j.handle.mu.Unlock()
	return j.handle.failed
}

// undo returns to a savepoint. After a deadlock or a serialization failure, the whole run must be repeated instead:
// the transaction would keep its older locks and its snapshot.
func (j *joined) undo(name string) error {
	if err := j.failure(); err != nil && j.handle.session.store.d.Class(err) == driver.Transient {
		_ = j.fail(err)
		return nil
	}

	if err := j.exec("ROLLBACK TO SAVEPOINT " + name); err != nil {
		return j.fail(err)
	}
	return j.fail(j.exec("RELEASE SAVEPOINT " + name))
}
