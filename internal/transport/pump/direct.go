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

// work calls the handler for one entry after the other, until none is ready.
func (f *Feed) work(e *entry) {
	defer func() {
		if e != nil { // the handler has called runtime.Goexit
			go f.work(e)
		}
	}()

	for ; e != nil; e = f.next() {
		f.finish(e, f.call(e))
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
