package outbox

import (
	"cmp"
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

const (
	// drainLimit limits a drain that no router or service gives a deadline.
	drainLimit = 10 * time.Second
	// drainPatience ends a drain that sends nothing. It outlasts the lease of a relay that has died.
	drainPatience = leaseTime + 2*standbyPoll
	// firstTurn is how long a drain sends before it offers the rest to a relay that stands by.
	firstTurn = time.Second
	// offerTime is how long a drain leaves the lease free for such a relay.
	offerTime = standbyPoll * 3 / 2
)

// drain is the end of a relay: it sends the messages that were committed and due at the stop, or warns of them.
//
// A relay that takes or renews the lease answers for all that was committed before, also during its own drain. So a
// drain may end once it sees another relay write the lease. The last of several relays that stop together sends or
// warns. A lease that is merely held proves nothing: its holder may have died, or may have finished its drain. Nor does
// a relay that lacks a publisher answer for the messages.
type drain struct {
	relay    *relay
	backlog  backlog
	patience *time.Timer // ends the drain; each sent page resets it
	failure  error       // of the last step
}

// drain runs after ctx has ended, which it did at stoppedAt.
func (r *relay) drain(ctx context.Context, stoppedAt time.Time) {
	stop := port.StopOf(ctx)
	published := r.outbox.published.Swap(false)
	if stop.IfPublished && !published {
		return
	}

	ctx = context.WithoutCancel(ctx)
	sending, cancel := context.WithCancelCause(ctx)
	giveUp := func() { cancel(port.Stop{Deadline: time.Now()}) }
	defer giveUp()
	limit := time.AfterFunc(time.Until(cmp.Or(stop.Deadline, stoppedAt.Add(drainLimit))), giveUp)
	defer limit.Stop()

	d := drain{relay: r, backlog: backlog{outbox: r.outbox, table: &r.table, own: r.holder}}
	d.patience = time.AfterFunc(time.Until(stoppedAt.Add(drainPatience)), giveUp)
	defer d.patience.Stop()

	d.backlog.reset(ctx)
	if d.backlog.err == nil && !stop.CountOnly {
		// If the database has just moved under this process, the next start must not take it for a copy.
		_ = r.environment.Compare(sending)
	}
	if stop.CountOnly {
		d.watch(sending, func() bool { return d.backlog.lease.foreign })
	} else {
		d.sendOrHandOver(sending)
	}
	d.report(ctx)
}

// sendOrHandOver has two turns. Relays that stand by leave no trace, so only a free lease shows whether there is one.
func (d *drain) sendOrHandOver(ctx context.Context) {
	began := time.Now()
	d.send(ctx, func() bool { return time.Since(began) < firstTurn })
	if !d.goesOn(ctx) {
		return
	}

	d.relay.release(ctx)
	offered := time.Now()
	d.watch(ctx, func() bool { return time.Since(offered) < offerTime })
	d.send(ctx, func() bool { return true })
}

func (d *drain) goesOn(ctx context.Context) bool {
	return ctx.Err() == nil && d.backlog.err == nil && !d.backlog.settled()
}

// watch leaves the backlog to other relays while a condition holds.
func (d *drain) watch(ctx context.Context, while func() bool) {
	for d.goesOn(ctx) && while() {
		_ = backoff.Sleep(ctx, poll)
		d.backlog.refresh(ctx)
	}
}

// send waits for the lease, and sends pages while more allows it. It ends when all remaining messages have failed once.
func (d *drain) send(ctx context.Context, more func() bool) {
	r := d.relay
	r.table.endPauses()
	r.parked.endPauses()
	r.routes.probeAt = time.Time{}
	for {
		d.watch(ctx, func() bool { return d.backlog.lease.foreign })
		if !d.goesOn(ctx) {
			return
		}

		idle := d.step(ctx)
		switch {
		case d.failure != nil:
			return
		case r.renewed.IsZero():
			_ = backoff.Sleep(ctx, poll)
		case idle || !more():
			return
		}
	}
}

// step sends one page. It reports whether there was nothing that could be sent.
func (d *drain) step(ctx context.Context) (idle bool) {
	r := d.relay
	sent := r.outbox.Sent()
	renewed := r.renewed

	_ = backoff.Sleep(ctx, time.Until(r.routes.pausedUntil))
	r.table.lookEverywhere()
	wait, err := r.limitedStep(ctx)
	d.failure = err
	if r.outbox.Sent() > sent {
		d.patience.Reset(drainPatience)
	}

	mayHaveRenewed := r.renewed.After(renewed) || err != nil
	if mayHaveRenewed {
		d.backlog.extend(ctx)
		return false
	}
	d.backlog.refresh(ctx)
	return wait > 0 && !time.Now().Before(r.routes.pausedUntil)
}

// report warns of the messages that no relay is known to send.
func (d *drain) report(ctx context.Context) {
	r := d.relay
	log := r.outbox.config.Logger
	if r.withheld && d.backlog.err == nil {
		if n, err := d.backlog.countWithheld(ctx); err == nil && n > 0 {
			log.WarnContext(ctx, "outbox: the relay stops while a recovery withholds messages: "+
				"start the service again, and finish the recovery", "messages", n)
		}
	}
	if d.backlog.settled() {
		return
	}

	n, err := d.backlog.count(ctx)
	if err != nil {
		log.WarnContext(ctx, "outbox: the relay stops, and cannot count the unsent messages: see sekali outbox list", "err", err)
		return
	}
	if n == 0 {
		return
	}

	attrs := []any{"messages", n}
	if cause := cmp.Or(d.failure, r.setback.err); cause != nil {
		attrs = append(attrs, "err", cause)
	}
	log.WarnContext(ctx, "outbox: the relay stops with unsent messages: they leave when the service runs again", attrs...)
}

// confirming returns a context for one publish. After the end of ctx, it waits for confirms within the stop's deadline.
func confirming(ctx context.Context) (context.Context, context.CancelFunc) {
	later, end := context.WithTimeout(context.WithoutCancel(ctx), publishTimeout)
	unwatch := context.AfterFunc(ctx, func() {
		grace := finish
		if deadline := port.StopOf(ctx).Deadline; !deadline.IsZero() {
			grace = min(grace, time.Until(deadline))
		}
		time.AfterFunc(grace, end)
	})

	return later, func() { unwatch(); end() }
}
