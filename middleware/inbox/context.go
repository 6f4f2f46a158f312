package inbox

import (
	"context"
	"database/sql"
	"errors"

	"github.com/sekali-mq/sekali/internal/ctxkey"
	"github.com/sekali-mq/sekali/internal/txscope"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

type (
	runKey       struct{}
	attemptKey   struct{}
	unclaimedKey struct{}
)

// Value makes a run the context of its handler: it ends with the transaction, and
// has the values of the context that Do was given.
func (r *run) Value(key any) any {
	switch key.(type) {
	case driver.HandleKey:
		r.uses.Add(1)
		r.scope.Bind(r.handle)
		return r.handle
	case txscope.Key:
		return r.scope
	case ctxkey.Claim:
		if r.claim.Consumer == "" { // InTx
			return nil
		}
		return r.claim
	case runKey, ctxkey.Running:
		return r
	case unclaimedKey, ctxkey.OnPool, ctxkey.LaterKey:
		return nil // a nested run does not inherit these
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
	handle := ctx.Value(driver.HandleKey{})
	if tx, ok := handle.(DBTX); ok {
		return tx, nil
	}
	return nil, driver.ConfigErrorf("inbox.Tx", "%w", noTx(handle))
}

// Stmt returns a statement for the transaction that holds the claim. stmt was prepared before, on the *sql.DB of the
// inbox. This saves the server the work to parse and plan it for each message. pgx does that by itself.
func Stmt(ctx context.Context, stmt *sql.Stmt) (driver.Stmt, error) {
	handle := ctx.Value(driver.HandleKey{})
	if h, ok := handle.(driver.SQLHandle); ok {
		return h.Stmt(ctx, stmt)
	}
	return nil, driver.ConfigErrorf("inbox.Stmt", "%w", noTx(handle))
}

// SQLTx returns the *sql.Tx of the claim, for libraries that need one. Do not call its
// Commit: the message then becomes a dead letter, because what the handler writes
// afterwards is missing. After its Rollback, the run has failed.
func SQLTx(ctx context.Context) (*sql.Tx, error) {
	handle := ctx.Value(driver.HandleKey{})
	if h, ok := handle.(driver.SQLHandle); ok {
		tx, err := h.SQLTx()
		if err == nil {
			txscope.From(ctx).Bind(tx)
		}
		return tx, err
	}
	return nil, driver.ConfigErrorf("inbox.SQLTx", "%w", noTx(handle))
}

func noTx(handle any) error {
	if handle == nil {
		return errNoTx
	}
	return errors.New("this store has its own handle: use the Tx function of its package (pgxinbox.Tx)")
}

// Current returns the claim of this context, with its key in stored form. It is the
// same for every copy of the message, so derive the ids of other effects from it. In a
// batch, the context of each message has its claim.
func Current(ctx context.Context) (Claim, bool) {
	c, ok := ctx.Value(ctxkey.Claim{}).(Claim)
	return c, ok
}

// WithAttempt is for code that calls Do again after a failure: n is the number of
// this attempt, counted from 1 over all deliveries of the message.
func WithAttempt(ctx context.Context, n int) context.Context {
	return context.WithValue(ctx, attemptKey{}, n)
}

// Attempt returns the number of this attempt, counted from 1 over all deliveries of
// the message.
func Attempt(ctx context.Context) int {
	if n, ok := ctx.Value(attemptKey{}).(int); ok {
		return n
	}
	return 1
}
