package settle

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Deferrable is a Message of a consumer with Config.Recovery.
type Deferrable interface {
	// Defer stores a copy that comes back when the recovery has ended.
	Defer(ctx context.Context, f wire.Facts) error
}

func headerText(m inbox.Message, name string) string {
	v, _ := m.Header(name)
	text, _ := letter.Text(v)
	return text
}

func isReplayed(m inbox.Message) bool { return headerText(m, wire.HeaderReplay) != "" }

// inReplay reports whether a recovery waits for the outcome of this delivery.
func (d *Delivery) inReplay() bool {
	known, _ := d.gate.Known()
	return known.Phase == recovery.Replay && isReplayed(d.message)
}

// Gate returns the phase and the receipts of Config.Recovery. It is never nil.
func (s *Settler) Gate() recovery.Gate { return s.gate }

// followPhase reads the phase before the first message, and shows operators when it holds the consumer.
func (s *Settler) followPhase(ctx context.Context, consumer string) error {
	link := s.config.Recovery
	if _, err := link.Restore(ctx); err != nil || !link.On() {
		return err
	}

	b := s.breaker(consumer)
	link.Listen(consumer, func(p recovery.Phase) {
		if p.Admits(true) {
			b.hold(nil)
		} else {
			b.hold(&driver.Error{Op: "on hold", Class: driver.Down, Err: p.Err()})
		}
	})
	return nil
}

// errNotAdmitted means that the phase changed while a message waited for its run.
var errNotAdmitted = &driver.Error{Op: "claim", Class: driver.Down, Err: recovery.ErrInProgress}

// checkPhase refuses a run that a recovery forbids, or may forbid.
func (s *Settler) checkPhase(ctx context.Context, m Message) error {
	restore, err := s.gate.Restore(ctx)
	if err == nil && restore.Phase != recovery.Done && !restore.Phase.Admits(isReplayed(m)) {
		return errNotAdmitted
	}
	return err
}

// interrupted reports whether a run failed only because a recovery began. That is no attempt.
func (d *Delivery) interrupted(err error) bool {
	return errors.Is(err, errNotAdmitted) || errors.Is(err, recovery.ErrInProgress) && d.checkPhase(d.ctx, d.message) != nil
}

// Defer waits while a recovery holds the consumer. During a replay, it stores a message that is not replayed, and
// reports that it must be acknowledged. So it does with one that has waited for as long as a delivery may. counts has
// the attempts and waits so far.
//
// It returns false if the phase is not known: the run then fails as in any outage.
func (s *Settler) Defer(ctx context.Context, in *inbound.Delivery, m Message, counts wire.Facts) (deferred bool) {
	if !s.gate.On() {
		return false
	}

	restore, err := s.gate.Restore(ctx)
	for began := time.Now(); err == nil && restore.Phase != recovery.Done && !restore.Phase.Admits(isReplayed(m)); {
		_ = m.Register(ctx) // so that operators see the consumer; the run meets an error again
		cannotWait := time.Since(began) > letter.MaxWait || letter.ReturnsFor(in.Kept()).NearLimit()
		if restore.Phase == recovery.Replay || cannotWait {
			// The relay may know already that the recovery has ended, and the message may be one that it has sent back.
			current, readErr := s.gate.RestoreSince(ctx, time.Now())
			if readErr == nil && current.Phase.Admits(isReplayed(m)) {
				return false
			}
			if readErr == nil && s.store(ctx, m, counts) {
				return true
			}
		}

		if err = backoff.Sleep(ctx, recovery.PollEvery/2); err == nil {
			restore, err = s.gate.Restore(ctx)
		}
	}
	return false
}

// store defers a message. If that fails, the message waits in place.
func (s *Settler) store(ctx context.Context, m Message, counts wire.Facts) (stored bool) {
	deferrable, ok := m.(Deferrable)
	if !ok {
		return false
	}

	f := wire.Unchanged(m)
	if counts.Attempts+counts.Waits > 0 { // it may have failed in place
		f.Attempts, f.Waits, f.FirstFailure = counts.Attempts, counts.Waits, counts.FirstFailure
		f.Unspent = counts.Unspent
		f.FirstError = counts.FirstError
		f.OtherError = counts.OtherError
	}
	err := deferrable.Defer(context.WithoutCancel(ctx), f)
	if err != nil {
		s.config.Logger.ErrorContext(ctx, "a message could not be deferred, so it holds up the replay", "err", err)
		_ = backoff.Sleep(ctx, retryLimit)
	}
	return err == nil
}

// finish settles the delivery.
func (d *Delivery) finish(ack bool) {
	if ack {
		d.Note(d.claim, d.message, d.receipt)
	}
	d.message.Settle(ack)
}

// Note leaves a receipt for a message that is acknowledged, if claims cannot tell what became of it.
func (s *Settler) Note(c inbox.Claim, m inbox.Message, r recovery.Receipt) {
	if s.opaqueKey && c.Key != "" {
		r.Key = inbox.StoredKey(c.Key)
	}
	if r == (recovery.Receipt{}) || !s.gate.On() {
		return
	}

	if id := headerText(m, "event_id"); id != "" {
		s.gate.Note(c.Consumer, inbox.StoredKey(id), r)
	}
}
