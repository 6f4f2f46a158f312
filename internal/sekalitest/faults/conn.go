package faults

import (
	"context"
	"database/sql/driver"
	"errors"

	joining "github.com/sekali-mq/sekali/internal/core/join"
)

// connector opens connections of the user's driver, with the wire in between. Unlike a proxy on the network,
// this works with SQLite and with TLS, and it knows which line of the user's code sends a statement.
type connector struct {
	driver.Connector

	wire *wire
}

// Connect implements driver.Connector.
func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	raw, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return &conn{Conn: raw, wire: c.wire}, nil
}

// byName is a connector for drivers that have none.
type byName struct {
	driver driver.Driver
	name   string
}

// Connect implements driver.Connector.
func (b byName) Connect(context.Context) (driver.Conn, error) { return b.driver.Open(b.name) }

// Driver implements driver.Connector.
func (b byName) Driver() driver.Driver { return b.driver }

// conn is a connection of the user's driver.
type conn struct {
	driver.Conn

	wire *wire
	link link
}

// Raw is how a store finds the connection of the driver.
func (c *conn) Raw() driver.Conn { return c.Conn }

// IsValid implements driver.Validator.
func (c *conn) IsValid() bool {
	if v, ok := c.Conn.(driver.Validator); ok && !v.IsValid() {
		return false
	}
	return !c.link.dead
}

// ResetSession implements driver.SessionResetter.
func (c *conn) ResetSession(ctx context.Context) error {
	if r, ok := c.Conn.(driver.SessionResetter); ok {
		return r.ResetSession(ctx)
	}
	return nil
}

// CheckNamedValue implements driver.NamedValueChecker.
func (c *conn) CheckNamedValue(v *driver.NamedValue) error {
	if n, ok := c.Conn.(driver.NamedValueChecker); ok {
		return n.CheckNamedValue(v)
	}
	return driver.ErrSkip
}

// trip sends one request with fn. undo takes back what fn has opened.
func (c *conn) trip(statement string, fn func() error, undo func()) error {
	if c.link.dead {
		c.wire.undoes(statement)
		return errCut
	}
	r, fate := c.wire.send(&c.link, statement, here())
	switch fate {
	case loseRequest:
		return errCut
	case refuse:
		return joining.ErrTestRefusal
	case pass, loseAnswer:
	}
	err := fn()
	switch {
	case errors.Is(err, driver.ErrSkip):
		c.link.dead = false
		c.wire.forget(r)
		return err
	case fate == loseAnswer:
		if err == nil && undo != nil {
			undo()
		}
		return errCut
	}
	c.wire.answered(r, err)
	return err
}

// BeginTx implements driver.ConnBeginTx.
func (c *conn) BeginTx(ctx context.Context, opts driver.TxOptions) (driver.Tx, error) {
	var t driver.Tx
	err := c.trip(begin, func() (err error) {
		if b, ok := c.Conn.(driver.ConnBeginTx); ok {
			t, err = b.BeginTx(ctx, opts)
		} else {
			t, err = c.Begin()
		}
		return err
	}, func() { _ = t.Rollback() })
	return tx{t, c}, err
}

// tx is a transaction.
type tx struct {
	driver.Tx

	conn *conn
}

// Commit implements driver.Tx.
func (t tx) Commit() error { return t.conn.trip(commit, t.Tx.Commit, nil) }

// Rollback implements driver.Tx. On a connection that was cut, the server does it.
func (t tx) Rollback() error {
	t.conn.wire.note(&t.conn.link, rollback, here())
	t.conn.link.claimed = false
	if err := t.Tx.Rollback(); err != nil || !t.conn.link.dead {
		return err
	}
	return errCut
}

// ExecContext implements driver.ExecerContext.
func (c *conn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (res driver.Result, err error) {
	e, ok := c.Conn.(driver.ExecerContext)
	if !ok {
		return nil, driver.ErrSkip
	}
	err = c.trip(query, func() (err error) { res, err = e.ExecContext(ctx, query, args); return err }, nil)
	return res, err
}

// QueryContext implements driver.QueryerContext.
func (c *conn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (rows driver.Rows, err error) {
	q, ok := c.Conn.(driver.QueryerContext)
	if !ok {
		return nil, driver.ErrSkip
	}
	err = c.trip(query, func() (err error) { rows, err = q.QueryContext(ctx, query, args); return err }, nil)
	return unread(rows, err)
}

// PrepareContext implements driver.ConnPrepareContext. It is no request of its own: if the connection
// is lost here, that is as if the statement were lost.
func (c *conn) PrepareContext(ctx context.Context, query string) (s driver.Stmt, err error) {
	if c.link.dead {
		return nil, errCut
	}
	if p, ok := c.Conn.(driver.ConnPrepareContext); ok {
		s, err = p.PrepareContext(ctx, query)
	} else {
		s, err = c.Prepare(query)
	}
	if err != nil {
		return nil, err
	}
	return &stmt{s, c, query}, nil
}

// stmt is a prepared statement.
type stmt struct {
	driver.Stmt

	conn  *conn
	query string
}

// CheckNamedValue implements driver.NamedValueChecker.
func (s *stmt) CheckNamedValue(v *driver.NamedValue) error {
	if n, ok := s.Stmt.(driver.NamedValueChecker); ok {
		return n.CheckNamedValue(v)
	}
	return s.conn.CheckNamedValue(v)
}

// ExecContext implements driver.StmtExecContext.
func (s *stmt) ExecContext(ctx context.Context, args []driver.NamedValue) (res driver.Result, err error) {
	err = s.conn.trip(s.query, func() (err error) {
		if e, ok := s.Stmt.(driver.StmtExecContext); ok {
			res, err = e.ExecContext(ctx, args)
		} else {
			res, err = s.Exec(plain(args))
		}
		return err
	}, nil)
	return res, err
}

// QueryContext implements driver.StmtQueryContext.
func (s *stmt) QueryContext(ctx context.Context, args []driver.NamedValue) (rows driver.Rows, err error) {
	err = s.conn.trip(s.query, func() (err error) {
		if q, ok := s.Stmt.(driver.StmtQueryContext); ok {
			rows, err = q.QueryContext(ctx, args)
		} else {
			rows, err = s.Query(plain(args))
		}
		return err
	}, nil)
	return unread(rows, err)
}

// unread reports a lost answer as drivers can do it: by the first Next. So rows.Err matters.
func unread(rows driver.Rows, err error) (driver.Rows, error) {
	if rows != nil && errors.Is(err, errCut) {
		return lostRows{rows}, nil
	}
	return rows, err
}

// lostRows are rows whose connection was cut.
type lostRows struct{ driver.Rows }

// Next implements driver.Rows.
func (lostRows) Next([]driver.Value) error { return errCut }

func plain(args []driver.NamedValue) []driver.Value {
	values := make([]driver.Value, len(args))
	for i, arg := range args {
		values[i] = arg.Value
	}
	return values
}
