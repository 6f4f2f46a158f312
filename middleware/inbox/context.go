package inbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func runOf(ctx context.Context) (r *run) {
	if tx := txn.From(ctx); tx != nil {
		r, _ = tx.Owner.(*run)
	}
	return r
}

// Value makes a run the context of its handler: it ends with the transaction, and
// has the values of the context that Do was given.
func (r *run) Value(key any) any {
	switch key.(type) {
	case txn.Key:
		return &r.scope
	case driver.HandleKey:
		return r.tx.Handle
	case txn.ClaimKey:
		if r.claim.Consumer == "" { // InTx
			return nil
		}
		return r.claim
	}
	if v := r.Context.Value(key); v != nil {
		return v // package context finds out here how to cancel
	}
	return r.caller.Value(key)
}

// Tx returns the transaction that holds the claim of this context. All writes
// through it are committed together with the claim. It stops working when the
// handler returns.
//
// Without a claim in ctx it returns an error. It never falls back to the pool.
func Tx(ctx context.Context) (DBTX, error) {
	handle := txn.Use(ctx)
	if tx, ok := handle.(DBTX); ok {
		return tx, nil
	}
	return nil, driver.ConfigErrorf("inbox.Tx", "%w", noTx(handle))
}

// Stmt returns a statement for the transaction that holds the claim. stmt was prepared before, on the plain pool or on
// the pool that [SQLTx] accepts. One of the plain pool saves the server the work to parse and plan it for each message.
// Most statements are kept prepared without that, see [Config.NoShortcuts].
func Stmt(ctx context.Context, stmt *sql.Stmt) (driver.Stmt, error) {
	handle := txn.Use(ctx)
	if h, ok := handle.(driver.SQLHandle); ok {
		return h.Stmt(ctx, stmt)
	}
	return nil, driver.ConfigErrorf("inbox.Stmt", "%w", noTx(handle))
}

// SQLTx is [Tx] as a *sql.Tx, for libraries that need one, such as sqlc's WithTx. Its statements are checked like those
// of Tx, so they lose no update. Do not call its Commit: the message then becomes a dead letter, because what the handler
// writes afterwards is missing. After its Rollback, the run has failed.
//
// Its method Stmt accepts the statements that were prepared on App.DB, or on the first pool that [Inbox.DB] has returned.
// Those of the plain pool work only with [Stmt] and [UncheckedTx].
func SQLTx(ctx context.Context) (*sql.Tx, error) {
	return sqlTx(ctx, "inbox.SQLTx", driver.SQLHandle.SQLTx)
}

// UncheckedTx returns the plain pool's own *sql.Tx, for code that passes statements of that pool to Tx.Stmt. Prefer
// [SQLTx]. Sekali does not see what is sent here, so a handler that reads a row and saves it must lock that row, and must
// return each error. Commit and Rollback are forbidden as with SQLTx.
//
// If earlier runs of the consumer have sent their statements without it, the first call can return an error. That run
// is repeated, at no cost of an attempt.
func UncheckedTx(ctx context.Context) (*sql.Tx, error) {
	tx, err := sqlTx(ctx, "inbox.UncheckedTx", driver.SQLHandle.UncheckedTx)
	if err == nil {
		txn.From(ctx).Unseen.Store(true)
	}
	return tx, err
}

// sqlTx takes a *sql.Tx from the handle of ctx, and lets the outbox find the run from it.
func sqlTx(ctx context.Context, op string, take func(driver.SQLHandle) (*sql.Tx, error)) (*sql.Tx, error) {
	handle := txn.Use(ctx)
	h, ok := handle.(driver.SQLHandle)
	if !ok {
		return nil, driver.ConfigErrorf(op, "%w", noTx(handle))
	}

	tx, err := take(h)
	if err != nil {
		return nil, err
	}
	txn.From(ctx).Bind(tx)
	return tx, nil
}

// explainForeignStmt adds advice to the error of Tx.Stmt for a statement of another pool.
func explainForeignStmt(err error) error {
	if !sqldb.IsForeignStmt(err) {
		return err
	}
	return fmt.Errorf("%w: for inbox.SQLTx, prepare it on App.DB or Inbox.DB; "+
		"a statement of the plain pool needs inbox.Stmt or inbox.UncheckedTx", err)
}

func noTx(handle any) error {
	if handle == nil {
		return txn.ErrMissing
	}
	return errors.New("this store has its own handle: use the Tx function of its package (pgxinbox.Tx)")
}

// NoWrites declares that the handler of ctx writes nothing, or only publishes to the outbox. It turns off the
// warning about a handler that does not use its transaction.
func NoWrites(ctx context.Context) {
	if tx := txn.From(ctx); tx != nil {
		tx.MarkUsed()
	}
}

// Current returns the claim of this context, with its key in stored form. It is the
// same for every copy of the message, so derive the ids of other effects from it. In a
// batch, the context of each message has its claim.
func Current(ctx context.Context) (Claim, bool) {
	c, ok := ctx.Value(txn.ClaimKey{}).(Claim)
	return c, ok
}

// WithAttempt is for code that calls Do again after a failure: n is the number of
// this attempt, counted from 1 over all deliveries of the message.
func WithAttempt(ctx context.Context, n int) context.Context {
	return txn.WithAttempt(ctx, txn.Attempt{Number: n})
}

// Attempt returns the number of this attempt, counted from 1 over all deliveries of
// the message.
func Attempt(ctx context.Context) int { return txn.AttemptOf(ctx).Number }
