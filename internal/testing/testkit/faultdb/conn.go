package faultdb

import (
	"context"
	"database/sql/driver"
	"fmt"
	"strings"
)

type connector struct {
	pool   *Pool
	driver driver.Driver
	dsn    string
}

// Driver implements driver.Connector.
func (c connector) Driver() driver.Driver { return c.driver }

// Connect implements driver.Connector.
func (c connector) Connect(context.Context) (driver.Conn, error) {
	raw, err := c.driver.Open(c.dsn)
	if err != nil {
		return nil, err
	}

	inner, ok := raw.(contextConn)
	if !ok {
		_ = raw.Close()
		return nil, fmt.Errorf("inject faults: %T takes no contexts", raw)
	}
	return &conn{contextConn: inner, pool: c.pool}, nil
}

type contextConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ExecerContext
	driver.QueryerContext
	driver.SessionResetter
}

type conn struct {
	contextConn

	pool       *Pool
	statements []string // since the last BEGIN
}

// Raw returns the driver's connection, as the wrappers for tracing do.
func (c *conn) Raw() driver.Conn { return c.contextConn }

func (c *conn) before(ctx context.Context, text string) error {
	c.statements = append(c.statements, text)
	if fault := c.pool.faults.Load().Statement; fault != nil {
		return fault(ctx, text)
	}
	return nil
}

// ExecContext implements driver.ExecerContext.
func (c *conn) ExecContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Result, error) {
	if err := c.before(ctx, text); err != nil {
		return nil, err
	}
	return c.contextConn.ExecContext(ctx, text, args)
}

// QueryContext implements driver.QueryerContext.
func (c *conn) QueryContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Rows, error) {
	if err := c.before(ctx, text); err != nil {
		return nil, err
	}
	rows, err := c.contextConn.QueryContext(ctx, text, args)
	if onRow := c.pool.faults.Load().Row; onRow != nil && err == nil {
		return watchedRows{rows, onRow}, nil
	}
	return rows, err
}

type watchedRows struct {
	driver.Rows

	onRow func()
}

// Next implements driver.Rows.
func (r watchedRows) Next(into []driver.Value) error {
	err := r.Rows.Next(into)
	if err == nil {
		r.onRow()
	}
	return err
}

// BeginTx implements driver.ConnBeginTx.
func (c *conn) BeginTx(ctx context.Context, o driver.TxOptions) (driver.Tx, error) {
	c.statements = nil
	inner, err := c.contextConn.BeginTx(ctx, o)
	if err != nil {
		return nil, err
	}
	return tx{inner, c}, nil
}

type tx struct {
	driver.Tx

	conn *conn
}

// Commit implements driver.Tx.
func (t tx) Commit() error {
	if fault := t.conn.pool.faults.Load().Commit; fault != nil {
		return fault(strings.Join(t.conn.statements, "\n"), t.Tx)
	}
	return t.Tx.Commit()
}
