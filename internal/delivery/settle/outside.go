package settle

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A Watermill application can have middleware outside the claim, such as Retry and PoisonQueue. One run of a delivery then
// passes through that middleware, which may ask for several tries. Each try has a transaction of its own, and the policy decides
// about the result of the whole run.

// Wrapped is a Message that may have middleware outside its claim.
type Wrapped interface {
	// Around passes the message through that middleware, and returns the result of the run. It calls try any number of times,
	// on any goroutine, but one call at a time, and not after it has returned. If the middleware is about to give up the
	// last try's error, a try with givesUp runs the failure handler instead.
	Around(ctx context.Context, try func(ctx context.Context, givesUp bool) Try) Try
}

// Try is the result of one transaction.
type Try struct {
	Outcome inbox.Outcome
	Err     error
	// Claim has no key if the message has none.
	Claim inbox.Claim
	// ClaimedAt is the latest time at which the message was not processed yet, or zero.
	ClaimedAt time.Time
	// MayBlameHandler is false if only the engine can deal with Err, as with an outage, a pause, a conflict or a deadlock.
	// Middleware would repeat such a message in vain, and then give it up.
	MayBlameHandler bool
	// GivenUpAfter is set by Around if the middleware has given the message up, after so many tries. It becomes a dead letter.
	GivenUpAfter int
}

// withOutside returns the message if this run must pass through middleware outside the claim.
func (d *Delivery) withOutside() (Wrapped, bool) {
	wrapped, isWrapped := d.message.(Wrapped)
	mayCrash := d.suspect != nil && d.suspect.how == refuseRun // the middleware may be what ends the process

	return wrapped, isWrapped && d.config.Wrapped && !mayCrash
}

// runThrough makes one run of the tries that the middleware outside the claim asks for. count gets the error of each try.
func (d *Delivery) runThrough(ctx context.Context, wrapped Wrapped, handle Handler, count func(error)) decision {
	try := func(ctx context.Context) (inbox.Outcome, error) {
		if d.position != nil {
			return d.tryInTurn(ctx, handle)
		}
		out, err := d.once(ctx, &d.claim, d.message, handle)
		count(err)

		return out, err
	}

	var last Try
	result := wrapped.Around(ctx, func(ctx context.Context, givesUp bool) Try {
		if !givesUp {
			out, err := d.recovering(ctx, try)
			d.noteFailure(err)
			last = Try{Outcome: out, Err: err, MayBlameHandler: d.mayBlameHandler(out, err)}
		} else if handle := d.failureHandler(last.Err); handle != nil {
			last = d.handleFailure(ctx, last.Err, handle)
		}

		last.Claim = d.claim
		last.ClaimedAt = d.facts.ClaimedAt

		return last
	})
	if d.failure.cause != nil {
		return d.decideAfterFailureHandler(last.Outcome)
	}
	if result.GivenUpAfter > 0 {
		d.givenUp = true
		d.facts.Attempts += result.GivenUpAfter - 1 // the policy counts the last one
	}

	if d.position != nil {
		return d.decideInTurn(result.Outcome, result.Err)
	}

	return d.decideAfterRun(result.Outcome, result.Err)
}

// recovering turns a panic of the handler into its error.
func (d *Delivery) recovering(
	ctx context.Context, try func(context.Context) (inbox.Outcome, error),
) (out inbox.Outcome, err error) {
	defer func() {
		if v := recover(); v != nil {
			out = inbox.Failed
			err = d.panicError(v)
		}
	}()

	return try(ctx)
}

// panicError logs a panic with its stack. Call it in the deferred function that has recovered.
func (d *Delivery) panicError(v any) error {
	d.log().Error("handler panicked", "attempt", d.facts.Attempts+1, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
	return errortext.Panic("handler panicked", v)
}

func (d *Delivery) mayBlameHandler(out inbox.Outcome, err error) bool {
	class := inbox.ClassOf(err)
	if out != inbox.Failed || class != driver.Plain && class != driver.Permanent {
		return false
	}
	if _, asksForDelay := inbox.RetryDelay(err); asksForDelay || d.awaitsCodec(err) || errors.Is(err, inbox.ErrSplit) {
		return false
	}

	subjects := d.misread(err)
	if len(subjects) == 0 {
		return true
	}
	other, findErr := d.findRelease(subjects)

	return findErr == nil && other != releases.Running // which may decode the message
}
