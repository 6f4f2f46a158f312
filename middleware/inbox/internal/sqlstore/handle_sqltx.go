package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A *sql.Tx and its *sql.Stmt send their statements straight to the driver, where neither the Join nor the handle sees
// them. So the handler gets neither from the session's transaction. It gets a *sql.Tx of a joining pool, whose joinConn
// passes each statement to the handle, as if it had been sent through inbox.Tx.
//
// Tx.Stmt accepts only the statements of the transaction's own pool. That is why the pool is the one that the user's
// repositories have, if there is one.

var errNeedsTx = errors.New("its handler needs a *sql.Tx of the plain pool, which all later runs of the consumer get")

// SQLTx is for inbox.SQLTx. The transaction ends with the handle, and package sql then closes its statements and results.
func (h *handle) SQLTx() (*sql.Tx, error) {
	h.calls.RLock()
	defer h.calls.RUnlock()
	if h.closed {
		return nil, errLate
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	if h.checked != nil {
		return h.checked, nil
	}

	conn, release, err := h.session.store.joiningConn(h.session.ctx)
	if err != nil {
		return nil, err
	}
	tx, err := h.beginChecked(conn)
	if err != nil {
		release()
		return nil, err
	}

	h.checked = tx
	h.cancels = append(h.cancels, func() {
		go func() { // Rollback waits for the calls of goroutines that outlive the handler, and those wait for close
			_ = tx.Rollback()
			release()
		}()
	})
	return tx, nil
}

// beginChecked begins a checkedTx on a connection of a joining pool. It sends nothing.
func (h *handle) beginChecked(conn *sql.Conn) (*sql.Tx, error) {
	err := conn.Raw(func(driverConn any) error {
		c := driverConn.(useInboxRaw).joinConn //nolint:forcetypeassert // a joining pool has no others
		c.checked = &checkedTx{handle: h, conn: c}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return conn.BeginTx(context.Background(), nil)
}

// joiningConn returns a connection of the user's joining pool, or of a private one if the user has none that is open.
func (s *Store) joiningConn(ctx context.Context) (conn *sql.Conn, release func(), err error) {
	if users := s.joining.Load(); users != nil {
		users.limit.adopt(ctx)
		if conn, err := users.limit.joining.Conn(ctx); err == nil {
			return conn, func() { _ = conn.Close() }, nil
		}
	}

	private := s.newJoinPool(driver.DBConfig{Strict: true}, slog.Default()).limit.joining
	conn, err = private.Conn(ctx)
	if err != nil {
		_ = private.Close()
		return nil, nil, err
	}
	return conn, func() { _ = errors.Join(conn.Close(), private.Close()) }, nil
}

// PrepareContext implements driver.DBTX.
func (h *handle) PrepareContext(ctx context.Context, query string) (*sql.Stmt, error) {
	tx, err := h.SQLTx()
	if err != nil {
		return nil, err
	}
	return tx.PrepareContext(ctx, query)
}

// checkedStmt returns stmt as a statement of SQLTx, or nil if the user's joining pool has not prepared it.
func (h *handle) checkedStmt(ctx context.Context, stmt *sql.Stmt) (*sql.Stmt, error) {
	if h.session.store.joining.Load() == nil {
		return nil, nil
	}
	tx, err := h.SQLTx()
	if err != nil {
		return nil, err
	}

	err = tx.StmtContext(ctx, stmt).Close() // without an execution, only Close tells the error of StmtContext
	if sqldb.IsForeignStmt(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return tx.StmtContext(ctx, stmt), nil
}

// UncheckedTx is for inbox.UncheckedTx.
func (h *handle) UncheckedTx() (*sql.Tx, error) {
	h.calls.RLock()
	defer h.calls.RUnlock()
	if h.closed {
		return nil, errLate
	}

	h.session.store.d.Shortcuts.learn(h.session.consumer, true)
	if h.session.shortcut != nil {
		return nil, h.session.repeat(errNeedsTx)
	}
	h.doubt()
	return h.session.tx, nil
}

// doubt notes that the handler may end the transaction.
func (h *handle) doubt() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.used = true
	h.mayHaveEnded = true
}

// checkedTx is the driver's transaction behind SQLTx. It is the session's transaction itself, and no savepoint.
type checkedTx struct {
	handle *handle
	conn   *joinConn
}

// send runs a request.
func (t *checkedTx) send(ctx context.Context, r *request) (err error) {
	h := t.handle
	defer func() {
		if p := recover(); p != nil { // in package sql, it would block the Rollback forever
			err = h.joined.Locked(func() error {
				return h.Join().Fail(fmt.Errorf("an argument of a statement panicked: %v", p))
			})
		}
	}()

	if r.rows == nil {
		r.result, err = h.userExec(ctx, r.prepared, r.query, r.args)
		return err
	}

	h.joined.mu.Lock()
	defer h.joined.mu.Unlock()
	r.rows.result = h.admit(ctx, r.query, r.args)
	r.rows.conn = h.session.sqlConn()
	return r.rows.open(h.query(ctx, r.prepared, r.query, r.args))
}

// prepare admits a COPY already now, because lib/pq begins it, and then sends no other statement.
func (t *checkedTx) prepare(ctx context.Context, query string) (*sql.Stmt, error) {
	h := t.handle
	h.joined.mu.Lock()
	defer h.joined.mu.Unlock()

	if isCopy.MatchString(query) {
		h.admit(ctx, query, nil)
	}
	return h.prepare(ctx, query)
}

// Commit implements driver.Tx of database/sql.
func (t *checkedTx) Commit() error { return t.end((*sql.Tx).Commit) }

// Rollback implements driver.Tx of database/sql.
func (t *checkedTx) Rollback() error { return t.end((*sql.Tx).Rollback) }

// end ends the session's transaction if the handler is still running. The session then finds out whether it has committed.
func (t *checkedTx) end(how func(*sql.Tx) error) error {
	t.conn.checked = nil

	h := t.handle
	h.joined.mu.Lock()
	defer h.joined.mu.Unlock()
	h.calls.RLock()
	defer h.calls.RUnlock()
	if h.closed {
		return errLate
	}

	h.doubt()
	return how(h.session.tx)
}
