package rabbit

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

// workers limits how many messages of a subscription are with handlers. It is safe for concurrent use.
//
// A worker is a place in busy. Each item that gets one has a goroutine to itself, which a handler may block or end. That
// goroutine then takes further items, because a new one would have to grow its stack again.
type workers struct {
	busy    chan struct{}  // has a place for each worker
	toIdle  chan *item     // unbuffered, see work
	lanes   lanes          // unused without SubscriberConfig.OrderBy
	started sync.WaitGroup // the items between start and leave
	running atomic.Int64   // handlers
	next    lookahead
}

func newWorkers(n int) workers {
	return workers{busy: make(chan struct{}, n), toIdle: make(chan *item), lanes: lanes{waiting: make(map[string][]*item)}}
}

// goroutineLife is how long a goroutine takes items. After that time, an idle subscription has none for its workers.
const goroutineLife = 5 * time.Second

// start delivers an item that has a worker. It never blocks.
func (s *subscription) start(it *item) {
	s.workers.started.Add(1)
	select {
	case s.workers.toIdle <- it:
	default:
		go s.work(it)
	}
}

// startInTurn is start. If the order must hold, it returns only when the item has been offered.
func (s *subscription) startInTurn(it *item) {
	inOrder := s.offersInOrder() || s.collector.seen.Load()
	if !inOrder || it.unreadable {
		s.start(it)
		return
	}

	it.offered = make(chan struct{})
	s.start(it)
	<-it.offered
}

// work delivers one item after the other.
func (s *subscription) work(it *item) {
	// The garbage collector halves a stack of which less than a quarter is in use, and a message needs 16 KiB.
	var quarter [4 << 10]byte
	runtime.KeepAlive(&quarter)

	life, cancel := context.WithTimeout(s.stopping, goroutineLife)
	defer cancel()

	var handling atomic.Pointer[item]
	unwatch := context.AfterFunc(s.messages, func() { s.finishOnce(&handling) }) // a handler that hangs keeps this goroutine
	defer unwatch()

	for {
		s.deliver(it, &handling)
		select {
		case it = <-s.workers.toIdle:
		case <-life.Done():
			return
		}
	}
}

// deliver delivers one message, and settles it as its handler says. handling has the item while a direct handler runs.
func (s *subscription) deliver(it *item, handling *atomic.Pointer[item]) {
	if s.rejects(it) {
		s.requeue(it)
		s.leave(it)
		return
	}
	if !s.offer(it) {
		s.settle(it, s.spare(it.session, &it.ctx.AMQP))
		s.leave(it)
		return
	}

	s.owner.stats.delivered.Add(1)
	s.workers.running.Add(1)
	if s.receiver.direct == nil {
		s.finish(it)
		return
	}

	handling.Store(it)
	defer s.finishOnce(handling)
	if s.messages.Err() == nil { // otherwise the watch in work may have missed the item
		s.receiver.direct(it.msg)
	}
}

// finishOnce finishes the item in handling, unless another call has taken it.
func (s *subscription) finishOnce(handling *atomic.Pointer[item]) {
	if it := handling.Swap(nil); it != nil {
		s.finish(it)
	}
}

// offer reports whether a handler takes the item before its channel or the subscription ends.
func (s *subscription) offer(it *item) bool {
	if it.offered != nil {
		defer close(it.offered)
	}

	until := it.ctx.AMQP.Until
	if s.receiver.direct != nil {
		return until.Err() == nil
	}
	if until.Err() != nil {
		return s.offerAtStop(it)
	}

	var out chan<- *message.Message = s.receiver.out
	if it.unreadable {
		out = s.dropin.Unreadable
	}

	select {
	case out <- it.msg:
		return true
	case <-until.Done():
		return s.offerAtStop(it)
	}
}

// finish waits for the answer of a handler, and passes it on.
func (s *subscription) finish(it *item) {
	defer s.leave(it)
	defer s.workers.running.Add(-1)

	select {
	case <-it.msg.Acked():
		if !s.acceptsAck(it) {
			s.requeue(it)
			return
		}
		s.owner.stats.acked.Add(1)
		s.receiver.nacks.Store(0)
		if it.widens {
			s.widenBeforeAck(it)
		}
		s.settle(it, true)
	case <-it.msg.Nacked():
		s.requeue(it)
	case <-s.messages.Done():
		if s.spareLetter(it.session, &it.ctx.AMQP) {
			s.settle(it, true)
			return
		}
		it.session.needed.Done() // the broker returns it when the channel is closed
	}
}

// leave ends what start began. It gives the worker of an item to the next one in its lane, or frees it.
func (s *subscription) leave(it *item) {
	defer s.workers.started.Done()

	it.releaseMemory()
	if next := s.behind(it); next != nil {
		s.start(next)
	} else {
		<-s.workers.busy
	}
}

// giveBack returns an item that got no worker, and those behind it in its lane. A collector that stops still gets them.
func (s *subscription) giveBack(it *item) {
	if s.storesAtStop(it.session) {
		s.startAtStop(it)
		return
	}

	for ; it != nil; it = s.behind(it) {
		s.settle(it, s.spare(it.session, &it.ctx.AMQP))
	}
}

// behind returns the next item of a lane, or nil.
func (s *subscription) behind(it *item) *item {
	if s.owner.config.OrderBy == nil {
		return nil
	}
	return s.workers.lanes.next(it)
}
