package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

// Autocommit runs a statement that commits by itself, so a process that freezes holds no locks. It has neither
// arguments nor rows: only then do lib/pq and all modes of pgx send it in one request, which a pooler cannot split.
// DB.Schema must stand before the names of tables. It returns how many rows the statement changed.
func (db *DB) Autocommit(ctx context.Context, text string) (rows int64, err error) {
	var sent bool
	err = db.alone(ctx, db.timeout, func(ctx context.Context, conn *Conn) error {
		sent = true
		res, err := conn.ExecContext(ctx, db.atReadCommitted(text))
		if err != nil {
			return err
		}

		rows, _ = res.RowsAffected()
		if db.MySQL() { // without autocommit, any statement begins a transaction
			_, err = conn.ExecContext(ctx, "COMMIT")
		}
		return err
	})
	if sent {
		err = db.unconfirmed(err)
	}
	return rows, err
}

// atReadCommitted gives a statement without a transaction the level of Write and Read. At a higher default level, PostgreSQL
// would fail a write that has waited for another one, and a read could make a handler's transaction fail. The server runs one
// text as one transaction, and both drivers return the row count of its last statement.
//
// The writes of MySQL and SQLite see the newest rows at every level.
func (db *DB) atReadCommitted(statement string) string {
	if db.Dialect != Postgres {
		return statement
	}
	return "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; " + statement
}

// Confirms reports whether the database says that a condition is true. It takes one round trip where Poll takes three
// or four, so a poller asks it whether there is nothing to do. The condition is written as for Poll, without arguments.
//
// After an error the result is false. Pollers ask through an IdleCheck, which reports a server that does not answer.
func (db *DB) Confirms(ctx context.Context, condition string) bool {
	holds, _ := db.confirms(ctx, condition, waitsForLocks)
	return holds
}

func (db *DB) confirms(ctx context.Context, condition string, locks lockPolicy) (bool, error) {
	var rows int64
	condition = db.words.Replace(condition)
	err := db.alone(ctx, ReplyTimeout, func(ctx context.Context, conn *Conn) error {
		if db.Dialect == Postgres { // only Exec is one request in all modes of pgx
			res, err := conn.ExecContext(ctx, db.atReadCommitted(locks.selectWord(db.Dialect)+"1 WHERE "+condition))
			if err == nil {
				rows, err = res.RowsAffected()
			}
			return err
		}

		autocommit := "1"
		if db.MySQL() {
			autocommit = "@@autocommit"
		}
		var ended bool
		err := conn.QueryRowContext(ctx, locks.selectWord(db.Dialect)+"("+condition+") IS TRUE, "+autocommit).Scan(&rows, &ended)
		if err == nil && !ended { // the answer may be from an old snapshot
			rows = 0
			_, err = conn.ExecContext(ctx, "COMMIT")
		}
		return err
	})
	return err == nil && rows == 1, err
}

// alone runs fn on a connection without a transaction.
func (db *DB) alone(ctx context.Context, timeout time.Duration, fn func(context.Context, *Conn) error) error {
	conn, err := db.Connect(ctx, db.pool)
	if err != nil {
		return err
	}

	if conn.limited() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, timeout, ErrUnresponsive)
		defer cancel()
	}
	err = conn.Within(timeout, func() error { return fn(ctx, conn) })
	if err != nil && errors.Is(context.Cause(ctx), ErrUnresponsive) {
		err = ErrUnresponsive
	}
	if err != nil && db.MySQL() { // the transaction may be open
		conn.Discard()
	}
	conn.Release(err)
	return err
}

func (db *DB) begin(ctx context.Context, readOnly bool) (*TimedTx, error) {
	return db.Begin(ctx, db.pool, sql.TxOptions{Isolation: sql.LevelReadCommitted, ReadOnly: readOnly}, db.timeout)
}

// start sends the first statements of a transaction: its settings, and the limit for a client that falls silent. A read
// locks no row, so it gets that limit only where it costs no round trip.
func (db *DB) start(t *TimedTx, writes bool) error {
	idle := min(db.timeout, ServiceTimeout)
	first := []string{db.settings}

	switch {
	case db.Dialect == Postgres && writes: // one request can have several statements
		first = []string{db.settings + "; " + PostgresWrite(idle)}
	case db.Dialect == Postgres:
		first = []string{db.settings + "; " + db.LimitSilence(idle, db.waitTimeout).Set}
	case writes:
		limit := db.LimitSilence(idle, db.waitTimeout)
		first = append(first, limit.Set, db.lock)
		t.Restore = limit.Restore
	}

	for _, statement := range first {
		if statement == "" {
			continue
		}
		if _, err := t.ExecContext(t.ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

// ask reads one row in a transaction of its own.
func (d *Dialect) ask(ctx context.Context, pool *sql.DB, text string, into ...any) (err error) {
	tx, err := d.BeginCheck(ctx, pool)
	if err != nil {
		return err
	}
	defer tx.End(&err)

	return ExplainPooler(tx.QueryRowContext(tx.ctx, text).Scan(into...))
}
