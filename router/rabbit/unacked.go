package rabbit

import (
	"maps"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Uncounted implements port.UncountedLister. RabbitMQ's depth has only the messages that it has sent to no consumer.
func (b *transport) Uncounted(queue string) (arrivals []time.Time, known bool) {
	b.subscriptions.Range(func(key, _ any) bool {
		if s, ok := key.(*subscription); ok && s.queue == queue {
			arrivals = append(arrivals, s.unacked()...)
		}
		return true
	})

	return arrivals, true
}

// unacked returns the arrival times of the deliveries that have no answer. A closed channel has returned them all.
func (s *subscription) unacked() []time.Time {
	ses := s.latest.Load()
	if ses == nil || ses.open.Err() != nil {
		return nil
	}

	ses.mu.Lock()
	defer ses.mu.Unlock()

	return slices.Collect(maps.Values(ses.arrivals))
}

// noteArrival is called as soon as the broker has sent a delivery, which may be long before take.
func (s *answers) noteArrival(d *amqp.Delivery) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.arrivals == nil {
		s.arrivals = make(map[uint64]time.Time)
	}
	s.arrivals[d.DeliveryTag] = time.Now()
}
