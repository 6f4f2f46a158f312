package settle

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// This file keeps an instance from giving up on a message that another release of its service can handle, as in a
// rolling deploy. Such a message becomes a delayed retry that costs no attempt, until an instance of that release gets it.

const (
	// releaseWaitLimit is how long a message waits for another release. Afterwards it becomes a dead letter.
	releaseWaitLimit = 15 * time.Minute
	// releaseWaitStep is the delay of one wait. It does not grow, because any instance may get the retry: beside one
	// canary, a message needs many tries. Nor is it as short as the policy's delays can be: an instance takes such a retry
	// itself, before any other has polled for it.
	releaseWaitStep = 5 * time.Second
)

// Dispatcher is a consumer that knows which handlers it has. Package service implements it.
type Dispatcher interface {
	// Lacks reports whether this release has no handler for a message. ctx is the delivery's context.
	Lacks(ctx context.Context, m inbox.Message) (Lack, bool)
	// Misread returns the subjects of a message if a run has failed with err because the message does not fit its Go type.
	// Otherwise it returns none.
	Misread(m inbox.Message, err error) []releases.Subject
	// Find is releases.Registry.Find for the consumer's queue.
	Find(ctx context.Context, subjects []releases.Subject) (releases.Presence, error)
}

// Lack describes a message that has no handler in this release.
type Lack struct {
	// Subjects name the handlers that would take the message. Logs and dead letters show the first subject.
	Subjects []releases.Subject
	// Fallback is what a run does with it here.
	Fallback Fallback
}

// Fallback is what a consumer does with a message for which it has no handler.
type Fallback int

const (
	// Refuses means that the run makes it a dead letter.
	Refuses Fallback = iota
	// Skips means that the run acknowledges it without effect.
	Skips
	// MaySkip means that a Watermill handler gets it, which has not declared its type, and may ignore it.
	MaySkip
	// Substitutes means that another handler takes it, as after the rename of a Watermill topic.
	Substitutes
)

// lackVerdict is what becomes of a message that has no handler here.
type lackVerdict int

const (
	runFallback lackVerdict = iota
	awaitRelease
	giveUpAtOnce
)

// judgeLack decides about a message without a handler. It depends on nothing but its arguments.
func (p Policy) judgeLack(fallback Fallback, other releases.Presence, facts wire.Facts, now time.Time) lackVerdict {
	if other == releases.Running && mayAwaitRelease(facts, now) {
		return awaitRelease
	}
	if fallback == Refuses { // the run gives the letter its key and its advice
		return runFallback
	}

	// A message that was meant for a handler is never skipped, even if that handler is gone by now.
	hasWaited := !facts.AwaitsRelease.IsZero()
	ranInHandler := facts.Attempts > 0 && !facts.ClaimedAt.IsZero() || !facts.Pending.Since.IsZero()
	if other != releases.Absent || hasWaited && fallback != Substitutes || ranInHandler && fallback == Skips {
		return giveUpAtOnce
	}

	return runFallback
}

func mayAwaitRelease(facts wire.Facts, now time.Time) bool {
	return facts.AwaitsRelease.IsZero() || now.Sub(facts.AwaitsRelease).Abs() < releaseWaitLimit
}

// decideIfLacking comes before a run. decided is false if the message must run.
func (d *Delivery) decideIfLacking() (next decision, decided bool) {
	if d.config.Dispatcher == nil {
		return next, false
	}
	lack, lacks := d.config.Dispatcher.Lacks(d.ctx, d.message)
	if !lacks {
		return next, false
	}

	other, err := d.findRelease(lack.Subjects)
	if err != nil {
		return d.decide(inbox.Failed, err, false), true
	}

	verdict := d.config.Policy.judgeLack(lack.Fallback, other, d.facts, time.Now())
	if verdict == runFallback {
		return next, false
	}
	reason := fmt.Errorf("only another release of the service has a handler for the message (%.200q)", lack.Subjects[0])
	if verdict == awaitRelease {
		return d.awaitRelease(reason), true
	}

	reason = inbox.Permanent(fmt.Errorf("%w: deploy that release and redrive the letter, or discard it", reason))
	next = decision{action: deadLetter, reason: reason, bypassesBreaker: true}
	d.count(inbox.Failed, reason, next)

	return next, true
}

// decideAfterRun is decide, unless another release decodes the message into another Go type.
func (d *Delivery) decideAfterRun(out inbox.Outcome, err error) decision {
	subjects := d.misread(err)
	if len(subjects) == 0 || !mayAwaitRelease(d.facts, time.Now()) {
		return d.decide(out, err, false)
	}

	other, findErr := d.findRelease(subjects)
	if findErr != nil {
		return d.decide(inbox.Failed, findErr, false)
	}
	if other != releases.Running {
		return d.decide(out, err, false)
	}

	d.noteFailure(err)
	return d.awaitRelease(fmt.Errorf("another release of the service may understand the message: %w", err))
}

// misread is Dispatcher.Misread for the errors that blame the message. A call that may have made its request is left out,
// because only its attempts limit the requests.
func (d *Delivery) misread(err error) []releases.Subject {
	if err == nil || d.config.Dispatcher == nil {
		return nil
	}

	class := inbox.ClassOf(err)
	blamesMessage := class == driver.Permanent || class == driver.Plain
	mayHaveCalled := d.call != nil && d.call.Result().Failed
	if !blamesMessage || mayHaveCalled {
		return nil
	}

	return d.config.Dispatcher.Misread(d.message, err)
}

// findRelease fails as a claim does that cannot reach the database, so the consumer pauses.
func (d *Delivery) findRelease(subjects []releases.Subject) (releases.Presence, error) {
	other, err := d.config.Dispatcher.Find(d.ctx, subjects)
	if err == nil {
		return other, nil
	}

	class := driver.Down
	if d.ctx.Err() != nil {
		class = driver.Cancelled
	}

	return other, &inbox.Error{Op: "look for other releases", Claim: d.claim, Class: class, Err: err}
}

// awaitRelease returns a delay that is neither an attempt nor one of maxWaits, and that no count of failures includes.
func (d *Delivery) awaitRelease(reason error) decision {
	if d.facts.AwaitsRelease.IsZero() {
		d.facts.AwaitsRelease = time.Now()
	}

	next := decision{action: delay, wait: releaseWaitStep, reason: reason, bypassesBreaker: true}
	if rest := d.earlyBy(); rest > 0 { // it ran as the probe of its lane, and keeps its backoff
		next.wait = rest
		next.mayProbe = true
	}

	return next
}
