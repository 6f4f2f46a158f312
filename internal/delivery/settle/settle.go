package settle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Delivery is the state of one delivery until it is settled.
type Delivery struct {
	*Settler

	ctx     context.Context //nolint:containedctx // of the consumer: ends when it shuts down
	in      *inbound.Delivery
	message Message
	handle  Handler
	claim   inbox.Claim
	facts   wire.Facts       // attempts and waits so far, over all deliveries of the message
	started time.Time        // of the retries in place; moves forward by waits that do not count
	retries *backoff.Backoff // between retries in place

	conflicts int // deadlocks and serialization failures of this delivery

	shortSince      time.Time // its first failure for lack of a resource, or zero
	shortagesBefore uint64    // shortageLog.failures when its last run began

	tally *history.Tally

	breaker         *breaker
	probes          bool      // the present run tests a paused consumer, and has not ended the pause yet
	pauseDeadline   time.Time // ends the wait for the breaker; zero if it never waited
	successesBefore int       // the breaker's successCount when this message paused the consumer, or 0

	semaphore chan struct{} // limits how many messages of failed batches run at once; nil outside of batches
	blamed    bool          // a batch handler named it as a failure, and the batch's other messages succeeded

	call      txn.Call // of the last run; nil unless the handler makes calls
	lastError string   // of the last failed run, see txn.Attempt
	position  Turn     // in its group; nil unless it is ordered

	givenUp bool       // see Try.GivenUpAfter
	failure failureRun // of the last run

	suspect *suspectRun // of the last run; nil for most

	receipt recovery.Receipt // without the key
}

// Delivery returns a delivery that handle can process. The caller must call Settle.
//
// ctx ends when the consumer shuts down. Handlers that are running can finish then;
// deliveries that wait go back to the broker. in is what the transport knows about m, and must not be nil.
func (s *Settler) Delivery(ctx context.Context, consumer string, in *inbound.Delivery, m Message, handle Handler) *Delivery {
	d := &Delivery{
		Settler: s, ctx: ctx, in: in, message: m, handle: handle, breaker: s.breaker(consumer),
		claim: inbox.Claim{Consumer: consumer}, facts: wire.Before(m), started: time.Now(),
		tally: s.history.Tally(consumer),
	}
	d.tally.Settled.Store(true)
	s.label(&d.claim, in, m)
	if d.facts.Attempts+d.facts.Waits > 0 || d.facts.Pending.Waits() {
		last, _ := m.Header(wire.HeaderLastError)
		d.lastError, _ = last.(string)
	}
	return d
}

// Settle runs the handler inside a claim, as often as necessary, and settles the delivery.
// Nothing is acknowledged before it is committed, or confirmed as a retry or dead
// letter.
func (d *Delivery) Settle() {
	// Step 1: store a retry again that has come back before its time.
	if d.postpone() {
		return
	}

	// Steps 2 to 4: wait and run until the message must leave.
	var last decision
	if aborted := d.guard(func() { last = d.runAndRepeat() }); aborted {
		return
	}

	// Step 5: publish the retry or dead letter, and answer the broker.
	switch last.action {
	case ack:
		d.finish(true)
	case deferred:
		d.message.Settle(true) // the stored copy needs no receipt
	default:
		d.leaveAs(last)
	}
}

// leaveAs applies the last decision about a delivery, and settles it.
func (d *Delivery) leaveAs(last decision) {
	var acknowledge bool
	if aborted := d.guard(func() { acknowledge = d.apply(last) }); !aborted {
		d.finish(acknowledge)
	}
}

// runAndRepeat returns the first decision that does not keep the delivery in this process.
func (d *Delivery) runAndRepeat() decision {
	for {
		next := d.waitAndRun()
		switch next.action {
		case pause: // the next round waits for the circuit breaker
		case retry:
			if !d.waitInPlace(next) {
				return decision{action: requeue, reason: next.reason}
			}
		default:
			return next
		}
	}
}

// waitAndRun takes steps 2 to 4 once.
func (d *Delivery) waitAndRun() decision {
	began := time.Now()

	// Step 2: wait while a recovery holds the consumer.
	if d.Defer(d.ctx, d.in, d.message, d.facts) {
		return decision{action: deferred}
	}

	// Step 3: wait while the consumer is paused, or for a turn as its probe.
	probe, err := d.admit()
	d.started = d.started.Add(time.Since(began)) // these waits do not count towards Policy.InPlace
	if err != nil {
		return d.decideWithoutRun(err)
	}

	// Step 4: run the handler inside its claim, and apply the retry policy.
	return d.run(probe)
}

// guard calls step. If step does not return, guard settles the delivery.
func (d *Delivery) guard(step func()) (aborted bool) {
	aborted = true
	defer func() {
		if aborted {
			d.settleAborted(recover())
		}
	}()

	step()
	return false
}

// settleAborted settles a delivery while its goroutine unwinds. Either the handler called runtime.Goexit, or a func of
// the configuration panicked.
func (d *Delivery) settleAborted(panicked any) {
	ack := false
	if panicked != nil {
		d.log().Error("panic while a delivery was settled, it goes back to the queue",
			"panic", fmt.Sprint(panicked), "stack", string(debug.Stack()))
	} else {
		ack = d.apply(d.decide(inbox.Failed, errGoexit, true))
	}
	d.finish(ack)
}

var errGoexit = errors.New("the handler called runtime.Goexit: it must return")

// apply does what was decided, and reports whether to acknowledge the delivery.
func (d *Delivery) apply(next decision) (acknowledge bool) {
	switch next.action {
	case ack, deferred:
		return true
	case delay:
		if d.delay(next) {
			return true
		}
		if d.ctx.Err() != nil {
			return false
		}
		next.reason = fmt.Errorf("its retry could not be stored: %w", next.reason)
		return d.conclude(next)
	case deadLetter:
		return d.conclude(next)
	case requeue, retry, pause:
	}
	return d.giveBack(next.reason)
}

// log names the message in every line.
func (d *Delivery) log() *slog.Logger {
	return d.config.Logger.With(identity.LogAttrs(d.claim)...)
}
