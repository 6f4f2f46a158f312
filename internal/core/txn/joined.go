package txn

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Joined is a transaction's session in one of our SQL stores, which the user's repositories share. Package join
// implements it. The methods take the session's lock themselves.
type Joined interface {
	// Executor sends statements that do not wait for other goroutines, see Tx.Reserve.
	Executor() sqldb.Executor
	// Level returns the isolation level at which the transaction runs.
	Level() sql.IsolationLevel
	// Failure returns the error that keeps the transaction from accepting statements, or nil.
	Failure() error
	// Reserve does the work of Tx.Reserve.
	Reserve(ctx context.Context) (release func())
	// AdmitSavepoint calls enter once no other goroutine is in the way. It fails if the transaction runs below level.
	AdmitSavepoint(ctx context.Context, level sql.IsolationLevel, enter func() error) error
}

// Level returns the isolation level at which the transaction runs. It is sql.LevelDefault in a store that is not ours.
func (tx *Tx) Level() sql.IsolationLevel {
	if tx.Joined == nil {
		return sql.LevelDefault
	}
	return tx.Joined.Level()
}

// Failure returns the error that keeps the transaction from accepting statements, or nil.
func (tx *Tx) Failure() error {
	if tx.Joined == nil {
		return nil
	}
	return tx.Joined.Failure()
}

// Reserve waits for the transactions and savepoints of other goroutines, and lets no new one begin until release. So no
// rollback undoes the statements in between. A transaction that lasts too long may be waiting for the caller, and then
// fails the run only if it rolls back.
func (tx *Tx) Reserve(ctx context.Context) (release func()) {
	if tx.Joined == nil {
		return func() {}
	}
	return tx.Joined.Reserve(ctx)
}
