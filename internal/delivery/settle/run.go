package settle

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// run runs the handler once and decides what comes next. probe says that the run tests a paused consumer.
func (d *Delivery) run(probe bool) (next decision) {
	d.probes = probe
	if d.semaphore != nil {
		defer d.acquire()()
		if !d.probes && d.breaker.paused() != nil {
			return decision{action: pause}
		}
	}
	d.call, d.suspect = nil, nil
	d.failure = failureRun{}
	began := time.Now()
	entered := d.runs.enter(d.ctx)
	if entered {
		defer func() { d.unmarkRun(next); d.runs.leave() }()
	}
	defer func() {
		if d.probes {
			d.breaker.endProbe(next.closesBreaker())
		}
	}()
	defer func() {
		if v := recover(); v != nil { // nil for a Goexit, which propagates
			next = d.decide(inbox.Failed, d.panicError(v), false)
		}
		if next.action == deadLetter {
			next = d.insteadOfLetter(next)
		}
	}()

	// A probe that only waits for the database or an operator would stop the other queues again and again.
	if entered && d.suspects(d.in, d.facts) && (!d.probes || !d.breaker.awaitsClaim()) {
		d.markRun()
	}
	if !entered || d.suspect != nil && d.ctx.Err() != nil {
		return decision{action: requeue, reason: context.Cause(d.ctx)}
	}
	d.started = d.started.Add(time.Since(began))

	if next, decided := d.decideIfLacking(); decided {
		return next
	}

	ctx := d.runContext()
	d.shortagesBefore = d.breaker.shortages.failures.Load()
	if wrapped, ok := d.withOutside(); ok {
		return d.runThrough(ctx, wrapped, d.runHandler, func(err error) { d.countCall(err, d.probes) })
	}
	if d.position != nil {
		return d.decideInTurn(d.tryInTurn(ctx, d.runHandler))
	}
	out, err := d.once(ctx, &d.claim, d.message, d.runHandler)
	d.countCall(err, d.probes)
	return d.decideAfterRun(out, err)
}

// runHandler calls the handler inside its claim.
func (d *Delivery) runHandler(ctx context.Context) error {
	d.enter(txn.ScopeOf(ctx))
	if d.probes && d.breaker.probeClaimed() {
		d.probes = false
	}
	if s := d.suspect; s != nil {
		s.handled = true
		if s.how == refuseRun {
			return errCrashes
		}
	}

	d.failure.mayRun = true
	return d.handle(ctx)
}

// enter notes what a dead letter needs to know of a run. A handler that panics returns no error that could say it.
func (d *Delivery) enter(scope txn.Scope) {
	d.call = scope.Call
	switch {
	case d.call != nil:
		d.noteUnprocessed(d.call.ClaimedAt())
	case scope.Tx != nil:
		d.noteUnprocessed(scope.Tx.Owner.ClaimedAt())
	}
}

// noteFailure takes the same proof from the error of a run, which may have failed before its handler.
func (d *Delivery) noteFailure(err error) {
	if e, ok := errors.AsType[*inbox.Error](err); ok {
		d.noteUnprocessed(e.ClaimedAt)
	}
}

// noteUnprocessed records a time at which the message was not processed yet. The latest time proves most, and a later
// attempt that never had the claim does not take the proof away.
func (d *Delivery) noteUnprocessed(at time.Time) {
	if !at.IsZero() {
		d.facts.ClaimedAt = at
	}
}

// acquire takes the semaphore. A failed batch frees hundreds of messages at once. If they waited for a connection
// instead, their transactions would time out, as if the database were unavailable.
func (d *Delivery) acquire() (release func()) {
	began := time.Now()
	select {
	case d.semaphore <- struct{}{}:
		d.started = d.started.Add(time.Since(began))
		return func() { <-d.semaphore }
	case <-d.ctx.Done(): // nothing begins
		return func() {}
	}
}

// decide applies the policy to the result of a run, and updates the counts of the message and of the breaker. final
// says that the handler cannot run again on this goroutine.
func (d *Delivery) decide(out inbox.Outcome, err error, final bool) decision {
	err = d.ExplainConflict(out, err, d.claim.Key, d.message)
	d.noteFailure(err)
	if !final && d.interrupted(err) {
		return decision{action: pause}
	}
	if isPending(err) {
		return d.decidePending(err)
	}
	if err != nil && d.retries == nil {
		d.retries = backoff.New(retryFirst, retryLimit)
	}
	atOnce := d.repeatsAtOnce(err)
	r := runResult{outcome: out, err: err, attempts: d.facts.Attempts + 1, waits: d.facts.Waits, spent: time.Since(d.started), final: final}
	if err != nil && !atOnce {
		r.backoff = d.retries.Next()
	}
	r.noCodec = d.awaitsCodec(err)
	r.trial = d.facts.Trial
	r.givenUp = d.givenUp
	r.unspent = d.facts.Unspent
	r.blocks = d.in.Settlement != nil && d.in.Settlement.BlocksAll != nil
	r.alone = d.successesBefore > 0 && d.failsAlone(err)
	d.noteShortage(&r)
	next := d.config.Policy.decide(r)
	if next.tripsBreaker {
		d.breaker.pause(err)
	}
	if !r.givenUp && d.failedEarly(r, next) {
		// This is neither an attempt nor a wait.
		return decision{action: delay, wait: d.earlyBy(), reason: err, mayProbe: true, tripsBreaker: next.tripsBreaker}
	}
	next.mayProbe = next.action == delay && d.config.Policy.Probes && d.onlyBacksOff(err)
	if next.action == deadLetter && next.attempt && d.countsForBreaker(err) {
		wasTripped := d.breaker.countDeadLetter(err, d.isUnfit(err))
		if wasTripped && !r.givenUp { // the reader of a poison queue must not see a message that is retried, too
			next = d.spare(r, next)
		}
	}
	d.count(out, err, next)
	switch {
	case next.action == ack:
		d.breaker.countSuccess(out != inbox.Duplicate)
		if out == inbox.Processed {
			d.breaker.shortages.noteCommit(d.shortagesBefore)
		}
		return d.acknowledge(out)
	case next.action == pause:
		if d.successesBefore == 0 {
			d.successesBefore = d.breaker.successCount()
		}
		d.breaker.pause(err)
		return next
	case next.attempt:
		d.facts.Attempts, d.facts.Waits = d.facts.Attempts+1, 0
		d.facts.Unspent = next.unspent
		d.facts.NoteError(err)
	case next.action == delay && d.earlyBy() <= 0:
		d.facts.Waits++
	}
	if d.facts.FirstFailure.IsZero() {
		d.facts.FirstFailure = time.Now()
	}
	if next.action == retry && next.attempt {
		d.log().Warn("handler failed, it runs again at once", "attempt", d.facts.Attempts, "wait", next.wait, "err", err)
	}
	return next
}

// acknowledge is the decision after a run that has ended the message.
func (d *Delivery) acknowledge(out inbox.Outcome) decision {
	d.receipt.Skipped = out == inbox.Unclaimed
	claimed := out != inbox.Unclaimed && !private.Of(d.config.Inbox).Observes(d.claim.Consumer)
	if s := d.in.Settlement; s != nil {
		s.Claimed.Store(claimed)
	}

	return decision{action: ack}
}

// countsForBreaker reports whether a dead letter may be a sign that the handler is broken. These are not:
//
//   - A missing key or an unreadable header, which is the producer's fault.
//   - A tombstone. A compacted topic can have many in a row.
//   - A redrive or replay, which may fail again.
//   - A message that a batch blamed while its other messages succeeded.
//   - A message that has waited for another release. After a rollback, all of these fail together.
func (d *Delivery) countsForBreaker(err error) bool {
	hasWaited := !d.facts.AwaitsRelease.IsZero()
	neverRan := errors.Is(err, inbox.ErrNoKey) || errors.Is(err, ErrTombstone) || errors.Is(err, errAltered)
	return !neverRan && !d.facts.Redriven && !d.inReplay() && !d.blamed && !hasWaited
}

// repeatsAtOnce counts a conflict, and reports whether the next run needs no backoff. The inbox lets fewer runs begin
// after a conflict, so a wait would only let newer messages pass.
func (d *Delivery) repeatsAtOnce(err error) bool {
	const most = 20
	if inbox.ClassOf(err) != driver.Transient || !sqldb.IsConflict(err) {
		return false
	}

	d.conflicts++
	if d.conflicts == 1 { // the time until now was mostly the wait for a place
		d.started = time.Now()
	}
	return d.conflicts <= most
}

// failsAlone reports whether a configuration error concerns only this message, because others have succeeded since it
// paused the consumer.
func (d *Delivery) failsAlone(err error) bool {
	refusal, refused := errors.AsType[*sqldb.UnwritableError](err)
	if refused && refusal.Certain { // the others do not write to that table
		return false
	}

	successes := d.breaker.successCount()
	alone := successes > d.successesBefore

	// Messages that were running when one of our tables broke can still succeed. So each attempt needs new evidence.
	if e, ok := errors.AsType[*inbox.Error](err); refused || ok && !e.Claimed {
		d.successesBefore = successes
	}
	return alone
}
