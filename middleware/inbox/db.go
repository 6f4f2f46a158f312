package inbox

import (
	"cmp"
	"context"
	"database/sql"
	"errors"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// DBConfig configures [Inbox.DB]. [driver.DBConfig] documents its fields.
type DBConfig = driver.DBConfig

// ErrNoTransaction is the error of a statement that would have run outside of the handler's transaction.
var ErrNoTransaction = txn.ErrNoTransaction

// DB returns a *sql.DB for your repositories. A statement with the context of a handler or of InTx joins that
// transaction, and BeginTx is a savepoint in it: others see nothing before the claim is committed. c must
// choose what happens to all other statements: Strict refuses them, and Lenient sends them to the pool of the inbox.
//
// The run fails if it leaves a transaction open, or if a Rollback would undo writes that are not its own.
//
// The result has no connections of its own, and its Close leaves the pool of the inbox open. Set limits on that pool,
// and pass that pool to Sekali's Open and Migrate functions. SetMaxOpenConns on the result causes a warning, and
// limits only the statements that join no transaction.
//
// If c.Strict refuses a statement in the handler's own goroutine, the run fails even if the error is ignored.
//
// docs/reference/joining-pools.md lists the differences from a plain pool. These further rules apply inside a run:
//
//   - On MySQL and MariaDB, a CALL or EXECUTE in a ReadOnly transaction runs, and fails the run if it has written a row.
//     MySQL also counts the rows of its internal temporary tables.
//   - A repository's Commit also ends the settings and ON COMMIT tables that a DO block made. The name of a setting must be
//     a literal or an argument. After a failed statement, the error of Commit is not the driver's own.
//   - Events belong to the run, like writes. So that a Rollback does not undo one, publish after the repository has
//     returned, or put both into InTx.
//   - A goroutine's read waits a tenth of LockWait for the uncommitted rows of another goroutine. If it then sees these
//     rows, their transaction may only commit. Goroutines also take turns at a temporary table of one name.
//   - Prepare prepares on the server only inside BeginTx, where lib/pq's COPY works.
//
// # Ignored errors
//
// If a statement fails and the handler returns nil, the run fails. But database/sql refuses some calls before any driver
// sees them. If the handler ignores such an error, the claim and the other writes commit without that statement. With
// every database/sql driver, these calls are:
//
//   - a statement with an ended context, on this pool or on one of its *sql.Tx or *sql.Stmt
//   - BeginTx, Conn or PrepareContext with an ended context
//   - a statement on a finished *sql.Tx, or on a closed *sql.Conn or *sql.Stmt
//   - a statement with an invalid name in sql.Named
//
// A write with an ended context does fail the run on [Tx], on a *sql.Conn of this pool, and on pgxinbox.DB. In a transaction
// of pgxinbox.DB, it fails the run unless the handler rolls that transaction back.
//
// On MySQL, MariaDB and SQLite, a handler may go on after an error that can be a business answer: a duplicate key, a
// foreign key, a CHECK, or the refusal of a trigger or procedure. To go on after any other error, roll back a
// transaction around the statement.
func (b *Inbox) DB(c DBConfig) (*sql.DB, error) {
	store, ok := b.store.(driver.Joiner)
	switch {
	case !ok:
		return nil, driver.ConfigErrorf("Inbox.DB", "this store does not use database/sql: open the inbox with "+
			"pginbox, mysqlinbox or sqliteinbox (for native pgx, use pgxinbox.DB)")
	case c.MaxBuffer < 0:
		return nil, driver.ConfigErrorf("Inbox.DB", "MaxBuffer is %d: must not be negative", c.MaxBuffer)
	}
	if err := join.CheckChoice(c); err != nil {
		return nil, driver.ConfigErrorf("Inbox.DB", "%w", err)
	}

	c.MaxBuffer = cmp.Or(c.MaxBuffer, 16<<20)
	return store.DB(c, b.config.LockWait, b.config.Logger), nil
}

// AllowPool returns a context for code that runs with and without a transaction, such as GET routes and jobs. Its
// statements on [Inbox.DB] join the transaction of a handler, of an idempotent request or of InTx. Without one, they
// use the pool, also with Strict. As HTTP middleware, it can stand inside or outside of the idempotent middleware.
//
// The handler of a call has no transaction, so its writes commit by themselves.
func AllowPool(ctx context.Context) context.Context {
	return txn.WithAllowPool(ctx)
}

// OnPool returns a context whose statements on [Inbox.DB] join no transaction, and are allowed with Strict. Inside of
// a handler, such a write is repeated whenever the handler runs again, and the log warns of that once. For code that
// handlers share with GET routes and jobs, use [AllowPool].
func OnPool(ctx context.Context) context.Context {
	return txn.WithOnPool(ctx)
}

// Raw is conn.Raw for a connection of [Inbox.DB], which hides that of the driver: fn gets the one that a statement with
// ctx would use. In a handler, what fn sends is part of its transaction, as with CopyFrom of pgx. Other connections
// work, too.
func Raw(ctx context.Context, conn *sql.Conn, fn func(driverConn any) error) error {
	return conn.Raw(func(driverConn any) error {
		if joining, ok := driverConn.(join.RawConn); ok {
			return joining.RawContext(ctx, fn)
		}
		return fn(driverConn)
	})
}

// InTx runs fn in a transaction without a claim, for an HTTP handler or a job. DB, Tx and the outbox work with the
// context of fn as they do in a message handler. An error of fn rolls the transaction back, and is returned as it is,
// unless it hides the failure of a queued write or of a Savepoint.
//
// InTx neither deduplicates nor retries. If another transaction has changed what fn read without a lock and then writes,
// that write returns an error of class Transient: call InTx again. As with Do, only Config.Deadline ends the context of
// fn once it runs.
//
// Inside a transaction of this inbox, InTx is a savepoint: an error of fn undoes its writes and messages, and a success
// commits with the outer transaction. Several goroutines take turns. A deadlock, a serialization failure, a lock
// timeout, a lost connection or a panic fails the outer transaction, whatever its handler returns. Inside a run of this
// inbox, InTx refuses a context from [OnPool].
func (b *Inbox) InTx(ctx context.Context, fn func(ctx context.Context) error) error {
	return b.InTxAt(ctx, sql.LevelDefault, fn)
}

// InTxAt is InTx at an isolation level: sql.LevelReadCommitted, LevelRepeatableRead or LevelSerializable. With the last
// two, be ready to call it again after an error of class Transient. SQLite is always serializable.
//
// A savepoint has the level of its outer transaction. That transaction fails if it cannot have the level.
//
// The same holds for a repository's BeginTx that names a level. A lower level than the run has lowers nothing. A higher
// level is refused if it exceeds the store's Isolation, or the pool's default if Isolation is not set. Otherwise, BeginTx
// follows the rules in the package comment, and InTxAt raises the consumer to Isolation, or to SERIALIZABLE if Isolation is
// not set. Inside the InTx of a job, a higher level is always refused.
func (b *Inbox) InTxAt(ctx context.Context, level sql.IsolationLevel, fn func(ctx context.Context) error) error {
	switch level {
	case sql.LevelDefault, sql.LevelReadCommitted, sql.LevelRepeatableRead, sql.LevelSerializable:
	default:
		return driver.ConfigErrorf("InTxAt", "the level is %s: use READ COMMITTED, REPEATABLE READ or SERIALIZABLE", level)
	}
	if outer := b.runIn(txn.From(ctx)); outer != nil {
		return outer.nest(ctx, level, fn)
	}
	if err := b.refuseBesideRequest(ctx); err != nil {
		return err
	}

	a := &attempt{inbox: b, plan: b.noConsumer, caller: ctx, isolation: level}
	var returned error
	_, err := a.transact(claimNothing, func(ctx context.Context) error {
		if a.latest.joined == nil && level != sql.LevelDefault {
			return driver.ConfigErrorf("InTxAt", "this store cannot change its isolation level: use InTx")
		}
		returned = fn(ctx)
		return returned
	})
	if !isSuccess(returned) && !a.latest.overrules(returned) && !errors.Is(err, ErrSplit) {
		return returned
	}
	return err
}

// runIn returns the run of this inbox among a transaction and the transactions around it, or nil.
func (b *Inbox) runIn(innermost *txn.Tx) *run {
	for tx := innermost; tx != nil; tx = tx.Outer {
		if r, ok := tx.Owner.(*run); ok && r.inbox == b {
			return r
		}
	}
	return nil
}
