package sqldb

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"time"
)

// TimedTx is a transaction on a Conn. It has a timeout.
type TimedTx struct {
	*sql.Tx

	// Conn has the transaction.
	Conn *Conn
	// Restore is a statement that End sends after the transaction. Defaults to none.
	Restore string

	ctx        context.Context
	cancel     context.CancelFunc
	commitSent bool // by CommitChange
}

// Begin begins a transaction, and skips connections that have died in the pool. The caller must call End.
// timeout counts from the time when it has a connection. It does not apply to SQLite.
func (d *Dialect) Begin(ctx context.Context, db *sql.DB, o sql.TxOptions, timeout time.Duration) (*TimedTx, error) {
	const tries = 3
	for try := 1; ; try++ {
		conn, err := d.Connect(ctx, db)
		if err != nil {
			return nil, err
		}

		t := conn.withTimeout(ctx, timeout)
		// BEGIN waits in the queue of a busy pooler, so later tries get more time.
		if err = conn.Within(ReplyTimeout<<min(try-1, 1), func() error { return t.begin(o) }); err == nil {
			return t, nil
		}

		useless := conn.limited() || errors.Is(err, driver.ErrBadConn)
		if useless && t.Tx == nil {
			conn.Discard()
		}
		if t.End(&err); !useless || try == tries || ctx.Err() != nil {
			return nil, err
		}
		if try > 1 {
			d.dropIdle(db)
		}
	}
}

// withTimeout returns a TimedTx that has not begun yet. The caller must call End.
func (c *Conn) withTimeout(ctx context.Context, timeout time.Duration) *TimedTx {
	t := &TimedTx{Conn: c, ctx: ctx, cancel: func() {}}
	if c.limited() {
		t.ctx, t.cancel = context.WithTimeoutCause(ctx, timeout, ErrUnresponsive)
		c.watch(t.ctx)
	}

	return t
}

// Context is for the statements of the transaction. It ends with the timeout.
func (t *TimedTx) Context() context.Context { return t.ctx }

func (t *TimedTx) begin(o sql.TxOptions) (err error) {
	if t.Tx, err = t.Conn.BeginTx(t.ctx, &o); !HasCode(err, mysqlInTransaction) {
		return explainOldDriver(err)
	}

	// Without autocommit, any query on the pool leaves a transaction open. Commit it, as START TRANSACTION would.
	if _, err = t.Conn.ExecContext(t.ctx, "COMMIT"); err == nil {
		t.Tx, err = t.Conn.BeginTx(t.ctx, &o)
	}
	return err
}

// Commit commits. PostgreSQL reports success for a COMMIT that was cancelled while it waited for a standby, although a
// failover can undo it. That is an error here.
func (t *TimedTx) Commit() error {
	err := t.Tx.Commit()
	if errors.Is(err, sql.ErrTxDone) && t.ctx.Err() != nil {
		return t.ctx.Err() // database/sql has rolled back because of it
	}
	if err != nil || !t.Conn.limited() {
		return err
	}
	return t.ctx.Err()
}

// End rolls back what is open, and releases the connection. If the transaction failed because its time was over, End
// puts that cause into *err.
func (t *TimedTx) End(err *error) {
	defer t.cancel()
	if t.Tx != nil {
		_ = t.Rollback()
	}
	if t.Restore != "" {
		if _, failed := t.Conn.ExecContext(t.ctx, t.Restore); failed != nil {
			t.Conn.Discard()
		}
	}

	cause := context.Cause(t.ctx)
	if *err != nil && cause != nil && (errors.Is(cause, ErrUnresponsive) || t.Conn.severed.Load()) {
		*err = cause
	}
	t.Conn.Release(*err)
	if t.commitSent {
		*err = t.Conn.dialect.unconfirmed(*err)
	}
}
