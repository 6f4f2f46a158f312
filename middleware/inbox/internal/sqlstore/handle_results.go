package sqlstore

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"sync"
)

// results turns a joinRows into a *sql.Rows or a *sql.Row, so that the handler reads a result of its transaction while
// the joinRows records it. Package sql makes these types only for a driver, so it has a private pool, whose driver
// returns the argument of a query as its result. The zero value is ready.
//
// The transaction has one result at a time. So a new result closes the previous one, whose source has ended.
type results struct {
	mu        sync.Mutex
	pool      *sql.DB // nil until it is needed
	closeLast func()
	closed    bool
}

func (r *results) rows(source *joinRows) (*sql.Rows, error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	rows, err := r.next().QueryContext(context.Background(), "", source)
	if err == nil {
		r.closeLast = func() { _ = rows.Close() }
	}
	return rows, err
}

func (r *results) row(source *joinRows) *sql.Row {
	r.mu.Lock()
	defer r.mu.Unlock()

	row := r.next().QueryRowContext(context.Background(), "", source)
	r.closeLast = func() { _ = row.Scan() } // there is no other way to close it
	return row
}

// next returns the pool for a new result. After close, that pool refuses it.
func (r *results) next() *sql.DB {
	if r.closeLast != nil {
		r.closeLast()
	}
	if r.pool == nil {
		r.pool = sql.OpenDB(resultsConn{})
	}
	if r.closed {
		_ = r.pool.Close()
	}
	return r.pool
}

func (r *results) close() {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.closed = true
	if r.pool != nil {
		r.next()
	}
}

// resultsConn is the driver of the private pool, its connector, and its connection.
type resultsConn struct{}

func (c resultsConn) Open(string) (driversql.Conn, error)             { return c, nil }
func (c resultsConn) Connect(context.Context) (driversql.Conn, error) { return c, nil }
func (c resultsConn) Driver() driversql.Driver                        { return c }
func (resultsConn) Close() error                                      { return nil }
func (resultsConn) Begin() (driversql.Tx, error)                      { return nil, errors.ErrUnsupported }
func (resultsConn) Prepare(string) (driversql.Stmt, error)            { return nil, errors.ErrUnsupported }
func (resultsConn) CheckNamedValue(*driversql.NamedValue) error       { return nil }

func (resultsConn) QueryContext(_ context.Context, _ string, args []driversql.NamedValue) (driversql.Rows, error) {
	return args[0].Value.(*joinRows), nil //nolint:forcetypeassert // nothing else is passed
}
