package rabbit

// The broker limits the number of prefetched messages, but not their bytes. So the deliveries of each consumer pass a
// memory.Spool, and an item gets a worker only when its body fits into memory.Limit.

import (
	"context"
	"iter"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/memory"
)

// spool passes deliveries on until the session's channel closes. Their bodies stay within the limit only while the
// receiver takes one at a time. arrived may be nil.
func (s *subscription) spool(ses *session, deliveries <-chan amqp.Delivery, arrived func(*amqp.Delivery)) <-chan amqp.Delivery {
	spool := memory.Spool[amqp.Delivery]{
		Body:    func(d *amqp.Delivery) *[]byte { return &d.Body },
		Drop:    func(amqp.Delivery) {}, // closing the channel returns it
		Arrived: arrived,
		Logger:  s.log,
	}

	return spool.Start(ses.open, deliveries)
}

// gather reads sequences to their ends, as slices.Collect would, but keeps the bodies within the limit.
func (s *subscription) gather(ses *session, sequences ...iter.Seq[amqp.Delivery]) <-chan amqp.Delivery {
	in := make(chan amqp.Delivery)
	defer close(in)
	gathered := s.spool(ses, in, nil)
	for _, deliveries := range sequences {
		for d := range deliveries {
			select {
			case in <- d:
			case <-ses.open.Done():
			}
		}
	}

	return gathered
}

// awaitMemory returns when the item's body is counted, or ctx has ended.
func (it *item) awaitMemory(ctx context.Context) {
	if it.subscription.bodies.Take(ctx, it.size) {
		it.counted.Store(true)
	}
}

// releaseMemory may be called more than once.
func (it *item) releaseMemory() {
	if it.counted.Swap(false) {
		it.subscription.bodies.Release(it.size)
	}
}
