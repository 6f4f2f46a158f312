package transport

import (
	"context"
	"io"
	"net"
	"slices"
	"sync"
)

// Server stands in for a real broker. It keeps its queues in memory.
type Server struct {
	listener net.Listener

	mu       sync.Mutex
	queues   map[string]*queue
	bindings map[string][]*queue // by topic
	unrouted map[string][]record // by topic; they came before its first queue, and each later queue gets them
	changed  chan struct{}       // closed and replaced when a queue gets a record
}

type queue struct {
	waiting   []record
	consumers int
}

// Listen starts a server without queues, on a free local port.
func Listen() (*Server, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}

	s := &Server{
		listener: listener, changed: make(chan struct{}),
		queues: map[string]*queue{}, bindings: map[string][]*queue{}, unrouted: map[string][]record{},
	}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go s.serve(newConnection(conn))
		}
	}()

	return s, nil
}

// Address returns the host and port for New.
func (s *Server) Address() string { return s.listener.Addr().String() }

// Close refuses new connections.
func (s *Server) Close() error { return s.listener.Close() }

func (s *Server) serve(c *connection) {
	defer c.Close()
	var req request
	if c.Decode(&req) != nil {
		return
	}

	q, res := s.apply(req)
	c.Encode(res) // if the connection is broken, the next read fails
	if res.Missing {
		return
	}

	switch req.Operation {
	case consume:
		s.deliver(c, q)
	case subscribe:
		io.Copy(io.Discard, c)
		s.mu.Lock()
		q.consumers--
		s.mu.Unlock()
	}
}

// apply makes the changes of a request, and returns its queue.
func (s *Server) apply(req request) (*queue, response) {
	s.mu.Lock()
	defer s.mu.Unlock()

	bound := s.bindings[req.Topic]
	if req.Operation == toTopic {
		for _, q := range bound {
			s.insert(q, len(q.waiting), req.Records...)
		}
		if len(bound) == 0 {
			s.unrouted[req.Topic] = append(s.unrouted[req.Topic], req.Records...)
		}
		return nil, response{}
	}

	if req.Operation == declare && s.queues[req.Queue] == nil {
		s.queues[req.Queue] = new(queue)
	}
	q := s.queues[req.Queue]
	if q == nil {
		return nil, response{Missing: true}
	}

	switch req.Operation {
	case declare:
		if req.Topic != "" && !slices.Contains(bound, q) {
			s.bindings[req.Topic] = append(bound, q)
			s.insert(q, len(q.waiting), s.unrouted[req.Topic]...)
		}
	case toQueue:
		s.insert(q, len(q.waiting), req.Records...)
	case subscribe:
		q.consumers++
	}

	return q, response{Waiting: len(q.waiting), Consumers: q.consumers}
}

// insert needs the lock.
func (s *Server) insert(q *queue, at int, records ...record) {
	q.waiting = slices.Insert(q.waiting, at, records...)
	close(s.changed)
	s.changed = make(chan struct{})
}

// deliver sends records until the client leaves. A record without an ack returns to the head of its queue.
func (s *Server) deliver(c *connection, q *queue) {
	connected, disconnect := context.WithCancel(context.Background())
	answers := make(chan bool)
	go func() {
		defer close(answers)
		defer disconnect()
		for acked := false; c.Decode(&acked) == nil; {
			answers <- acked
		}
	}()

	for {
		r, ok := s.take(connected, q)
		if !ok {
			return
		}

		c.Encode(r)
		if acked := <-answers; !acked {
			r.Redelivered = true
			s.mu.Lock()
			s.insert(q, 0, r)
			s.mu.Unlock()
		}
	}
}

// take waits for a record until ctx ends.
func (s *Server) take(ctx context.Context, q *queue) (record, bool) {
	for ctx.Err() == nil {
		s.mu.Lock()
		if len(q.waiting) > 0 {
			r := q.waiting[0]
			q.waiting = q.waiting[1:]
			s.mu.Unlock()
			return r, true
		}
		changed := s.changed
		s.mu.Unlock()

		select {
		case <-changed:
		case <-ctx.Done():
		}
	}

	return record{}, false
}
