package inbox

import (
	"context"
	"database/sql"
	"errors"

	"github.com/sekali-mq/sekali/internal/core/txn"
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

// Stmt returns a statement for the transaction that holds the claim. stmt was prepared before, on the *sql.DB of the
// inbox. This saves the server the work to parse and plan it for each message. Most statements
// are kept prepared without it, see [Config.NoShortcuts].
func Stmt(ctx context.Context, stmt *sql.Stmt) (driver.Stmt, error) {
	handle := txn.Use(ctx)
	if h, ok := handle.(driver.SQLHandle); ok {
		return h.Stmt(ctx, stmt)
	}
	return nil, driver.ConfigErrorf("inbox.Stmt", "%w", noTx(handle))
}

// SQLTx returns the *sql.Tx of the claim, for libraries that need one. Do not call its
// Commit: the message then becomes a dead letter, because what the handler writes
// afterwards is missing. After its Rollback, the run has failed.
//
// If earlier runs of the consumer have sent their statements without it, the first call can return an error. That run
// is repeated, at no cost of an attempt.
func SQLTx(ctx context.Context) (*sql.Tx, error) {
	handle := txn.Use(ctx)
	if h, ok := handle.(driver.SQLHandle); ok {
		tx, err := h.SQLTx()
		if err == nil {
			txn.From(ctx).Bind(tx)
			noteUnseen(ctx)
		}
		return tx, err
	}
	return nil, driver.ConfigErrorf("inbox.SQLTx", "%w", noTx(handle))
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
