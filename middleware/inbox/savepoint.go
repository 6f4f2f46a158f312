package inbox

import (
	"context"
	"errors"
	"fmt"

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
	r := runOf(ctx)
	if r == nil {
		return driver.ConfigErrorf("inbox.Savepoint", "%w", errNoTx)
	}
	return r.tx.Savepoint(ctx, r.isTemporary, fn)
}

func (r *run) isTemporary(err error) bool {
	_, later := RetryDelay(err)
	class := r.inbox.Class(err)
	return later || class != driver.Plain && class != driver.Permanent
}

// acknowledges reports whether a handler's result would acknowledge the message.
func acknowledges(err error) bool { return err == nil || succeeded(err) || errors.Is(err, Skip) }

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
