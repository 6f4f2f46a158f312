package sqlstore

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
)

// A *sql.Stmt of the transaction sends its executions straight to the driver, where the handle cannot see their errors.
// PostgreSQL refuses the COMMIT after such an error, but the other databases would commit without the failed write. There,
// the handler gets a *sql.Stmt of a private pool instead, whose only connection passes each execution to the handle.

// PrepareContext implements driver.DBTX.
func (h *handle) PrepareContext(ctx context.Context, query string) (*sql.Stmt, error) {
	if h.session.store.d.MayIgnore == nil {
		return h.prepare(ctx, query)
	}

	relay, err := h.relayTx()
	if err != nil {
		return nil, err
	}
	return relay.PrepareContext(ctx, query)
}

// prepare returns a statement of the transaction itself.
func (h *handle) prepare(ctx context.Context, query string) (*sql.Stmt, error) {
	v, err := h.enter(query)
	if err != nil {
		return nil, err
	}
	defer h.calls.RUnlock()
	stmt, err := h.session.tx.PrepareContext(h.limitResult(ctx), query)
	return stmt, h.sent(v, err)
}

// relayTx returns the transaction of the private pool. It ends with the handle, and package sql then closes its
// statements and results.
func (h *handle) relayTx() (*sql.Tx, error) {
	h.calls.RLock()
	defer h.calls.RUnlock()
	if h.closed {
		return nil, errLate
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	if h.relay != nil {
		return h.relay, nil
	}

	pool := sql.OpenDB(relayConn{h})
	ctx, cancel := context.WithCancel(context.Background())
	context.AfterFunc(ctx, func() { _ = pool.Close() })
	h.cancels = append(h.cancels, cancel)

	var err error
	h.relay, err = pool.BeginTx(ctx, nil)
	return h.relay, err
}

// relayConn is the connector of the private pool, its connection, and the transaction on that.
type relayConn struct{ handle *handle }

func (c relayConn) Connect(context.Context) (driversql.Conn, error) { return c, nil }
func (c relayConn) Driver() driversql.Driver                        { return c.handle.session.store.db.Driver() }
func (c relayConn) Begin() (driversql.Tx, error)                    { return c, nil }
func (relayConn) Commit() error                                     { return nil }
func (relayConn) Rollback() error                                   { return nil }
func (relayConn) Close() error                                      { return nil }
func (relayConn) Prepare(string) (driversql.Stmt, error)            { return nil, errors.ErrUnsupported }

// CheckNamedValue leaves the conversion of arguments to the database's driver.
func (relayConn) CheckNamedValue(*driversql.NamedValue) error { return nil }

func (c relayConn) PrepareContext(ctx context.Context, query string) (driversql.Stmt, error) {
	stmt, err := c.handle.prepare(ctx, query)
	if err != nil {
		return nil, err
	}
	return relayStmt{target: &statement{c.handle, stmt, query}}, nil
}

// relayStmt is a statement of a relayConn.
type relayStmt struct {
	contextStmt

	target *statement
}

// Close implements driversql.Stmt.
func (s relayStmt) Close() error {
	h := s.target.handle
	h.calls.RLock()
	defer h.calls.RUnlock()
	if h.closed { // the end of the transaction closes it
		return nil
	}
	return s.target.stmt.Close()
}

// ExecContext implements driversql.StmtExecContext.
func (s relayStmt) ExecContext(ctx context.Context, args []driversql.NamedValue) (driversql.Result, error) {
	return s.target.ExecContext(ctx, plainArgs(args)...)
}

// QueryContext implements driversql.StmtQueryContext.
func (s relayStmt) QueryContext(ctx context.Context, args []driversql.NamedValue) (driversql.Rows, error) {
	rows := &joinRows{conn: s.target.handle.session.sqlConn()}
	if err := rows.open(s.target.QueryContext(ctx, plainArgs(args)...)); err != nil {
		_ = rows.Close()
		return nil, err
	}
	return rows, nil
}
