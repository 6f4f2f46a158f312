// Package transport is a broker in memory, and its transport. It uses only public names of Sekali. Unlike RabbitMQ's
// default, a topic is no queue here, and nothing can be delayed.
package transport

import (
	"context"
	"slices"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Server is what all connections share.
type Server struct {
	mu       sync.Mutex
	queues   map[string]*queue
	bindings map[string][]string // queues by topic
}

type queue struct {
	waiting   []stored
	consumers int
	changed   chan struct{} // closed and replaced when a message comes
}

type stored struct {
	msg         *message.Message
	topic       string
	redelivered bool
}

// NewServer returns a server without queues.
func NewServer() *Server {
	return &Server{queues: map[string]*queue{}, bindings: map[string][]string{}}
}

func (s *Server) create(name, topic string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.queues[name] == nil {
		s.queues[name] = &queue{changed: make(chan struct{})}
	}
	if topic != "" && !slices.Contains(s.bindings[topic], name) {
		s.bindings[topic] = append(s.bindings[topic], name)
	}
}

func (s *Server) bound(topic string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()

	return slices.Clone(s.bindings[topic])
}

// with calls fn, and reports whether the queue exists.
func (s *Server) with(name string, fn func(q *queue)) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	q := s.queues[name]
	if q != nil {
		fn(q)
	}

	return q != nil
}

func (s *Server) put(name string, m stored) bool {
	return s.with(name, func(q *queue) {
		q.waiting = append(q.waiting, m)
		close(q.changed)
		q.changed = make(chan struct{})
	})
}

// take waits for a message until ctx ends.
func (s *Server) take(ctx context.Context, name string) (m stored, ok bool) {
	for ctx.Err() == nil {
		var changed chan struct{}
		s.with(name, func(q *queue) {
			if changed, ok = q.changed, len(q.waiting) > 0; ok {
				m, q.waiting = q.waiting[0], q.waiting[1:]
			}
		})
		if ok {
			return m, true
		}

		select {
		case <-changed:
		case <-ctx.Done():
		}
	}

	return m, false
}
