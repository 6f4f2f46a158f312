package rabbit

import (
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// ReadAhead as a Prefetch lets a Concurrency of 1 fetch 20 messages ahead, so that none waits for the broker. Messages
// that a quorum queue has taken back twice come alone, because one of them may crash the process. A message that is
// returned can be overtaken. With another Concurrency, or with OrderBy, ReadAhead means the default.
const ReadAhead = -1

// aheadPrefetch messages, each of which takes the default Deadline, stay within the broker's default consumer timeout.
const aheadPrefetch = 20

// resolveReadAhead replaces ReadAhead by a number, and reports whether it applies.
func (c *SubscriberConfig) resolveReadAhead() bool {
	if c.Prefetch != ReadAhead {
		return false
	}

	// Each restart counts twice against a message that crashes the process, and once against those behind it.
	const lowestLimit = 8
	lowLimit := c.Topology != nil && c.Topology.DeliveryLimit > 0 && c.Topology.DeliveryLimit < lowestLimit
	if c.Prefetch = 0; c.Concurrency <= 1 && c.OrderBy == nil && !lowLimit {
		c.Prefetch = aheadPrefetch
	}
	return c.Prefetch != 0
}

// mustNarrow reports whether the consumer of one loop must be opened again with a prefetch of 1. It does not start so,
// as other consumers do: in RabbitMQ 3, a classic queue with a single active consumer stops if that one is replaced.
// Only a quorum queue counts returns.
func (s *subscription) mustNarrow(ses *session, d *amqp.Delivery) bool {
	if !s.owner.ahead || s.careful.active || !isSuspect(d) || s.readsLetters(ses) {
		return false
	}

	s.careful.begin()
	return true
}

// isSuspect reports whether the queue has counted at least suspectReturns for a delivery.
func isSuspect(d *amqp.Delivery) bool {
	n, _ := letter.Int(d.Headers["x-delivery-count"])
	return d.Redelivered && n >= suspectReturns
}

// narrow ends the session with the wide prefetch.
func (s *subscription) narrow(ses *session) {
	s.log.Info("messages that came back twice now run alone, because one of them may crash the process")
	s.careful.narrows = false
	s.endInOrder(ses)
}

// endInOrder closes the channel after its running handlers, which returns the other deliveries to their places.
func (s *subscription) endInOrder(ses *session) {
	s.alive.End(nil) // this wait is for handlers, and says nothing about the broker
	defer s.alive.Begin()

	ended := make(chan struct{})
	s.sessions.Go(func() { defer close(ended); s.end(ses) })
	select {
	case <-ended:
	case <-s.stopping.Done():
	}
}

// widenBeforeAck has the consumer replaced while no handler runs and no other delivery is under way. So the order
// stays, and a queue with a single active consumer can pass to another instance without an overlap.
func (s *subscription) widenBeforeAck(it *item) {
	done := make(chan struct{})
	select {
	case s.careful.idle <- done:
		<-done
	case <-it.session.until.Done():
	}
}
