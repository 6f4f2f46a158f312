package rabbit

import (
	"context"
	"iter"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// From RabbitMQ 4.3 on, a message keeps its delivery count when it becomes a dead letter. A letter that died of the
// default limit arrives with a count of 21, and a dead letter queue with the same limit drops it at its first return,
// whether by a nack, a cancel or a closed channel.
//
// So a subscription that reads dead letters returns none that has a count. At a stop, it cancels its consumer and
// passes on all that was sent to it. A letter that is not stored is replaced by a copy, see spareLetter.

const (
	// stopGrace is how long a stopping subscription still passes letters on, and waits for a consumer that is starting.
	stopGrace = 2 * time.Second
	// quietTime without a delivery shows that none is on its way from an empty queue.
	quietTime = 100 * time.Millisecond
)

// collector is what a subscription knows of the collector of dead letters. It is safe for concurrent use.
type collector struct {
	seen       atomic.Bool                   // the collector has got a message, so it is the subscription's handler
	lastAtStop atomic.Pointer[chan struct{}] // see startAtStop
}

// Collected implements inbound.Keeper.
func (it *item) Collected() { it.subscription.collector.seen.Store(true) }

// keepsCounts reports whether a broker's dead letters keep their delivery count.
func keepsCounts(conn *amqp.Connection) bool {
	return versionOf(conn.Properties["version"]).keepsCounts()
}

// mayReadLetters is true for a collector, and on RabbitMQ 4.3 for a subscription that may turn out to be one.
func (s *subscription) mayReadLetters(ses *session) bool {
	return s.collector.seen.Load() || keepsCounts(ses.conn) && !s.hasStack()
}

// readsLetters reports whether a session's deliveries are dead letters. Until the collector has got one, only the
// broker's record of a death shows that.
func (s *subscription) readsLetters(ses *session) bool {
	return s.collector.seen.Load() || ses.sawLetter.Load() && !s.hasStack()
}

// hasStack reports whether the subscription's handler is known to have Sekali's middleware, which a collector has not.
func (s *subscription) hasStack() bool {
	return s.receiver.chain.Claims.Load() || s.inService
}

// noteLetter records that a delivery has brought its count from the queue in which it died.
func (s *subscription) noteLetter(ses *session, d *amqp.Delivery) {
	if d.Redelivered && diedOfLimit(d) && keepsCounts(ses.conn) {
		ses.sawLetter.Store(true)
	}
}

// diedOfLimit reports whether the latest death of a message was at a delivery limit.
func diedOfLimit(d *amqp.Delivery) bool {
	deaths, _ := d.Headers[wire.HeaderDeath].([]any)
	if len(deaths) == 0 {
		return false
	}
	latest, _ := deaths[0].(amqp.Table)
	return latest["reason"] == "delivery_limit"
}

// consumerWait returns the context that limits the wait for a new consumer. The broker may have sent it letters
// or returned messages already, so a subscription that passes those on does not abandon it as soon as ctx ends.
func (s *subscription) consumerWait(ctx context.Context, ses *session) (context.Context, context.CancelFunc) {
	if s.mayReadLetters(ses) || s.hasTable {
		return linger.Context(ctx, stopGrace)
	}
	return ctx, func() {}
}

// storesAtStop reports whether the subscription is stopping, and still gives a session's deliveries to its collector.
func (s *subscription) storesAtStop(ses *session) bool {
	stopping := s.stopping.Err() != nil && s.lastCall.Err() == nil
	return stopping && s.collector.seen.Load() && !ses.suspended() && !ses.ch.IsClosed()
}

// startAtStop gives an item a worker as soon as one is free. If none is within stopGrace, it gives the item back.
// Each item waits for the one before it, so that the collector gets them in the order of the queue.
func (s *subscription) startAtStop(it *item) {
	passed := make(chan struct{})
	previous := s.collector.lastAtStop.Swap(&passed)

	s.workers.started.Go(func() {
		defer close(passed)
		if previous != nil {
			<-*previous
		}

		select {
		case s.workers.busy <- struct{}{}:
			s.startInTurn(it)
		case <-s.lastCall.Done():
			s.giveBack(it)
		}
	})
}

// offerAtStop is offer for a subscription that is stopping.
func (s *subscription) offerAtStop(it *item) bool {
	if !s.storesAtStop(it.session) {
		return false
	}

	select {
	case s.receiver.out <- it.msg:
		return true
	case <-s.lastCall.Done():
		return false
	}
}

// stopsAsReader is readsLetters at a stop. A session that has taken nothing yet first looks at what is on its way.
func (s *subscription) stopsAsReader(ses *session) bool {
	if s.readsLetters(ses) {
		return true
	}
	if !s.mayReadLetters(ses) || ses.hasTaken() {
		return false
	}

	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	if d, came := s.awaitDelivery(ctx, ses); came {
		s.noteLetter(ses, &d)
		ses.kept = make(chan amqp.Delivery, 1)
		ses.kept <- d
	}
	return s.readsLetters(ses)
}

// passOnPrefetched cancels the consumer of a stopping reader. The collector gets what was sent to it, or it is spared.
func (s *subscription) passOnPrefetched(ses *session) {
	for d := range s.cancelConsumer(ses) {
		it := s.take(ses.until, ses, &d)
		it.awaitMemory(s.lastCall)
		if s.owner.config.OrderBy == nil || s.workers.lanes.enter(it) {
			s.giveBack(it)
		}
	}
}

// cancelConsumer is session.cancel without a risk for dead letters.
func (s *subscription) cancelConsumer(ses *session) <-chan amqp.Delivery {
	if !s.readsLetters(ses) {
		return s.gather(ses, ses.cancel())
	}

	ses.hold()
	defer ses.release(&s.owner.stats.late)

	return s.gather(ses, s.prefetched(ses, closeTimeout), ses.cancel())
}

// prefetched yields the deliveries that were not taken, until the prefetch is full or the queue is empty. That includes
// those that are on their way, which the broker would return at a cancel or a close. It waits at most for limit.
//
// The caller must hold the session's answers, because each would make room for another delivery.
func (s *subscription) prefetched(ses *session, limit time.Duration) iter.Seq[amqp.Delivery] {
	return func(yield func(amqp.Delivery) bool) {
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		defer cancel()

		for room := ses.prefetch.Load() - ses.unanswered(); room > 0; {
			d, came := s.awaitDelivery(ctx, ses)
			if !came || !yield(d) {
				return
			}
			if d.ConsumerTag == ses.tag {
				room--
			}
		}
	}
}

// awaitDelivery returns the next delivery of a consumer that has room, unless its queue is empty or does not answer.
func (s *subscription) awaitDelivery(ctx context.Context, ses *session) (d amqp.Delivery, came bool) {
	for expected := true; ; {
		select {
		case d, came = <-ses.incoming():
			return d, came
		case <-time.After(quietTime):
		}
		if !expected {
			return d, false
		}

		q, err := s.owner.conn.consume.declared(ctx, s.queue)
		uncounted := q.Consumers == 0 // the session is one, so the leader of a quorum queue has not answered in time
		expected = err == nil && (q.Messages > 0 || uncounted) && ctx.Err() == nil
	}
}
