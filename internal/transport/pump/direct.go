package pump

import (
	"context"
	"maps"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Handler takes the messages of a subscription in place of its channel, which is still closed at the end. It must ack or
// nack each message before it returns or ends its goroutine, and must not panic.
type Handler = func(msg *message.Message)

// Direct is a subscriber that can call a handler itself. That saves the goroutines and channels which Watermill's router
// has for each message.
type Direct interface {
	message.Subscriber
	// SetHandler gives a topic its Handler. Call it before Subscribe.
	SetHandler(topic string, h Handler)
	// Abandoned counts the handlers that have outlasted the CloseTimeout.
	Abandoned() int64
}

// SetHandler implements Direct.
func (s *Subscriber) SetHandler(topic string, h Handler) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.handlers[topic] = h
}

// Abandoned implements Direct.
func (s *Subscriber) Abandoned() int64 { return s.abandoned.Load() }

// start gives an entry to the idle worker, or else to a new one. It never blocks.
func (f *Feed) start(e *entry) {
	select {
	case f.toIdle <- e:
	default:
		go f.work(e)
	}
}

// work calls the handler for one entry after the other, until it gets none.
func (f *Feed) work(e *entry) {
	defer func() {
		if e != nil { // the handler has called runtime.Goexit
			go f.work(e)
		}
	}()

	for ; e != nil; e = f.awaitNext() {
		f.finish(e, f.call(e))
	}
}

// awaitNext returns a worker's next entry, or nil if the worker should end. One worker waits while no entry is ready.
// Otherwise, on a source that awaits each ack, every message would have to grow the stack of a new goroutine.
func (f *Feed) awaitNext() *entry {
	if e := f.next(); e != nil {
		return e
	}
	if f.hasIdle.Swap(true) {
		return nil
	}
	defer f.hasIdle.Store(false)

	select {
	case e := <-f.toIdle:
		return e
	case <-f.Stopping.Done():
		return nil
	}
}

// call delivers an entry until it is acked, or its delivery stops.
func (f *Feed) call(e *entry) (acked bool) {
	if e.last == nil {
		if e.Delivery.Stopping.Err() != nil {
			return false
		}
		f.callOnce(e)
	}

	for ; ; f.callOnce(e) {
		select {
		case <-e.last.Acked():
			return true
		default:
		}
		if !e.awaitRedelivery() {
			return false
		}
	}
}

func (f *Feed) callOnce(e *entry) {
	ctx, cancel := context.WithCancel(f.alive)
	defer cancel()

	e.last = e.copyIn(ctx)
	f.handler(e.last)
}

// awaitHandlers returns when all entries are done. After the CloseTimeout, it gives up on running handlers.
func (f *Feed) awaitHandlers() {
	for {
		f.mu.Lock()
		left := slices.Collect(maps.Keys(f.unsettled))
		f.mu.Unlock()

		if len(left) == 0 || f.alive.Err() != nil {
			for _, e := range left {
				e.done.Do(func() { e.Done(false) })
			}
			return
		}

		select {
		case <-f.wake:
		case <-f.alive.Done():
		}
		if f.alive.Err() != nil {
			f.abandoned = int64(len(left))
		}
	}
}
