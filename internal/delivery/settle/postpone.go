package settle

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// postpone delays a retry again that has come back before the time that its handler asked for, and reports whether the
// delivery is settled. That is no attempt. Such retries come from the retry queues of RabbitMQ that earlier releases have
// filled, whose delays are fixed. If the retry cannot be stored, the message runs: it would block those behind it.
func (d *Delivery) postpone() (settled bool) {
	if d.facts.Attempts == 0 {
		return false
	}
	facts, early := wire.Early(d.message)
	if !early {
		return false
	}
	if errors.Is(d.checkPhase(d.ctx, d.message), errNotAdmitted) { // a recovery must see it, and Defer keeps its time
		return false
	}

	store := func(ctx context.Context) error {
		return d.message.Delay(letter.Resend{Key: d.claim.Key}.In(ctx), facts, time.Until(facts.NotBefore))
	}
	var stored bool
	if aborted := d.guard(func() { stored = d.publish("delayed retry", facts.LastError, publishTries, store) }); aborted {
		return true
	}
	if !stored && d.ctx.Err() == nil {
		return false
	}

	if stored {
		d.receipt.RetryAt = facts.NotBefore
	}
	d.finish(stored)

	return true
}

// shutdownWait is the longest that inbox.RetryAfter holds up a shutdown.
const shutdownWait = 5 * time.Second

// waitInPlace waits for the next run, and reports whether this process makes it. A shutdown lets a wait that the
// handler asked for run out: another instance would get the message at once, and a delayed retry would reorder it.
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
	if d.ctx.Err() == nil { // the retry could not be stored
		return false
	}
	d.message.Settle(false)
	return true
}
