package rabbit

import (
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const (
	// wideSpare limits what a wide prefetch adds to the concurrency.
	wideSpare = 96
	// The prefetch widens when handlers commit fastWindows times the wide one within pacePeriod. It narrows after a
	// period in which they commit less than one.
	fastWindows = 4
	pacePeriod  = time.Second
)

// gear is the state of a default prefetch.
type gear int

const (
	usual gear = iota
	wide       // acks wait for each other, see answer.spare
	// draining has a prefetch of 1 until a worker is free. A new consumer's prefetch does not count what the workers
	// still have, so it would take back what its predecessor has just returned for other instances.
	draining
)

// pace widens a default prefetch while handlers are fast. Only commits with a claim count, so a subscription without
// claims never widens. The broker fixes a prefetch when a consumer starts, so each change replaces the consumer.
//
// Workers use the atomic fields; the others belong to the goroutine that takes deliveries.
type pace struct {
	widest int // 0 if the prefetch is fixed

	gear    gear
	since   time.Time
	review  <-chan time.Time // ends a period; nil unless the gear is wide
	commits atomic.Int64     // in this period
	spare   atomic.Int64     // for answer.spare

	batchSpare atomic.Int64 // for answer.spare after a batch: the next batch needs half of the prefetch
}

// widest returns the wide prefetch for a configuration without one, or 0.
func widest(c SubscriberConfig) int {
	n := c.Concurrency + min(3*c.Concurrency, wideSpare)
	switch {
	case c.Prefetch != 0, c.OrderBy != nil, c.Concurrency == 1, n < 2*c.Concurrency:
		return 0
	case c.Topology != nil && c.Topology.DeliveryLimit > 0 && c.Topology.DeliveryLimit <= suspectReturns:
		return 0 // it is reached before the careful start can protect what a crash returns
	}
	return n
}

// shift begins a period, and reports whether the gear has changed.
func (p *pace) shift(to gear) (changed bool) {
	changed = to != p.gear
	p.gear, p.since, p.review = to, time.Now(), nil
	p.commits.Store(0)
	if to == wide {
		p.review = time.After(pacePeriod)
	}
	return changed
}

// note takes a delivery into account, and reports whether the gear has changed. A redelivery may be the message that
// killed a process, so the prefetch does not widen among them: each further crash counts against all that it holds.
func (p *pace) note(d *amqp.Delivery) (changed bool) {
	switch {
	case p.widest == 0:
	case p.gear == draining, len(d.Body) > unsettledBytes/p.widest, p.gear == usual && d.Redelivered:
		return p.shift(usual)
	case p.gear == usual && p.commits.Load() >= int64(fastWindows*p.widest):
		if time.Since(p.since) <= pacePeriod {
			return p.shift(wide)
		}
		p.shift(usual)
	}
	return false
}

// window returns the prefetch for the next consumer.
func (s *subscription) window() int {
	switch {
	case s.careful.active || s.pace.gear == draining:
		return 1
	case s.pace.gear == wide:
		return s.pace.widest
	}
	return s.fit.prefetch
}

// adapt replaces the consumer if a delivery calls for another prefetch.
func (s *subscription) adapt(ses *session, it *item, d *amqp.Delivery) error {
	if s.ordered {
		it.widens = s.careful.active && s.careful.endsLoopWith(&it.ctx.AMQP)
		return nil
	}

	resized, shifted := s.fit.resize(len(d.Body)), s.pace.note(d)
	switch {
	case s.careful.active && s.careful.endsWith(&it.ctx.AMQP), !s.careful.active && resized:
		return s.widen(ses)
	case s.careful.active || !shifted:
		return nil
	}
	largest := unsettledBytes / s.pace.widest
	size := len(d.Body)
	return s.replace(ses, func(later *amqp.Delivery) bool {
		return max(size, len(later.Body)) <= largest || later.Redelivered
	})
}

// review narrows the prefetch unless the last period was fast. busy says that a delivery waits for a worker.
//
// Other instances get what has not started here. That counts as a delivery before RabbitMQ 4.3, so a message that was
// returned before stays: instances that narrow one after the other must not drive it to its limit.
func (s *subscription) review(ses *session, busy bool) error {
	switch {
	case s.pace.commits.Load() >= int64(s.pace.widest):
		s.pace.shift(wide)
		return nil
	case busy:
		s.pace.shift(draining)
	default:
		s.pace.shift(usual)
	}
	return s.replace(ses, func(d *amqp.Delivery) bool { return d.Redelivered })
}

// hand gives an item to a worker, or back to the broker if the channel or the subscription ends first.
func (s *subscription) hand(ses *session, it *item) error {
	s.workers.next.show(it)
	hasWorker, err := s.awaitWorker(ses)
	s.workers.next.show(nil)

	if hasWorker {
		s.startInTurn(it)
	} else {
		s.giveBack(it)
	}
	return err
}

func (s *subscription) awaitWorker(ses *session) (hasWorker bool, err error) {
	for err == nil && ses.until.Err() == nil {
		select {
		case s.workers.busy <- struct{}{}:
			return true, nil
		case <-s.pace.review:
			err = s.review(ses, true)
		case <-ses.until.Done():
		}
	}
	return false, err
}

// answer returns the answer for an item. Its ack may wait only if a second delivery would be skipped.
func (s *subscription) answer(it *item, ack bool) answer {
	a := answer{tag: it.tag, ack: ack}
	if ack && it.settlement.Batched.Load() {
		a.spare = int(s.pace.batchSpare.Load())
	} else if ack && it.settlement.Claimed.Load() {
		s.pace.commits.Add(1)
		a.spare = int(s.pace.spare.Load())
	}
	return a
}
