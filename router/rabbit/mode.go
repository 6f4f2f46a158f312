package rabbit

import (
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/router/internal/dropin"
)

// mode is what a subscription is for. It is fixed when the subscription is made, so every goroutine may read it.
//
// The zero value runs messages concurrently, and replaces its consumer whenever it needs another prefetch. The fields name
// the departures from that. They combine: a Watermill application with Options.Lane is ordered, a drop-in, and has key lanes.
type mode struct {
	// ordered subscriptions keep one consumer until its channel closes. After a cancel, a queue with a single active
	// consumer would give later messages to another instance while earlier ones are still here.
	ordered bool

	forLetters bool             // a Broker has made it for a dead letter queue, see collecting.go
	stored     bool             // a Broker has made it for a topic
	inService  bool             // its messages go to a consumer of a service
	hasTable   bool             // returned messages can move to a table, see returned.go
	dropin     *dropin.Settings // nil unless it takes the place of watermill-amqp's subscription
	keyLanes   *keyLanes        // nil unless the queue has key lanes
}

func modeOf(s *Subscriber, queue string, consumer inbound.Consumer) mode {
	own := s.dropin
	inOrder := own != nil && own.InOrder

	return mode{
		ordered:    s.config.OrderBy != nil || s.config.Concurrency == 1 || inOrder || s.turnOf != nil,
		forLetters: s.forLetters,
		stored:     s.stored,
		inService:  consumer.Probe != nil,
		hasTable:   s.stored || consumer.ProbeTable != nil,
		dropin:     own,
		keyLanes:   keyLanesOf(s, queue),
	}
}

// offersInOrder reports whether the receiver must get the messages in the order of the queue, also with several workers.
func (m *mode) offersInOrder() bool {
	return m.forLetters || m.keyLanes != nil || m.dropin != nil && m.dropin.InOrder
}

// hasLanes reports whether the application keeps the order of each lane in its database, also through retries.
func (m *mode) hasLanes() bool { return m.keyLanes != nil || m.dropin != nil && m.dropin.Lanes }

// neverNacks reports whether only a closed channel may return a delivery. The receiver of a service's key lanes repeats a
// failed message itself, and gives it back only when its session has ended. A nack would then let its lane pass it.
func (m *mode) neverNacks() bool { return m.keyLanes != nil && m.dropin == nil }

// cancelsAtStop reports whether the contexts of messages end as soon as the subscription stops.
func (m *mode) cancelsAtStop() bool { return m.dropin != nil && m.dropin.CancelAtStop }
