package sqlstore

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Shortcut is a transaction that is begun and ended by text. It is still a *sql.Tx, so package sql closes its rows and
// statements, and rolls it back when its context ends. But its pool is private, and has one connection: a shortcutConn,
// which passes each statement to the connection that the session has borrowed.
//
// After its commit, a shortcut can be handed on to another session, see spares.
type Shortcut struct {
	shortcuts *Shortcuts
	borrowed  *sqldb.Conn
	pool      *sql.DB
	conn      *sql.Conn
	raw       DriverConn
	kept      *kept // nil if the connection keeps nothing
	level     sql.IsolationLevel
	drop      atomic.Bool // the server's session must end, also behind a pooler

	// life ends if the context of a session ends during its transaction. Whatever interrupts a statement watches it.
	life context.Context //nolint:containedctx // it outlasts the sessions
	kill context.CancelFunc

	// Package sql makes one call at a time. The session reads these after close.
	watch  driversql.Rows    // nil unless the driver is lib/pq, see Row
	values []driversql.Value // the memory for the row of a claim
	broken bool

	inherited bool              // it was handed on at least once
	rules     *sqldb.ReuseRules // nil until then
	primed    bool              // it has sent Shortcuts.Prime since its last commit
	idleSince time.Time

	// The rest belongs to one transaction.
	session *session
	unbind  func() bool // detaches life from the session's context
	plain   bool        // see Plain; only then may statements use kept
	reused  []*keptStmt
	handsOn bool // see HandsOn
}

// newShortcut sends nothing.
func (s *session) newShortcut(level sql.IsolationLevel) (*Shortcut, error) {
	raw, ok := s.conn.Driver.(DriverConn)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	sc := &Shortcut{shortcuts: s.store.d.Shortcuts, borrowed: s.conn, raw: raw, level: level}
	if sc.shortcuts.Keep > 0 {
		sc.kept = keptOf(s.conn)
	}

	sc.pool = sql.OpenDB(&shortcutConn{sc, raw})
	conn, err := sc.pool.Conn(s.ctx)
	if err != nil {
		_ = sc.pool.Close()
		return nil, err
	}
	sc.conn = conn
	sc.life, sc.kill = context.WithCancel(context.Background()) // #nosec G118 -- kill runs through context.AfterFunc
	return sc, nil
}

// openShortcut gives the session a transaction on a spare, or on a new shortcut if sc is nil. It sends nothing.
func (s *session) openShortcut(sc *Shortcut, level sql.IsolationLevel) (err error) {
	if sc == nil {
		if sc, err = s.newShortcut(level); err != nil {
			return err
		}
	}

	s.shortcut = sc
	sc.session = s
	sc.unbind = context.AfterFunc(s.ctx, sc.kill)
	s.tx, err = sc.conn.BeginTx(s.ctx, nil)
	return err
}

// close waits for a rollback that package sql has begun, and reports whether the connection can be used again.
func (sc *Shortcut) close() (usable bool) {
	_ = sc.conn.Close()
	_ = sc.pool.Close()
	sc.unwatch()
	return !sc.broken && !sc.drop.Load()
}

// Plain reports whether no statement so far can have changed the session or ended the transaction.
func (sc *Shortcut) Plain() bool { return sc.plain }

// Unlock returns the statement that releases the session locks of the transaction after its end, or "".
func (sc *Shortcut) Unlock() string { return sc.session.unlockText() }

// Tx returns the transaction and its context.
func (sc *Shortcut) Tx() (context.Context, *sql.Tx) { return sc.session.ctx, sc.session.tx }

// Begin calls send, which sends BEGIN and waits for no lock longer than ShortcutWait.
func (sc *Shortcut) Begin(send func() error) error {
	return sc.session.conn.Within(sqldb.ReplyTimeout, send)
}

// outdate has the run repeated, because a kept statement may have behaved unlike a new one.
func (sc *Shortcut) outdate(cause error) error {
	if sc.shortcuts.Crowded(cause) {
		sc.drop.Store(true)
	}
	sc.shortcuts.suspend()
	return sc.session.repeat(fmt.Errorf("a prepared statement is out of date or missing: %v", cause)) //nolint:errorlint // no repository may act on it
}

// repeat keeps a run on a shortcut from committing, and has it repeated in a transaction of the driver.
func (s *session) repeat(reason error) error {
	err := &driver.Error{Op: "handle", Class: driver.Transient, Err: fmt.Errorf("the run is repeated, because %w", reason)}
	return s.handle.Join().Tx().Repeat(err)
}

// guards returns the checks of all statements that were prepared before this transaction.
func (sc *Shortcut) guards() string {
	checks := make([]string, 0, MostKept) // on the stack
	for _, s := range sc.reused {
		checks = append(checks, s.guard.Check)
	}
	return strings.Join(checks, "")
}

// shortcutConn is the connector of a shortcut's pool, its connection, and the transaction on that.
type shortcutConn struct {
	sc  *Shortcut
	raw DriverConn // where sqldb looks for the connection inside a wrapper
}

func (c *shortcutConn) Connect(context.Context) (driversql.Conn, error) { return c, nil }
func (c *shortcutConn) Driver() driversql.Driver                        { return c.sc.session.store.db.Driver() }
func (c *shortcutConn) Begin() (driversql.Tx, error)                    { return c, nil }
func (c *shortcutConn) Close() error                                    { return nil }
func (c *shortcutConn) Prepare(query string) (driversql.Stmt, error)    { return c.raw.Prepare(query) }
func (c *shortcutConn) CheckNamedValue(v *driversql.NamedValue) error {
	return c.raw.CheckNamedValue(v)
}

func (c *shortcutConn) PrepareContext(ctx context.Context, query string) (driversql.Stmt, error) {
	c.sc.reuseOf(query)
	stmt, err := c.raw.PrepareContext(ctx, query)
	if !c.sc.shortcuts.ProvesApart {
		return stmt, err
	}
	return c.sc.session.replies.watchStmt(stmt, err)
}

func (c *shortcutConn) ExecContext(ctx context.Context, query string, args []driversql.NamedValue) (driversql.Result, error) {
	result, err := send(ctx, c.sc, query, args, c.raw.ExecContext, c.sc.execKept)
	return result, c.sc.session.replies.note(err)
}

func (c *shortcutConn) QueryContext(ctx context.Context, query string, args []driversql.NamedValue) (driversql.Rows, error) {
	rows, err := send(ctx, c.sc, query, args, c.raw.QueryContext, c.sc.queryKept)
	if !c.sc.shortcuts.ProvesApart {
		return rows, err
	}
	return c.sc.session.replies.watchRows(rows, err)
}

// Commit implements driversql.Tx. The transaction holds the locks of its tables, so the guards see what its statements saw.
func (c *shortcutConn) Commit() error {
	sc, s := c.sc, c.sc.session
	sc.handsOn = sc.prepareHandOn()

	ctx := s.ctx
	if sc.watch != nil && ctx.Err() == nil { // the watch interrupts COMMIT, too
		ctx = context.Background()
	}
	guards := sc.guards()
	err := sc.shortcuts.Commit(ctx, sc, c.raw, guards, s.proved)
	switch {
	case err == nil:
		s.unlocked = sc.shortcuts.CommitUnlocks
		return nil
	case !errors.Is(err, driver.ErrEnded) && !s.store.d.Uncommitted(err):
		sc.broken = true
		return fmt.Errorf("%w", err) // the bare error of a context would say that COMMIT was not sent
	case guards != "" && (sc.shortcuts.Stale(err) || sqldb.IsDenied(err)): // after the rollback, a guard has other settings
		_ = sc.outdate(err)
	}
	sc.handsOn = false
	sc.rollback()
	return err
}

// Rollback implements driversql.Tx.
func (c *shortcutConn) Rollback() error {
	c.sc.rollback()
	return nil
}

// rollback runs the guards, too: the handler may have failed or skipped because of a statement that was out of date.
func (sc *Shortcut) rollback() {
	s := sc.session
	guards := sc.guards()
	if s.ctx.Err() != nil {
		guards = ""
	}

	_, err := sc.raw.ExecContext(context.WithoutCancel(s.ctx), sc.shortcuts.Rollback(guards), nil) // the socket is watched
	s.rollbackErr = err
	if sc.broken = err != nil; guards != "" && sqldb.SQLState(err) != "" {
		sc.broken = !sc.shortcuts.Stale(err) // else the error is that of a guard
		_ = sc.outdate(err)
	}
}
