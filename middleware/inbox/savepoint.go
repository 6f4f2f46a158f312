package inbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/ctxkey"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// savepointKey is the context key for the number of a run's enclosing Savepoint.
type savepointKey struct{ run *run }

var errSavepointsOverlap = errors.New("another Savepoint is open, and its rollback would undo this one: " +
	"call them one after another, or nest them with the context of fn")

// Savepoint calls fn and returns its error. After an error, the writes and outbox messages of fn are rolled back, and
// the handler can go on: it can reply with a refusal, which is committed with the claim.
//
// A deadlock, a lost connection, a configuration error and RetryAfter are no refusals. They fail the whole run,
// whatever the handler returns.
//
// It needs a SQL store. No other goroutine may use the transaction meanwhile.
func Savepoint(ctx context.Context, fn func(ctx context.Context) error) error {
	r, ok := ctx.Value(runKey{}).(*run)
	if !ok || ctx.Value(driver.HandleKey{}) == nil {
		return driver.ConfigErrorf("inbox.Savepoint", "%w", errNoTx)
	}
	r.DiscountUse()

	outer, _ := ctx.Value(savepointKey{r}).(int64)
	number := r.savepoints.Add(1)
	if !r.innermost.CompareAndSwap(outer, number) {
		return r.abort(errSavepointsOverlap)
	}
	defer r.innermost.Store(outer)

	name := fmt.Sprintf("SAVEPOINT sekali_part_%d", number)
	if err := r.control(name); err != nil {
		return r.abort(err)
	}

	refusal := fn(context.WithValue(ctx, savepointKey{r}, number))
	if refusal != nil {
		if r.isTemporary(refusal) {
			return r.abort(refusal)
		}
		if err := r.control("ROLLBACK TO " + name); err != nil {
			return r.abort(err)
		}
	}

	if err := r.control("RELEASE " + name); err != nil {
		return r.abort(err)
	}
	return refusal
}

func (r *run) isTemporary(err error) bool {
	_, later := RetryDelay(err)
	class := r.inbox.Class(err)
	return later || class != driver.Plain && class != driver.Permanent
}

func (r *run) control(statement string) error {
	switch h := r.handle.(type) {
	case DBTX:
		_, err := h.ExecContext(r, statement)
		return err
	case ctxkey.Controller:
		return h.Control(r, statement)
	}
	return driver.ConfigErrorf("inbox.Savepoint", "this store has no savepoints: refuse before the first write")
}

// abort makes the run fail even if the handler drops err.
func (r *run) abort(err error) error {
	r.aborted.CompareAndSwap(nil, &err)
	return err
}

// Abort implements ctxkey.Run.
func (r *run) Abort(err error) { _ = r.abort(err) }

// acknowledges reports whether a handler's result would acknowledge the message.
func acknowledges(err error) bool { return err == nil || succeeded(err) || errors.Is(err, Skip) }

// overrules reports whether an abort counts instead of the handler's result. A handler that does not pass the cause
// on may have mistaken it, for example a deadlock for a missing row.
func (r *run) overrules(err error) bool {
	cause := r.aborted.Load()
	return cause != nil && (acknowledges(err) || !errors.Is(err, *cause))
}

// unlessAborted returns the error of abort in place of a result that it overrules.
func (r *run) unlessAborted(err error) error {
	switch {
	case !r.overrules(err):
		return err
	case acknowledges(err):
		return *r.aborted.Load()
	}
	return fmt.Errorf("%w (then the handler returned: %s)", *r.aborted.Load(), err.Error())
}
