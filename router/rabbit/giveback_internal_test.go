package rabbit

import (
	"context"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/internal/dropin"
)

// A subscription that stops returns the deliveries that no handler has processed. Near the delivery limit, it
// publishes a copy and acknowledges the delivery. Each of these ways must return the delivery if there is no copy.
func TestAnUnprocessedDeliveryIsAcknowledgedOnlyIfItsQueueHasACopy(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, nil, "orders")
	testkit.Declare(t, ch, amqp.Table{"x-max-length": 0, "x-overflow": "reject-publish"}, "full")
	closed := testkit.Channel(t, url)
	testkit.Must(t, closed.Close())

	pub, _ := publisherAt(t, url, 1)
	_, err := pub.wire.conn.publish.get(t.Context()) // the short timeout of a copy need not cover the connect
	testkit.Must(t, err)
	owner, err := NewSubscriber(pub.wire.conn, SubscriberConfig{})
	testkit.Must(t, err)
	defer owner.Close()
	ended, cancel := context.WithCancel(t.Context())
	cancel()

	ways := map[string]func(*subscription, *session, *amqp.Delivery){
		"it got no worker": func(s *subscription, ses *session, d *amqp.Delivery) { s.giveBack(s.take(ses.until, ses, d)) },
		"it got no handler": func(s *subscription, ses *session, d *amqp.Delivery) {
			s.workers.busy <- struct{}{}
			s.start(s.take(ses.until, ses, d))
			s.workers.started.Wait()
		},
		"a service nacked it": func(s *subscription, ses *session, d *amqp.Delivery) {
			s.dropin = &dropin.Settings{}
			s.requeue(s.take(ses.until, ses, d))
		},
		"it was only prefetched": func(s *subscription, ses *session, d *amqp.Delivery) {
			if !s.sparePrefetched(ses, d) {
				d.Nack(false, true)
			}
		},
	}
	for name, c := range map[string]struct {
		queue   string
		from    *amqp.Channel
		returns int64
		copied  bool
	}{
		"the copy is confirmed":      {"orders", ch, 10, true},
		"the copy is refused":        {"full", ch, 10, false},
		"the queue is gone":          {"deleted", ch, 10, false},
		"the limit is far":           {"orders", ch, 1, false},
		"the broker has returned it": {"orders", closed, 10, false},
	} {
		for way, giveBack := range ways {
			t.Run(way+", and "+name, func(t *testing.T) {
				s := newSubscription(t.Context(), owner, c.queue, c.queue)
				defer s.abandon()
				s.suspension.consumer.Store(&inbound.Consumer{Probe: func(context.Context) error { return nil }})

				frames := newLedger(t)
				frames.deliver(1, false)
				frames.answered[1] = c.copied // the ledger fails the test at any other answer
				ses := &session{ch: c.from, until: ended, wanted: ended}
				ses.to = frames

				giveBack(s, ses, &amqp.Delivery{
					Acknowledger: frames, DeliveryTag: 1, Body: []byte("a"),
					Redelivered: true, Headers: amqp.Table{"x-delivery-count": c.returns},
				})
				ses.needed.Wait()

				frames.lock.Lock()
				defer frames.lock.Unlock()
				if frames.frames != 1 || len(s.workers.busy) > 0 {
					t.Errorf("the delivery got %d answers, and keeps %d workers", frames.frames, len(s.workers.busy))
				}
				if c.copied {
					expectQueue(t, ch, "a")
				} else {
					expectQueue(t, ch)
				}
			})
		}
	}
}
