package settle

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// probeTimeout limits a probe without a delivery. It is shorter than unprobedFor, so the pause stays reported.
const probeTimeout = 20 * time.Second

// errRenewed ends the wait of a delivery that a copy has replaced.
var errRenewed = errors.New("a copy of the message waits at the end of its queue")

// admit waits until the delivery may run. probe says that the run tests a paused consumer.
func (d *Delivery) admit() (probe bool, err error) {
	if d.breaker.paused() != nil {
		if d.returns().NearLimit() && d.renew() { // before the wait, because a kill during it counts as a return
			return false, errRenewed
		}
	}

	if d.facts.Attempts+d.facts.Waits > 0 {
		return d.breaker.admitRetry(d.ctx, &d.pauseDeadline)
	}
	return d.breaker.admit(d.ctx, &d.pauseDeadline)
}

// returns says how the message stands towards the delivery limit of its queue.
func (d *Delivery) returns() letter.Returns { return letter.ReturnsFor(d.in.Kept()) }

// pauseReason returns the latest reason for the pause, or nil if the consumer runs.
func (b *breaker) pauseReason() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.resumed == nil {
		return nil
	}

	return b.why
}

// decideWithoutRun decides about a delivery whose wait in admit has ended with err.
func (d *Delivery) decideWithoutRun(err error) decision {
	switch {
	case errors.Is(err, errRenewed):
		return decision{action: ack}
	case !errors.Is(err, errMaxPause):
		return decision{action: requeue, reason: err}
	case d.mayKeepItsPlace():
		d.pauseDeadline = time.Time{}
		return decision{action: pause}
	default: // a requeue would count towards the broker's delivery limit
		return decision{action: delay, wait: d.config.Policy.Delays[0], reason: err}
	}
}

// mayKeepItsPlace reports whether the broker lets the delivery wait on, and no later message could run in its place.
func (d *Delivery) mayKeepItsPlace() bool {
	return d.in.NoAckDeadline && d.Probe(d.claim.Consumer)(d.ctx) != nil
}

// giveBack lets go of a delivery that has not failed. It reports whether a copy has replaced it, which must then be
// acknowledged. A copy loses the message's place in the queue, so a single return, as at a shutdown, is preferred.
func (d *Delivery) giveBack(reason error) (renewed bool) {
	returns := d.returns()
	if returns.Count > 0 {
		d.breaker.countsReturns.Store(true)
	}

	wouldRepeat := errors.Is(reason, errMaxPause) && d.breaker.countsReturns.Load()
	if (returns.NearLimit() || wouldRepeat) && d.renew() {
		return true
	}

	d.log().Debug("message goes back to the queue", "err", reason)
	return false
}

func (d *Delivery) renew() (renewed bool) {
	renewed = d.returns().Renew(false)
	if renewed && !d.inReplay() { // a reconciliation must not take the message for lost when later ones pass it
		d.receipt.RetryAt = time.Now()
	}
	return renewed
}

// Probe returns the probe of a consumer, which finds an operator's pause and a database outage. It trips and resets the
// circuit breaker as a delivery would. It passes during the pauses that only a message can end.
func (s *Settler) Probe(consumer string) inbound.Probe {
	return func(ctx context.Context) error {
		limited, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()

		b := s.breaker(consumer)
		tripped := b.paused() != nil
		err := s.probeInbox(limited, consumer, tripped)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}

		b.probedWithoutDelivery(err)
		return err
	}
}

// ConsumerNamed returns what a subscription needs to know of a consumer.
func (s *Settler) ConsumerNamed(consumer string) inbound.Consumer {
	b := s.breaker(consumer)
	awaitDatabase := func(ctx context.Context, patience time.Duration) error {
		err := inboxlink.Of(s.config.Inbox).AwaitDatabase(ctx, consumer, patience)
		if err != nil && ctx.Err() == nil {
			b.probedWithoutDelivery(err)
		}
		return err
	}

	return inbound.Consumer{Probe: s.Probe(consumer), Pause: b.pauseReason, AwaitDatabase: awaitDatabase}
}
