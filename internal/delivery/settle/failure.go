package settle

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A failure handler gives a message that has failed for good an effect after all, such as cancelling its order. It runs in
// place of the handler, under the same claim, so the message has either effect at most once.
//
// Nothing records that a message has reached this point. After a crash or an outage, the message runs its last attempt again.
//
// The circuit breaker counts such a message as the dead letter that it would have been. Otherwise a bad deploy would cancel
// all orders of a queue.

// Failing is a Message that may have a failure handler.
type Failing interface {
	// FailureHandler returns what runs inside the claim after the handler's last error, or nil.
	FailureHandler(cause error) Handler
}

// failureRun is what a run knows about its failure handler.
type failureRun struct {
	mayRun bool  // the handler was called, and the failure handler has not been
	cause  error // the error that the failure handler has dealt with, or nil
}

// failureHandler returns nil if the message must become a dead letter for this reason.
func (d *Delivery) failureHandler(reason error) Handler {
	failing, ok := d.message.(Failing)
	if !ok || !d.failure.mayRun {
		return nil
	}

	_, isEcho := errors.AsType[txn.EchoError](reason)
	needsOperator := isEcho || errors.Is(reason, inbox.ErrConflict) || errors.Is(reason, inbox.ErrSplit) || d.isUnfit(reason)
	hadOneAttempt := d.facts.Trial && inbox.ClassOf(reason) != driver.Permanent && !errors.Is(reason, txn.ErrNotYet)
	if needsOperator || hadOneAttempt {
		return nil
	}

	if e, isOfRun := errors.AsType[*inbox.Error](reason); isOfRun {
		return failing.FailureHandler(e.Err)
	}

	return failing.FailureHandler(reason)
}

// insteadOfLetter lets the failure handler decide about a message that would become a dead letter.
func (d *Delivery) insteadOfLetter(letter decision) decision {
	handle := d.failureHandler(letter.reason)
	if handle == nil {
		return letter
	}

	try := func(ctx context.Context, _ bool) Try {
		result := d.handleFailure(ctx, letter.reason, handle)
		result.MayBlameHandler = false // the middleware has had its say
		return result
	}
	var result Try
	if wrapped, ok := d.withOutside(); ok {
		result = wrapped.Around(d.runContext(), try)
	} else {
		result = try(d.runContext(), true)
	}

	switch {
	case result.Err == nil && !d.failure.mayRun:
		next := d.acknowledge(result.Outcome)
		next.bypassesBreaker = letter.bypassesBreaker
		return next
	case result.Outcome == inbox.Later:
		return d.awaitFailureHandler(letter, result.Err)
	case inbox.ClassOf(result.Err) == driver.Cancelled:
		return decision{action: requeue, reason: result.Err}
	case concernsConsumer(result.Err) || d.interrupted(result.Err):
		d.breaker.pause(result.Err)
		return decision{action: pause, reason: result.Err}
	case result.Err != nil:
		letter.reason = result.Err
	}

	return letter
}

// awaitFailureHandler stores a message whose failure handler has met only deadlocks, or another copy's claim.
func (d *Delivery) awaitFailureHandler(letter decision, err error) decision {
	next := decision{action: delay, wait: d.config.Policy.step(1), reason: err, bypassesBreaker: true}
	if letter.pending.Waits() { // it goes on letting its lane pass
		next.pending = letter.pending
		next.pending.Due = time.Now().Add(next.wait)
	}

	return next
}

// hasWaitedForFailureHandler limits these waits. Each follows another attempt, which resets the count of waits.
func (d *Delivery) hasWaitedForFailureHandler() bool {
	const limit = 24 * time.Hour

	since := cmp.Or(d.facts.FirstFailure, d.facts.Pending.Since, time.Now())

	return time.Since(since) > d.config.Policy.RetryWindow()+limit
}

// concernsConsumer reports an error of the failure handler's run after which no message could run.
func concernsConsumer(err error) bool {
	_, isOutage := errors.AsType[outageError](err)
	return isOutage
}

// outageError marks an error that has kept the failure handler from running.
type outageError struct{ error }

func (e outageError) Unwrap() error { return e.error }

// handleFailure runs the failure handler. If the result blames the handler, its error is the reason of the dead letter.
func (d *Delivery) handleFailure(ctx context.Context, reason error, handle Handler) Try {
	d.failure.mayRun = false
	blame := func(err error) Try { return Try{Outcome: inbox.Failed, Err: err, MayBlameHandler: true} }

	call := d.call
	d.call = nil // it is concluded only once
	if call != nil {
		reason = call.Conclude(reason)
		if reason == nil {
			return Try{Outcome: inbox.Processed}
		}
		if call.Result().Uncertain {
			return blame(reason)
		}
	}

	kind := d.claim.Type
	d.claim.Type = givenUpType(kind, reason)
	defer func() { d.claim.Type = kind }()

	out, err := d.repeatFailureHandler(ctx, func(ctx context.Context) (inbox.Outcome, error) {
		switch {
		case call != nil:
			return committedOr(call.Instead(handle))
		case d.position != nil:
			return d.tryInTurn(ctx, handle)
		}
		return d.once(ctx, &d.claim, d.message, handle)
	})

	class := inbox.ClassOf(err)
	switch {
	case err == nil:
		d.failure.cause = reason
		d.log().Warn("message was given up, and its failure handler has run", "attempts", d.facts.Attempts, "err", reason)
		return Try{Outcome: out}
	case class == driver.Transient && !d.hasWaitedForFailureHandler():
		return Try{Outcome: inbox.Later, Err: err}
	case class == driver.Cancelled:
		return Try{Outcome: inbox.Failed, Err: err}
	case (class == driver.Down || class == driver.Config) && !hadClaim(err):
		return Try{Outcome: inbox.Failed, Err: outageError{err}}
	}

	return blame(fmt.Errorf("%w; then its failure handler failed: %s", reason, err.Error()))
}

// givenUpLabel follows the type in the claim of a failure handler, so that "sekali explain" does not show a plain success.
const givenUpLabel = "given up: "

// givenUpType returns that type, with the beginning of the reason. It is short enough to be stored as it is.
func givenUpType(kind string, reason error) string {
	cause := errortext.Failure(secret.Mask(reason.Error())).Headline()
	label := strings.TrimPrefix(kind+", "+givenUpLabel+cause, ", ")
	label = strings.ToValidUTF8(label[:min(len(label), driver.MaxKeyBytes)], "")
	if !wire.PlainText(label) || len(label) < len(kind)+len(givenUpLabel) {
		return givenUpLabel + "see the log"
	}

	return label
}

// committedOr returns the outcome of txn.Call.Instead.
func committedOr(committed bool, err error) (inbox.Outcome, error) {
	switch {
	case err != nil:
		return inbox.Failed, err
	case committed:
		return inbox.Processed, nil
	}

	return inbox.Unclaimed, nil
}

// repeatFailureHandler repeats the runs that the database has spoilt, for as long as a message may be retried in place. After a
// lost connection, the next claim shows whether the run has committed, or whether the database is unavailable.
func (d *Delivery) repeatFailureHandler(
	ctx context.Context, run func(context.Context) (inbox.Outcome, error),
) (inbox.Outcome, error) {
	waits := backoff.New(retryFirst, retryLimit)
	began := time.Now()
	for tries := 1; ; tries++ {
		out, err := d.recovering(ctx, run)

		class := inbox.ClassOf(err)
		spoilt := class == driver.Transient || class == driver.Unknown || class == driver.Down && hadClaim(err)
		if !spoilt || tries > 1 && time.Since(began) > d.config.Policy.InPlace {
			return out, err
		}
		if stopped := backoff.Sleep(d.ctx, waits.Next()); stopped != nil {
			return inbox.Failed, &inbox.Error{Op: "handle", Claim: d.claim, Class: driver.Cancelled, Err: stopped}
		}
	}
}

// decideAfterFailureHandler is decide for a run whose middleware has let the failure handler deal with the message.
func (d *Delivery) decideAfterFailureHandler(out inbox.Outcome) decision {
	cause := d.failure.cause
	d.count(inbox.Failed, cause, decision{action: deadLetter, attempt: true})
	if d.countsForBreaker(cause) {
		d.breaker.countDeadLetter(cause, false)
	}

	return d.acknowledge(out)
}
