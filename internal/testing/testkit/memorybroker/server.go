// Package memorybroker is a durable broker in memory, with the faults that real brokers and their clients have.
package memorybroker

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Faults of a Server. With the zero value, it passes brokertest.
type Faults struct {
	// DropsKnownCopies confirms and drops a message to a queue if any message had its UUID. Transports may do that.
	DropsKnownCopies bool
	// DropsKnownEvents does so for topics.
	DropsKnownEvents bool
	// Change changes each message that is stored. An error is the result of its publish.
	Change func(msg *message.Message, toQueue bool) error
	// Escape changes the names of queues and topics.
	Escape func(name string) string
	// InventsUUIDs gives each delivery of a message without a UUID a new one.
	InventsUUIDs bool
	// Groups makes a lane of each ordered group, and has no private queues, as Kafka. Transports may do that.
	Groups bool
	// ClaimsExpiration and ClaimsRedeliveries declare abilities that the server lacks.
	ClaimsExpiration, ClaimsRedeliveries bool

	// AcksEarly acks a message at its delivery, and takes that back unless the consumer dies.
	AcksEarly bool
	// AcksEarlierOnes acks all earlier messages with a message, as a commit of an offset does.
	AcksEarlierOnes bool
	// AcksAfter acks a message that is held for so long.
	AcksAfter time.Duration
	// AtClose and AtRestart say whether each message counts as acked after a Close of a Broker, or a Stop.
	AtClose, AtRestart func(acked bool) bool

	// InOutage replaces the result of a publish while the server is stopped.
	InOutage func(notSent error) error
	// Buffers stores such a message all the same.
	Buffers bool
	// AlwaysReady hides an outage.
	AlwaysReady bool
	// PublishersGiveUp and SubscribersGiveUp never reconnect.
	PublishersGiveUp, SubscribersGiveUp bool
}

// Server is what all connections share. Each service has a queue for each topic, from its first subscription on.
type Server struct {
	faults Faults

	mu       sync.Mutex
	queues   map[string][]*entry
	bindings map[string][]string // queues by topic
	known    map[string]bool     // UUIDs
	changed  chan struct{}       // closed and replaced by each change
	stopped  bool
	run      context.Context // ends at Stop
	stop     context.CancelFunc
}

type entry struct {
	msg    *message.Message
	topic  string
	acked  bool
	holder context.Context // the message is taken until this ends
}

// New returns a running server.
func New(f Faults) *Server {
	s := &Server{
		faults: f, queues: map[string][]*entry{}, bindings: map[string][]string{}, known: map[string]bool{},
		changed: make(chan struct{}),
	}
	s.Start()

	return s
}

// Start starts a stopped server.
func (s *Server) Start() {
	s.change(func() { s.stopped = false; s.run, s.stop = context.WithCancel(context.Background()) })
}

// Stop ends all connections. The messages stay.
func (s *Server) Stop() {
	s.change(func() { s.stopped = true; s.stop(); s.reset(s.faults.AtRestart) })
}

// Stored returns what a queue has got so far, as it is on the wire.
func (s *Server) Stored(queue string) (msgs []*message.Message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range s.queues[queue] {
		msgs = append(msgs, e.msg.Copy())
	}

	return msgs
}

func (s *Server) change(fn func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fn()
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *Server) reset(acked func(bool) bool) {
	for _, entries := range s.queues {
		for _, e := range entries {
			if acked != nil {
				e.acked = acked(e.acked)
			}
		}
	}
}

func (s *Server) escape(name string) string {
	if s.faults.Escape != nil {
		return s.faults.Escape(name)
	}

	return name
}

// take returns the first free message of a queue, or else the channel that announces a change.
func (s *Server) take(holder context.Context, queue string) (*entry, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, e := range s.queues[queue] {
		if !s.stopped && !e.acked && (e.holder == nil || e.holder.Err() != nil) {
			e.holder, e.acked = holder, s.faults.AcksEarly //nolint:fatcontext // stored, not nested
			return e, nil
		}
	}

	return nil, s.changed
}

// settle needs s.mu.
func (s *Server) settle(queue string, e *entry, acked bool) {
	e.acked, e.holder = acked, nil
	if entries := s.queues[queue]; acked && s.faults.AcksEarlierOnes {
		for _, earlier := range entries[:slices.Index(entries, e)] {
			earlier.acked = true
		}
	}
}
