package sqlstore

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"regexp"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/ctxkey"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/goroutine"
)

var _ driver.Joiner = (*Store)(nil)

// DB implements driver.Joiner.
func (s *Store) DB(c driver.DBConfig, wait time.Duration, log *slog.Logger) *sql.DB {
	db := sql.OpenDB(&joinPool{DBConfig: c, db: s.db, wait: wait, log: log})
	db.SetMaxIdleConns(math.MaxInt) // an idle joinConn holds no connection
	return db
}

// joinPool is the connector behind Inbox.DB.
type joinPool struct {
	driver.DBConfig

	db     *sql.DB
	wait   time.Duration
	log    *slog.Logger
	warned sync.Once
}

// Connect implements driversql.Connector.
func (p *joinPool) Connect(context.Context) (driversql.Conn, error) { return &joinConn{pool: p}, nil }

// Driver implements driversql.Connector. Some libraries choose their dialect by it.
func (p *joinPool) Driver() driversql.Driver { return p.db.Driver() }

// find returns the transaction of this database in ctx, or nil.
func (p *joinPool) find(ctx context.Context) *joined {
	if ctxkey.IsOnPool(ctx) {
		return nil
	}
	for each := range ctxkey.HandlesOf(ctx) {
		if h, ok := each.(*handle); ok && h.session.store.db == p.db {
			return &h.joined
		}
	}
	return nil
}

// versionQuery is what GORM and bun send without a context when they start.
var versionQuery = regexp.MustCompile(`(?i)^select (sqlite_)?version\(\);?$`)

// admit decides on a statement that joins no transaction.
func (p *joinPool) admit(ctx context.Context, query string) error {
	if !p.Strict || ctxkey.IsOnPool(ctx) || versionQuery.MatchString(query) {
		return nil
	}

	goroutine.NoteRefusal()
	p.warned.Do(func() { // the caller may ignore the error, and be in no run that fails
		p.log.WarnContext(ctx, "a strict pool refused a statement", "err", driver.ErrNoTransaction)
	})
	return driver.ErrNoTransaction
}

// joinConn routes statements. It borrows a connection only for those that join no transaction.
type joinConn struct {
	pool     *joinPool
	borrowed *sql.Conn
	plain    *plainTx // the open transaction, if it is on borrowed
	inner    *innerTx // the open transaction, if it is a savepoint
}

// IsValid implements driversql.Validator. Package sql calls it after each use.
func (c *joinConn) IsValid() bool { return c.Close() == nil }

// Close implements driversql.Conn.
func (c *joinConn) Close() error {
	if c.borrowed == nil {
		return nil
	}
	conn := c.borrowed
	c.borrowed = nil
	return conn.Close()
}

// CheckNamedValue leaves the conversion of arguments to the database's driver.
func (c *joinConn) CheckNamedValue(*driversql.NamedValue) error { return nil }

// Ping implements driversql.Pinger.
func (c *joinConn) Ping(ctx context.Context) error {
	if c.pool.find(ctx) != nil {
		_, err := c.ExecContext(ctx, "SELECT 1", nil)
		return err
	}
	return c.borrow(ctx, func() error { return c.borrowed.PingContext(ctx) })
}

// borrow calls use with c.borrowed set. It skips idle connections that have died.
func (c *joinConn) borrow(ctx context.Context, use func() error) (err error) {
	if c.borrowed != nil {
		return use()
	}

	for left := c.pool.db.Stats().Idle; ; left-- {
		if c.borrowed, err = c.pool.db.Conn(ctx); err != nil {
			return err
		}
		if err = use(); left <= 0 || !errors.Is(err, driversql.ErrBadConn) {
			return err
		}
		_ = c.Close()
	}
}

var errBegunOutside = fmt.Errorf("this transaction was begun apart from the claim: %w", driver.ErrNoTransaction)

// send runs a statement where it belongs.
func (c *joinConn) send(ctx context.Context, r *request) error {
	if c.inner != nil {
		return c.inner.joined.send(ctx, c, r)
	}

	j := c.pool.find(ctx)
	switch {
	case c.plain != nil && j != nil && !c.plain.onPool:
		c.plain.refused = true
		j.mu.Lock()
		defer j.mu.Unlock()
		return j.fail(errBegunOutside)
	case c.plain != nil:
		return r.sendTo(ctx, c.plain.tx)
	case j != nil:
		return j.send(ctx, c, r)
	}

	if err := c.pool.admit(ctx, r.query); err != nil {
		return err
	}
	return c.borrow(ctx, func() error { return r.sendTo(ctx, c.borrowed) })
}

// ExecContext implements driversql.ExecerContext.
func (c *joinConn) ExecContext(ctx context.Context, query string, args []driversql.NamedValue) (driversql.Result, error) {
	return (&joinStmt{conn: c, query: query}).ExecContext(ctx, args)
}

// QueryContext implements driversql.QueryerContext.
func (c *joinConn) QueryContext(ctx context.Context, query string, args []driversql.NamedValue) (driversql.Rows, error) {
	return (&joinStmt{conn: c, query: query}).QueryContext(ctx, args)
}

// Begin implements driversql.Conn.
func (c *joinConn) Begin() (driversql.Tx, error) {
	return c.BeginTx(context.Background(), driversql.TxOptions{})
}

// BeginTx implements driversql.ConnBeginTx.
func (c *joinConn) BeginTx(ctx context.Context, o driversql.TxOptions) (_ driversql.Tx, err error) {
	options := sql.TxOptions{Isolation: sql.IsolationLevel(o.Isolation), ReadOnly: o.ReadOnly}
	if j := c.pool.find(ctx); j != nil {
		c.inner, err = j.begin(ctx, c, options)
		return c.inner, err
	}

	if err := c.pool.admit(ctx, "BEGIN"); err != nil {
		return nil, err
	}
	err = c.borrow(ctx, func() error {
		tx, err := c.borrowed.BeginTx(ctx, &options)
		if err == nil {
			c.plain = &plainTx{conn: c, tx: tx, onPool: ctxkey.IsOnPool(ctx)}
		}
		return err
	})
	return c.plain, err
}

// plainTx is an ordinary transaction on a borrowed connection.
type plainTx struct {
	conn    *joinConn
	tx      *sql.Tx
	onPool  bool // begun with inbox.OnPool
	refused bool // it got a statement of a handler
}

// Commit implements driversql.Tx.
func (t *plainTx) Commit() error {
	if t.refused {
		return errors.Join(errBegunOutside, t.Rollback())
	}
	t.conn.plain = nil
	return t.tx.Commit()
}

// Rollback implements driversql.Tx.
func (t *plainTx) Rollback() error {
	t.conn.plain = nil
	return t.tx.Rollback()
}
