package inbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Savepoint calls fn and returns its error. After an error, the writes and outbox messages of fn are rolled back, and
// the handler can go on: it can reply with a refusal, which is committed with the claim.
//
// A deadlock, a lost connection, a configuration error and RetryAfter are no refusals. They fail the whole run,
// whatever the handler returns.
//
// It needs a SQL store. The writes of other goroutines wait until it has returned, unless they have the context of fn.
func Savepoint(ctx context.Context, fn func(ctx context.Context) error) error {
	const op = "inbox.Savepoint"
	r := runOf(ctx)
	if r == nil {
		return join.RefuseWrite(nil, op, driver.ConfigErrorf(op, "%w", txn.ErrMissing))
	}

	err := r.savepoint(ctx, txn.Part{Fatal: func(returned, failure error) error {
		if _, later := RetryDelay(returned); later || r.isTemporary(returned) {
			return returned
		}
		return r.fatalFailure(returned, failure)
	}}, fn)
	if err != nil && !r.tx.Open() {
		return refusalsOf(r.inbox.store).Refuse(r.inbox.config.Logger, op, err)
	}
	return err
}

// nest is InTxAt inside of a run. As the Rollback of a repository, it undoes any error that has not harmed the run.
func (r *run) nest(ctx context.Context, level sql.IsolationLevel, fn func(ctx context.Context) error) error {
	if err := r.checkNested(ctx); err != nil {
		return refusalsOf(r.inbox.store).Refuse(r.inbox.config.Logger, "InTx", err)
	}
	if ctx.Err() != nil {
		return &Error{Op: "InTx", Class: driver.Cancelled, Err: context.Cause(ctx)}
	}

	part := txn.Part{Fatal: r.fatalFailure, Waits: true, Isolation: level}
	return r.savepoint(endsWithRun{r, context.WithoutCancel(ctx)}, part, fn)
}

// checkNested refuses a context that cannot write in the transaction of this run.
func (r *run) checkNested(ctx context.Context) error {
	switch scope := txn.ScopeOf(ctx); {
	case !r.tx.Open():
		return driver.ConfigErrorf("InTx", "the context is from a handler that has returned: wait for this goroutine, "+
			"or give it a context of its own")
	case scope.OnPool:
		return driver.ConfigErrorf("InTx", "the context is already inside a transaction of this inbox, and OnPool "+
			"forbids joining it: use AllowPool, with which InTx is a savepoint")
	case scope.Tx != &r.tx:
		return driver.ConfigErrorf("InTx", "the context is already inside a transaction of this inbox, and in one of "+
			"another inbox within that: pass the context of the outer transaction")
	}
	return nil
}

// endsWithRun is the context of a nested InTx. As in any InTx, the end of the caller's context interrupts no statement.
type endsWithRun struct {
	context.Context

	values context.Context //nolint:containedctx // of the caller
}

// Value implements context.Context.
func (c endsWithRun) Value(key any) any { return c.values.Value(key) }

func (r *run) savepoint(ctx context.Context, p txn.Part, fn func(ctx context.Context) error) error {
	return r.tx.Savepoint(ctx, p, func(ctx context.Context) error {
		if err := fn(ctx); !succeeded(err) { // the run would commit after a rollback of Failures without an error
			return err
		}
		return nil
	})
}

// fatalFailure returns the failure of the transaction if no savepoint may undo it, whatever fn has made of it. After a
// deadlock or a serialization failure, the transaction keeps its older locks and its snapshot. For Skip, see checkSkip.
func (r *run) fatalFailure(returned, failure error) error {
	switch {
	case failure == nil:
		return nil
	case r.isTemporary(failure), errors.Is(returned, Skip) && !r.rejectsData(failure):
		return failure
	}
	return nil
}

func (r *run) isTemporary(err error) bool {
	class := r.inbox.class(err)
	return class != driver.Plain && class != driver.Permanent
}

// acknowledges reports whether a handler's result would acknowledge the message.
func acknowledges(err error) bool { return isSuccess(err) || errors.Is(err, Skip) }

// overrules reports whether an abort counts instead of the handler's result. A handler that does not pass the cause
// on may have mistaken it, for example a deadlock for a missing row.
func (r *run) overrules(err error) bool {
	cause := r.tx.Aborted()
	return cause != nil && (acknowledges(err) || !errors.Is(err, cause))
}

// unlessAborted returns the error of abort in place of a result that it overrules.
func (r *run) unlessAborted(err error) error {
	switch {
	case !r.overrules(err):
		return err
	case acknowledges(err):
		return r.tx.Aborted()
	}
	return fmt.Errorf("%w (then the handler returned: %s)", r.tx.Aborted(), err.Error())
}
