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
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.Joiner = (*Store)(nil)

// DB implements driver.Joiner.
func (s *Store) DB(c driver.DBConfig, _ time.Duration, log *slog.Logger) *sql.DB {
	pool := s.newJoinPool(c, log)
	s.joining.CompareAndSwap(nil, pool)
	return pool.limit.joining
}

func (s *Store) newJoinPool(c driver.DBConfig, log *slog.Logger) *joinPool {
	pool := &joinPool{
		Pool: join.Pool{
			DBConfig: c, Database: s.db, Words: &s.d.Words, Refusals: s.rules.Refusals, Logger: log,
		},
		db: s.db,
	}
	db := sql.OpenDB(pool)
	pool.limit = &joinLimit{joining: db, log: log}
	db.SetMaxIdleConns(math.MaxInt) // an idle joinConn holds no connection
	return pool
}

// joinPool is the connector behind Inbox.DB.
type joinPool struct {
	join.Pool

	db    *sql.DB
	limit *joinLimit
}

// Connect implements driversql.Connector.
func (p *joinPool) Connect(context.Context) (driversql.Conn, error) {
	return useInboxRaw{&joinConn{pool: p}}, nil
}

// Driver implements driversql.Connector. Some libraries choose their dialect by it.
func (p *joinPool) Driver() driversql.Driver { return p.db.Driver() }

// find returns the transaction of this database in a scope, or nil.
func (p *joinPool) find(s txn.Scope) *joined {
	if found := p.Find(s); found != nil {
		j, _ := found.Conn().(*joined)
		return j
	}
	return nil
}

// versionQuery is what GORM and bun send without a context when they start.
var versionQuery = regexp.MustCompile(`(?i)^select (sqlite_)?version\(\);?$`)

// joinConn routes statements. It borrows a connection only for those that join no transaction.
type joinConn struct {
	pool     *joinPool
	borrowed *sql.Conn
	leave    func()     // frees the place of borrowed in the pool's limit
	plain    *plainTx   // the open transaction, if it is on borrowed
	inner    *innerTx   // the open transaction, if it is a savepoint
	checked  *checkedTx // the open transaction, if it is from inbox.SQLTx

	// These last until package sql gets the connection back. So they matter for a *sql.Conn.
	run      *joined      // the one that it has joined
	sender   *join.Sender // in run
	hasState bool         // borrowed has session locks or settings
}

// IsValid implements driversql.Validator. Package sql calls it after each use.
func (c *joinConn) IsValid() bool { return c.Close() == nil }

// Close implements driversql.Conn.
func (c *joinConn) Close() error {
	c.leaveRun()
	c.hasState = false
	if c.borrowed == nil {
		return nil
	}
	conn := c.borrowed
	c.borrowed = nil
	defer c.leave()
	return conn.Close()
}

// senderIn makes c a member of a run.
func (c *joinConn) senderIn(j *joined) *join.Sender {
	if c.run != j {
		c.leaveRun()
		c.run, c.sender = j, &join.Sender{Pool: &c.pool.Pool}
	}
	return c.sender
}

func (c *joinConn) leaveRun() {
	if j := c.run; j != nil && c.sender.Owns() {
		_ = j.Locked(func() error { j.join.Leave(c.sender); return nil })
	}
	c.run, c.sender = nil, nil
}

// CheckNamedValue leaves the conversion of arguments to the database's driver.
func (c *joinConn) CheckNamedValue(*driversql.NamedValue) error { return nil }

// Ping implements driversql.Pinger.
func (c *joinConn) Ping(ctx context.Context) error {
	if c.pool.find(txn.ScopeOf(ctx)) != nil {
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
		if c.leave, err = c.pool.limit.enter(ctx); err != nil {
			return err
		}
		if c.borrowed, err = c.pool.db.Conn(ctx); err != nil {
			c.leave()
			return err
		}
		if err = use(); left <= 0 || !errors.Is(err, driversql.ErrBadConn) {
			return err
		}
		_ = c.Close()
	}
}

var (
	errBegunOutside = fmt.Errorf("this transaction was begun apart from the claim: %w", txn.ErrNoTransaction)
	errStateOutside = errors.New("this *sql.Conn has a session lock or a setting from outside of the handler's " +
		"transaction, which is on another connection: pass the handler's context to that statement, too")
)

// route returns the run that the next statement joins, or nil. A *sql.Conn stays in its run, because its user expects
// one session: a lock that it took there is often released with another context.
func (c *joinConn) route(ctx context.Context) (*joined, error) {
	if c.inner != nil {
		return c.inner.joined, nil
	}

	scope := txn.ScopeOf(ctx)
	j := c.pool.find(scope)
	switch {
	case c.plain != nil && (j == nil || c.plain.onPool):
		return nil, nil
	case c.plain != nil:
		c.plain.refused = true
		return nil, j.Locked(func() error { return j.join.Refuse(errBegunOutside) })
	case j != nil && c.hasState:
		return nil, j.Locked(func() error { return j.join.Refuse(errStateOutside) })
	case j != nil:
		c.pool.limit.adopt(ctx)
		c.senderIn(j)
	case c.run != nil && c.borrowed == nil && !scope.OnPool && c.run.join.Tx().Open():
		j = c.run
	}
	return j, nil
}

// send runs a statement where it belongs.
func (c *joinConn) send(ctx context.Context, r *request) error {
	if c.checked != nil {
		return c.checked.send(ctx, r)
	}

	switch j, err := c.route(ctx); {
	case err != nil:
		return err
	case j != nil:
		return j.send(ctx, c, r)
	case c.plain != nil:
		c.plain.outside.Note(r.query)
		return r.sendTo(ctx, c.plain.tx)
	}

	if !versionQuery.MatchString(r.query) {
		if err := c.pool.AdmitOutside(ctx, r.query); err != nil {
			return err
		}
	}
	c.pool.Outside(ctx).Note(r.query)
	err := c.borrow(ctx, func() error { return r.sendTo(ctx, c.borrowed) })
	c.hasState = c.hasState || c.pool.Words.HoldsState(r.query)
	return err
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
	if c.checked != nil {
		return c.checked, nil
	}

	options := sql.TxOptions{Isolation: sql.IsolationLevel(o.Isolation), ReadOnly: o.ReadOnly}
	j, err := c.route(ctx)
	if err != nil {
		return nil, err
	}
	if j != nil {
		c.inner, err = j.begin(ctx, c, options)
		return c.inner, err
	}

	if err := c.pool.AdmitOutside(ctx, ""); err != nil {
		return nil, err
	}
	err = c.borrow(ctx, func() error {
		tx, err := c.borrowed.BeginTx(ctx, &options)
		if err == nil {
			c.plain = &plainTx{conn: c, tx: tx, onPool: txn.ScopeOf(ctx).OnPool, outside: c.pool.Outside(ctx)}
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

	outside join.Outside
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
