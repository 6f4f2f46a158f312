package settle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// The waits between two tries to publish a retry or dead letter.
	publishFirst = 200 * time.Millisecond
	publishLimit = 5 * time.Second
	// firstConfirm limits the first try, so that a confirm lost in a failover does not hold a worker for long.
	firstConfirm = 10 * time.Second
	// publishTries before the message leaves in another way.
	publishTries = 5
)

// delay stores the message for a later run.
func (d *Delivery) delay(next decision) bool {
	facts := d.factsFor(next)
	facts.LastError = next.reason
	return d.publish("delayed retry", next.reason, publishTries, func(ctx context.Context) error {
		err := d.message.Delay(letter.Resend{Key: d.claim.Key, MayProbe: next.mayProbe}.In(ctx), facts, next.wait)
		if err != nil {
			return err
		}
		d.receipt.RetryAt = time.Now().Add(next.wait)
		if next.pending.Waits() { // its receipt lets a recovery go on, which may be about to send what it waits for
			d.notePending(ctx, next)
			return nil
		}
		if !next.attempt && d.inReplay() { // a recovery takes a receipt for a failure
			d.receipt.RetryAt = time.Time{}
		}
		level, text := slog.LevelInfo, "message will be tried again"
		if next.attempt {
			level, text = slog.LevelWarn, "handler failed, message will be tried again"
		}
		d.log().Log(ctx, level, text, "attempts", d.facts.Attempts, "waits", d.facts.Waits, "wait", next.wait, "err", next.reason)
		d.callHook(d.hooks.Delayed, next.reason)
		return nil
	})
}

// deadLetter makes the message a dead letter. If the dead letter queue accepts none, the message becomes a delayed retry, so
// that it does not take the place of others. If that fails, too, it stays here until the dead letter is confirmed.
func (d *Delivery) deadLetter(next decision) bool {
	facts := d.factsFor(next)
	facts.Reason, facts.Consumer, facts.Fingerprint = next.reason, d.claim.Consumer, d.claim.Fingerprint
	if d.claim.Key != "" {
		facts.Key = inbox.StoredKey(d.claim.Key)
	}
	if d.position != nil {
		facts.Reason = d.position.Describe(facts.Reason)
	}
	publish := func(tries int) bool {
		return d.publish("dead letter", next.reason, tries, func(ctx context.Context) error {
			err := d.message.DeadLetter(ctx, facts)
			if err == nil {
				d.receipt.RetryAt = time.Now() // until it is collected, nothing else knows of it
				d.log().Error("message became a dead letter", "attempts", facts.Attempts, "err", facts.Reason)
				d.tally.Count(history.Counts{Dead: 1})
				d.callHook(d.hooks.DeadLetter, facts.Reason)
				d.forgetDeaths()
			}
			return err
		})
	}
	if publish(publishTries) {
		return true
	}
	if d.ctx.Err() != nil {
		return false
	}

	delays := d.config.Policy.Delays
	later := decision{wait: delays[len(delays)-1], reason: fmt.Errorf("the dead letter queue accepts no message: %w", next.reason)}
	if d.givenUp {
		// Its letter goes to the database that stores this retry, so if that succeeds, the fault is probably over. Meanwhile, the
		// message is in the poison topic, but has no letter that an operator could redrive.
		later.wait = d.config.Policy.step(d.facts.Attempts)
	}

	return d.delay(later) || publish(0)
}

// callHook calls a hook.
func (d *Delivery) callHook(hook inbox.Hook, reason error) {
	if hook == nil {
		return
	}
	e := inbox.Event{Claim: d.claim, Attempt: d.facts.Attempts, Err: reason}
	if e.Claim.Key != "" {
		e.Claim.Key = inbox.StoredKey(e.Claim.Key)
	}
	hook(d.ctx, e)
}

// publish repeats fn until the broker confirms, or until it has failed so often; 0
// means no limit. A broker that cannot be reached says nothing about the queue, so that
// does not count. A shutdown ends it, but not before the first try: a message that
// failed while the service stops is a dead letter all the same.
func (d *Delivery) publish(what string, reason error, tries int, fn func(ctx context.Context) error) bool {
	waits, failed := backoff.New(publishFirst, publishLimit), 0
	for try := 1; ; try++ {
		limit := d.config.PublishTimeout
		if try == 1 {
			limit = min(limit, firstConfirm)
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(d.ctx), limit)
		err := fn(ctx)
		cancel()
		if err == nil {
			return true
		}
		d.log().Error(what+" could not be published, the message is not acknowledged", "try", try, "err", err, "reason", reason)
		if broker.ResultOf(err) != broker.NotSent || errors.Is(err, broker.ErrClosed) {
			failed++
		}
		if tries > 0 && failed == tries || backoff.Sleep(d.ctx, waits.Next()) != nil {
			return false
		}
	}
}
