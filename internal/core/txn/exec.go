package txn

import (
	"context"
	"database/sql"
	"errors"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Pipeliner is an Executor that can send a statement in one round trip with COMMIT.
type Pipeliner interface {
	// WithCommit keeps a write for the commit. If it fails then, nothing is committed.
	WithCommit(ctx context.Context, w Pending) error
	// Queue keeps a copy of a write until the next statement or the commit, unless that could change its effect.
	Queue(ctx context.Context, w Pending) (queued bool, err error)
}

// Pending is a write whose result is not needed.
type Pending struct {
	SQL  string
	Args []any
	// Explain wraps the error of a write that fails after its caller has returned.
	Explain func(err error) error
}

// SQL returns the Executor of a transaction of database/sql.
func SQL(tx driver.DBTX) sqldb.Executor { return foreign{tx} }

// execer is the least that the handle of another SQL store has.
type execer interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// ErrNoSQL is the error of a statement in a store without SQL.
var ErrNoSQL = errors.New("an inbox such as Redis has no SQL transaction: use PostgreSQL, MySQL, MariaDB or SQLite")

// foreign is a handle that is not ours.
type foreign struct{ handle any }

func (f foreign) Exec(ctx context.Context, query string, args ...any) (sql.Result, error) {
	if h, ok := f.handle.(execer); ok {
		return h.ExecContext(ctx, query, args...)
	}
	return nil, ErrNoSQL
}

func (f foreign) QueryRow(ctx context.Context, query string, args ...any) sqldb.Row {
	if h, ok := f.handle.(driver.DBTX); ok {
		return h.QueryRowContext(ctx, query, args...)
	}
	return noRow{}
}

type noRow struct{}

func (noRow) Scan(...any) error { return ErrNoSQL }

// HasSQL reports whether Exec and QueryRow work.
func (tx *Tx) HasSQL() bool {
	_, ok := tx.Handle.(driver.DBTX)
	return ok || tx.Joined != nil
}

func (tx *Tx) executor() sqldb.Executor {
	if tx.Joined != nil {
		return tx.Joined.Executor()
	}
	return foreign{tx.Handle}
}

// Exec implements Executor.
func (tx *Tx) Exec(ctx context.Context, query string, args ...any) (sql.Result, error) {
	return tx.executor().Exec(ctx, query, args...)
}

// QueryRow implements Executor.
func (tx *Tx) QueryRow(ctx context.Context, query string, args ...any) sqldb.Row {
	return tx.executor().QueryRow(ctx, query, args...)
}

// Closing calls fn, after which the handler sends nothing more. tx may be nil.
func (tx *Tx) Closing(fn func() error) error {
	if tx != nil {
		tx.closing.Store(true)
		defer tx.closing.Store(false)
	}
	return fn()
}

// WithCommit is Exec, but a store that can sends the write with COMMIT, or before the handler's next statement.
// InTx sends it at once: a write that is stuck beside COMMIT has an unknown outcome, which only a retry resolves.
func (tx *Tx) WithCommit(ctx context.Context, w Pending) error {
	e := tx.executor()
	if p, ok := e.(Pipeliner); ok && tx.closing.Load() {
		return p.WithCommit(ctx, w)
	} else if ok && tx.Repeatable {
		if queued, err := p.Queue(ctx, w); queued || err != nil {
			return err
		}
	}

	_, err := e.Exec(ctx, w.SQL, w.Args...)
	return err
}
