package calls

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/backoff"
	"github.com/sekali-mq/sekali/internal/ctxkey"
	"github.com/sekali-mq/sekali/internal/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// holdLimit limits how long a delivery waits for the rate limit or for a last search. The broker has a timeout.
const holdLimit = 5 * time.Minute

var errLeft = errors.New("the handler did not return")

// run is one delivery's turn at a call.
type run struct {
	*caller

	box     *inbox.Inbox
	claim   inbox.Claim
	handler func(ctx context.Context) error
	row     row
	report  *ctxkey.Call
}

func (r *run) failure(class driver.Class, err error) *inbox.Error {
	return &inbox.Error{Op: "call", Claim: r.claim, Class: class, ClaimedAt: r.row.at, Err: err}
}

// withCause adds the error of an earlier run to that of a run without a request. So it reaches the dead letter, and the
// ledger need not store a text that can have personal data.
func (r *run) withCause(err error) error {
	const mark = "; earlier error: "
	cause := r.report.LastError
	if _, after, ok := strings.Cut(cause, mark); ok {
		cause = after
	}

	if cause == "" || strings.Contains(cause, errWaits.Error()) {
		return err
	}
	return fmt.Errorf("%w%s%s", err, mark, cause)
}

// begin takes the call. It waits for the rate limit before that, and only if the provider will be asked.
func (r *run) begin(ctx context.Context) (next step, err error) {
	next, r.row, err = r.next(ctx, r.box, r.claim, r.limiter == nil)
	if err != nil || next != throttled {
		return next, err
	}

	limited, cancel := context.WithTimeout(ctx, holdLimit)
	defer cancel()
	began := time.Now()
	if r.limiter.Wait(limited) != nil {
		return throttled, context.Cause(ctx)
	}
	r.report.Throttled += time.Since(began)

	next, r.row, err = r.next(ctx, r.box, r.claim, true)
	return next, err
}

// request runs the handler, and writes what is known afterwards.
func (r *run) request(ctx context.Context) (inbox.Outcome, error) {
	var published answer
	res := r.attempt(ctx, &published)
	parts := published.end()

	switch {
	case res.err == nil:
		r.report.Answered, r.row.journal.Partial = true, true
		return r.write(ctx, r.box, r.claim, r.row, parts...)
	case errors.Is(res.err, inbox.Skip):
		return r.write(ctx, r.box, r.claim, r.row)
	case errors.Is(res.err, errUnknownKey):
		if errors.Is(res.err, errChanged) {
			r.config.Logger.WarnContext(ctx, "a call is not repeated, because its request has changed: "+changedAdvice,
				"consumer", r.claim.Consumer, "key", r.claim.Key)
		}
		return r.do(ctx, r.box, r.claim, r.handler) // Find, or else uncertain
	case inbox.ClassOf(res.err) == driver.Permanent:
		if r.report.Conclude != nil { // a loop of the user's own does not conclude
			r.repeat(ctx, r.claim, func(ctx context.Context) error { return r.giveUp(ctx, r.row, false) })
		}
		return inbox.Failed, r.failure(driver.Permanent, res.err)
	}

	r.report.Costly = !res.notMade && !r.findable(r.row) && (r.config.Remembers == 0 || r.row.journal.Unkeyed)
	if res.heldUp && !r.report.Costly { // if the database is down, the next run pauses the consumer
		return inbox.Later, r.failure(driver.Transient, res.err)
	}

	r.report.Failed, r.report.LastError = true, res.err.Error()
	return inbox.Failed, r.failure(driver.Plain, res.err)
}

// attempt runs the handler, and records a failure, also a panic.
func (r *run) attempt(ctx context.Context, published *answer) (res result) {
	limited, cancel := r.callContext(ctx, r.claim, r.row.began)
	a := &attempt{caller: r.caller, consumer: r.claim.Consumer, ctx: limited, row: r.row, earlier: r.row.journal.Sent}
	a.watch()

	res.err = errLeft
	defer func() {
		a.unwatch()
		cancel()
		res = a.end(res.err)
		r.row = res.row
		if res.err != nil && !errors.Is(res.err, inbox.Skip) {
			r.recordFailure(ctx, res.notMade || errors.Is(res.err, errUnknownKey) && !a.connected.Load() && !r.row.first)
		}
	}()
	return result{err: r.handler(txn.WithLater(a.handlerContext(limited), published.add))}
}

func (r *run) recordFailure(ctx context.Context, notMade bool) {
	if notMade && r.row.first {
		r.report.Conclude = nil
	} else {
		r.repeat(ctx, r.claim, func(ctx context.Context) error {
			if err := r.save(ctx, r.ledger.busy, r.row); !errors.Is(err, errSuperseded) {
				return err
			}
			return nil
		})
	}

	if notMade {
		r.repeat(ctx, r.claim, func(ctx context.Context) error { return r.notMade(ctx, r.row, !r.row.first) })
	}
}

// find calls Config.Find. A panic is an error, so that the call can still be concluded.
func (r *run) find(ctx context.Context, began time.Time) (found *message.Message, err error) {
	limited, cancel := r.callContext(ctx, r.claim, began)
	defer cancel()
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v", v)
		}
	}()

	found, err = r.config.Find(scope{key: r.row.key, harmless: true}.in(limited), r.row.providerKey())
	if j := r.row.journal; found != nil && max(len(j.Sent), len(j.Steps)) > 1 && !j.Read && !r.sawPartFound.Swap(true) {
		r.config.Logger.WarnContext(ctx, "Find ended a call of several requests, and was given the key of only one: "+
			"send calls.Key as the reference of all, and return an error if one is missing", "consumer", r.claim.Consumer)
	}
	return found, err
}

// search asks the provider what became of the call, and makes it again if nothing did.
func (r *run) search(ctx context.Context) (inbox.Outcome, error) {
	found, err := r.find(ctx, r.row.began)
	switch {
	case err != nil:
		r.report.Failed = true
		return inbox.Failed, r.failure(driver.Plain, fmt.Errorf("find out whether the call took effect: %w", err))
	case found != nil:
		return r.write(ctx, r.box, r.claim, r.row, r.publish(found))
	case !r.findable(r.row):
		r.report.Conclude = nil
		r.repeat(ctx, r.claim, func(ctx context.Context) error { return r.giveUp(ctx, r.row, true) })
		return inbox.Conflict, r.failure(driver.Permanent, r.withCause(uncertain(r.row)))
	}

	r.repeat(ctx, r.claim, func(ctx context.Context) error { return r.notMade(ctx, r.row, false) })
	return r.do(ctx, r.box, r.claim, r.handler)
}

// conclude ends a call whose message gets no more attempts: as answered, not made, or uncertain.
func (r *run) conclude(ctx context.Context, reason error) error {
	if r.config.Find != nil {
		wait := time.Until(r.row.quiet) + r.config.FindAfter
		settled := wait <= holdLimit && backoff.Sleep(ctx, max(0, wait)) == nil

		switch found, err := r.find(ctx, time.Now()); {
		case err != nil:
		case found != nil:
			if _, err := r.write(ctx, r.box, r.claim, r.row, r.publish(found)); err == nil {
				return nil
			}
		case settled && r.findable(r.row):
			r.repeat(ctx, r.claim, func(ctx context.Context) error { return r.notMade(ctx, r.row, false) })
			return fmt.Errorf("the call was not made: %w", reason)
		}
	}

	r.repeat(ctx, r.claim, func(ctx context.Context) error { return r.giveUp(ctx, r.row, false) })
	return fmt.Errorf("%w; %w", uncertain(r.row), reason)
}

// uncertain is the error of a call that needs an operator.
func uncertain(r row) error {
	const advice = "%w: ask the other service for %s, then run: sekali calls resolve %d"
	j, what := r.journal, r.providerKey()
	if others := j.otherKeys(what); others != "" {
		what += " and " + others
	}
	if j.Unkeyed || j.Unrecorded || !j.Read && len(j.keys()) == 0 {
		what += " (it may not have got this key: also search by the content of the message)"
	}

	err := fmt.Errorf(advice, ErrUncertain, what, r.id)
	if j.Changed {
		return fmt.Errorf("%w (its request has changed: %s, then redrive)", err, changedAdvice)
	}
	return err
}
