package hosted

import (
	"context"
	"sync"
)

// Send is the context of one event that a service's relay publishes through the application's decorators.
//
// An event without a reader is no failure for those decorators, which might repeat it or open a circuit breaker. So the
// publisher returns nil for it, and tells the relay here.
type Send struct {
	context.Context

	mu       sync.Mutex
	ended    bool
	unrouted error
}

type sendKey struct{}

// Value implements context.Context.
func (s *Send) Value(key any) any {
	if key != (sendKey{}) {
		return s.Context.Value(key)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return nil
	}

	return s
}

// SendOf returns nil unless a relay waits for the result of the event that has ctx. A GoChannel passes the context on to
// handlers, which may publish with it later.
func SendOf(ctx context.Context) *Send {
	s, _ := ctx.Value(sendKey{}).(*Send)
	return s
}

// NoteUnrouted reports that no queue took the event.
func (s *Send) NoteUnrouted(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unrouted = err
}

// End returns the argument of NoteUnrouted, or nil.
func (s *Send) End() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true

	return s.unrouted
}
