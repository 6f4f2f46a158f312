package rabbit

// A quorum queue takes back all unsettled messages of a consumer that stops or dies, and that has two costs:
//
//   - It counts the return, and drops a message at its delivery limit. AMQP does not show a policy, and a policy's limit can be
//     as low as 3, which one deploy of four instances uses up.
//   - It puts the message behind those that it has taken back before. If a consumer holds only the first 128 of 250 returned
//     messages and stops, the other 122 overtake them.
//
// So a subscription whose consumer has a table moves returned messages there, instead of returning them again:
//
//   - A message that has come back twice moves as soon as it arrives.
//   - In a queue with key lanes, it moves after its first return, so that a crash cannot change the order either.
//   - At a stop, each message that has come back before moves, including those that are only prefetched.
//
// While the table takes no rows, the subscription does not consume, see suspension.probe.
//
// The subscription does not write the rows itself, because wrappers and decorators may change a message on its way to the
// handler, and rows do not pass through them. It delivers the message with the flag NeedsStoring, and package tablequeue
// stores it in place of a run. Such a delivery needs no worker, and stays valid for port.StoreGrace after a stop.

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// wayOut is the state of a session's messages that move to the table.
type wayOut struct {
	pending sync.WaitGroup // the deliveries with NeedsStoring that are not settled
	failed  atomic.Bool    // the table has not taken one of them in time, and a later one would overtake it

	// until is the Until of the deliveries that move before a stop. It ends port.StoreGrace after the session's.
	until context.Context

	// sawFresh says that a message came that no one has returned. It belongs to the goroutine that takes deliveries.
	sawFresh bool

	mu        sync.Mutex
	givenBack []*item       // taken, and not finished before the stop
	news      chan struct{} // has a signal after givenBack has grown
}

// countedReturns returns how often a quorum queue has taken a delivery back, for whatever reason. A classic queue counts
// nothing, has no limit, and puts each message back in its place.
func countedReturns(d *amqp.Delivery) int64 {
	if !d.Redelivered { // then a producer or an earlier queue has set the headers
		return 0
	}
	failures, _ := letter.Int(d.Headers["x-delivery-count"])
	all, _ := letter.Int(d.Headers[acquiredCount])

	return max(failures, all)
}

// storesOnArrival reports whether a delivery moves to the table without a run.
func (s *subscription) storesOnArrival(d *amqp.Delivery) bool {
	n := countedReturns(d)
	return s.hasTable && (n >= suspectReturns || n > 0 && s.keyLanes != nil)
}

// storeArrival moves a delivery to the table. While the table fails, the session waits, and so returns nothing.
func (s *subscription) storeArrival(ses *session, d *amqp.Delivery) {
	if ses.wayOut.until == nil {
		ses.wayOut.until, _ = linger.Context(ses.until, port.StoreGrace) //nolint:fatcontext // it is set once, and every session ends
	}
	s.store(ses.wayOut.until, ses, d)
}

// store delivers a message with the flag NeedsStoring. Rows run in the order in which they were stored, so it waits for the
// result. Only with key lanes does it go on at once: their receiver keeps the order of each lane, and stores many messages
// in one transaction, as far as they fit into memory.
func (s *subscription) store(until context.Context, ses *session, d *amqp.Delivery) {
	it := s.take(until, ses, d)
	it.ctx.AMQP.NeedsStoring = true
	it.returned = nil
	if s.keyLanes != nil {
		it.awaitMemory(until)
	}

	offered := s.offer(it)
	if offered && s.receiver.direct != nil {
		s.receiver.direct(it.msg)
	}
	ses.wayOut.pending.Go(func() {
		switch {
		case offered && awaitAck(until, it):
			s.settle(it, true)
		case until.Err() == nil: // a wrapper has refused it
			s.requeue(it)
		default:
			ses.wayOut.failed.Store(true)
			s.settle(it, s.spare(ses, &it.ctx.AMQP))
		}
	})

	if s.keyLanes == nil {
		ses.wayOut.pending.Wait()
	}
}

// awaitAck reports whether the receiver has acknowledged an item. After until has ended, the receiver still gets a moment
// to finish its transaction.
func awaitAck(until context.Context, it *item) bool {
	patient, cancel := linger.Context(until, stopGrace)
	defer cancel()

	select {
	case <-it.msg.Acked():
		return true
	case <-it.msg.Nacked():
	case <-patient.Done():
	}

	return false
}

// leaveToStop notes an unfinished item that storeAtStop will hand over, and reports whether it has. An ordered subscription
// hands over only returned messages, because its other messages must go back together, when the channel closes.
func (s *subscription) leaveToStop(it *item) bool {
	isHandedOver := it.returned != nil || s.hasTable && !s.ordered
	if !isHandedOver || s.stopping.Err() == nil {
		return false
	}

	w := &it.session.wayOut
	w.mu.Lock()
	defer w.mu.Unlock()
	w.givenBack = append(w.givenBack, it)
	select {
	case w.news <- struct{}{}:
	default:
	}

	return true
}

// storeAtStop moves the returned messages of a stopping session to the table. It returns when the handlers have ended.
func (s *subscription) storeAtStop(ses *session) {
	ses.wayOut.pending.Wait()
	if !s.ordered { // other instances should get the remaining messages while the handlers finish here
		s.storePrefetched(ses)
		s.handOverWhileHandlersRun(ses)
	}

	s.workers.started.Wait()
	onlyFreshFollow := s.keyLanes != nil && ses.wayOut.sawFresh // returned messages come first, and there is no other consumer
	if onlyFreshFollow || !awaitAnswers(ses) {
		return
	}

	s.handOverGivenBack(ses)
	if s.ordered {
		s.storePrefetched(ses)
	}
}

// awaitAnswers reports whether the session is done with all taken deliveries. It is false if the broker does not answer.
func awaitAnswers(ses *session) bool {
	ctx, cancel := context.WithTimeout(context.Background(), stopGrace)
	defer cancel()

	return bounded(ctx, func() error { ses.needed.Wait(); return nil }, nil) == nil
}

// handOverWhileHandlersRun keeps a slow handler from holding up the messages that have not started, such as the one that waits
// for a worker. The consumer must be cancelled, or it would get them again.
func (s *subscription) handOverWhileHandlersRun(ses *session) {
	ended := make(chan struct{})
	go func() {
		s.workers.started.Wait()
		close(ended)
	}()

	for {
		select {
		case <-ses.wayOut.news:
			s.handOverGivenBack(ses)
		case <-ended:
			return
		}
	}
}

// handOverGivenBack takes the items that leaveToStop has noted, in the order of the queue. It stores the returned messages,
// and gives the others back to the broker.
func (s *subscription) handOverGivenBack(ses *session) {
	w := &ses.wayOut
	w.mu.Lock()
	givenBack := w.givenBack
	w.givenBack = nil
	w.mu.Unlock()
	slices.SortFunc(givenBack, func(a, b *item) int { return cmp.Compare(a.tag, b.tag) })

	until, cancel := context.WithTimeout(context.Background(), port.StoreGrace)
	defer cancel()
	for _, it := range givenBack {
		stored := it.returned != nil && s.storeIfReturned(until, ses, it.returned)
		if !stored && !s.ordered {
			_ = ses.ch.Nack(it.tag, false, true) // a closed channel has returned it already
		}
	}
	w.pending.Wait()
}

// storeIfReturned is false for a delivery that must go back to its queue. If the table fails, a message that is near the
// default limit is renewed, as it is without a table.
func (s *subscription) storeIfReturned(until context.Context, ses *session, d *amqp.Delivery) bool {
	if countedReturns(d) == 0 || ses.ch.IsClosed() {
		return false
	}
	if ses.wayOut.failed.Load() {
		return s.sparePrefetched(ses, d)
	}

	s.store(until, ses, d)
	return true
}

// storePrefetched stores the returned messages among those that the broker has sent, and that no one has taken.
//
// It holds back their acks, each of which would make room for another delivery. If all messages were returned ones, the
// queue may have more of those, so it cancels the consumer before the acks. Otherwise an ordered subscription keeps its
// consumer, and closing the channel returns the other messages to their places.
func (s *subscription) storePrefetched(ses *session) {
	ses.hold()
	defer ses.release(&s.owner.stats.late)
	until, cancel := context.WithTimeout(context.Background(), port.StoreGrace)
	defer cancel()

	var left []uint64 // delivery tags
	stored := false
	for d := range s.prefetched(ses, stopGrace) {
		if s.storeIfReturned(until, ses, &d) {
			stored = true
		} else {
			left = append(left, d.DeliveryTag)
		}
	}

	if !s.ordered || stored && len(left) == 0 {
		for d := range s.gather(ses, ses.cancel()) {
			if !s.storeIfReturned(until, ses, &d) {
				left = append(left, d.DeliveryTag)
			}
		}
	}
	ses.wayOut.pending.Wait()

	if !s.ordered {
		for _, tag := range left {
			_ = ses.ch.Nack(tag, false, true) // a closed channel has returned it already
		}
	}
}
