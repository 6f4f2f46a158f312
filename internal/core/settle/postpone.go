package settle

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// notBefore returns the time that the handler asked for with inbox.RetryAfter, or zero. It is needed only where
// the delays are fixed. Those of AMQP retry queues are, even if a wrapper hides that the delayer is a Stepper.
func (d *Delivery) notBefore(next decision) time.Time {
	wait, wanted := inbox.RetryDelay(next.reason)
	fixedDelays := d.in.AMQP != nil || d.config.FixedDelays
	if !fixedDelays || !wanted || !next.attempt {
		return time.Time{}
	}
	return time.Now().Add(wait)
}

// postpone sends a retry that came back early to the next retry queue, and reports whether it is settled. That is no
// attempt. If the queue refuses it, the message is not postponed: it would block those behind it.
func (d *Delivery) postpone() (settled bool) {
	if d.facts.Attempts == 0 || len(d.config.Policy.Delays) == 0 {
		return false
	}
	facts, early := wire.Early(d.message)
	if !early {
		return false
	}
	if errors.Is(d.checkPhase(d.ctx, d.message), errNotAdmitted) { // a recovery must see it, and Defer keeps its time
		return false
	}

	return d.leave(func() (postponed, acknowledge bool) {
		confirmed := d.publish("delayed retry", facts.LastError, publishTries, func(ctx context.Context) error {
			_, err := d.message.Delay(letter.Resend{Key: d.claim.Key}.In(ctx), facts, time.Until(facts.NotBefore))
			return err
		})
		if confirmed {
			d.receipt.RetryAt = facts.NotBefore
		}
		return confirmed || d.ctx.Err() != nil || d.parked, confirmed
	})
}

// shutdownWait is the longest that inbox.RetryAfter holds up a shutdown.
const shutdownWait = 5 * time.Second

// waitInPlace waits for the next run, and reports whether this process makes it. A shutdown lets a wait that the
// handler asked for run out: another instance would get the message at once, and a retry queue would reorder it.
func (d *Delivery) waitInPlace(next decision) bool {
	due := time.Now().Add(next.wait)
	if backoff.Sleep(d.ctx, next.wait) == nil {
		return true
	}

	if _, wanted := inbox.RetryDelay(next.reason); wanted && time.Until(due) <= shutdownWait {
		_ = backoff.Sleep(context.WithoutCancel(d.ctx), time.Until(due))
	}
	return false
}

// waitAfterBatch counts a batch that asked for a wait as the first attempt, and reports whether that settled the
// delivery. Only a run of its own makes a message a dead letter.
func (d *Delivery) waitAfterBatch(asked *inbox.Error) (settled bool) {
	first := runResult{outcome: inbox.Failed, err: asked, attempts: 1, spent: time.Since(d.started), trial: d.facts.Trial}
	next := d.config.Policy.decide(first)
	if next.action == deadLetter {
		return false
	}

	d.claim = asked.Claim
	d.count(inbox.Failed, asked, next)
	d.facts.Attempts, d.facts.Waits = 1, 0
	d.facts.Unspent = next.unspent
	d.facts.NoteError(asked)
	if d.facts.FirstFailure.IsZero() {
		d.facts.FirstFailure = time.Now()
	}

	if next.action == retry && d.waitInPlace(next) {
		return false
	}
	if next.action == delay && d.delay(next) {
		d.finish(true)
		return true
	}
	if d.ctx.Err() == nil { // the retry queue refuses it
		return false
	}
	d.message.Settle(false)
	return true
}

// Step returns the longest of the steps that is not longer than want, or the first one.
func Step(steps []time.Duration, want time.Duration) time.Duration {
	step := steps[0]
	for _, s := range steps {
		if s <= want {
			step = s
		}
	}
	return step
}
