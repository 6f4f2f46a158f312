package cli

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// handWired writes what a consumer without a service wrote in an earlier release, which the CLI must still handle: a
// row in the registry with retry steps, retries in RabbitMQ's retry queues, and dead letters in QUEUE.dlq. It runs
// neither a collector nor a relay.
type handWired struct {
	box    *inbox.Inbox
	url    string
	queue  string          // also the consumer's name
	steps  []time.Duration // of its retry queues; without any, each failure is a dead letter
	handle func(ctx context.Context, body []byte) error
}

// registerHandWired records a consumer that is named after its queue.
func registerHandWired(t *testing.T, box *inbox.Inbox, broker, queue, deadLetterQueue string, steps ...time.Duration) {
	t.Helper()
	uri, err := amqp.ParseURI(broker)
	testkit.Must(t, err)

	row := inbox.Consumer{Name: queue, Queue: wire.QueueName(uri.Vhost, queue), KeyRule: inbox.DefaultKey.String()}
	queues := inboxlink.QueueInfo{VirtualHost: uri.Vhost, DeadLetterQueue: deadLetterQueue, RetrySteps: steps}
	testkit.Must(t, private.Of(box).RegisterQueue(t.Context(), row, queues))
}

// start consumes until stop is called or the test ends.
func (h handWired) start(t *testing.T) (stop func()) {
	t.Helper()
	channel := testkit.Channel(t, h.url)
	h.declare(t, channel)
	registerHandWired(t, h.box, h.url, h.queue, h.queue+".dlq", h.steps...)

	deliveries, err := channel.Consume(h.queue, h.queue, false, false, false, false, nil)
	testkit.Must(t, err)

	var loop sync.WaitGroup
	loop.Go(func() {
		for d := range deliveries {
			if err := h.settle(channel, d); err != nil {
				t.Error(err)
			}
		}
	})

	stop = sync.OnceFunc(func() {
		testkit.Must(t, channel.Cancel(h.queue, false))
		loop.Wait()
		h.box.Ended(context.Background(), h.queue)
	})
	t.Cleanup(stop)

	return stop
}

// declare creates the queues. It leaves those alone that a service has declared.
func (h handWired) declare(t *testing.T, channel *amqp.Channel) {
	t.Helper()
	deadLettersTo := func(queue string) amqp.Table {
		return amqp.Table{
			"x-queue-type": "quorum", "x-overflow": "reject-publish",
			"x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue, "x-dead-letter-strategy": "at-least-once",
		}
	}

	if _, err := testkit.Channel(t, h.url).QueueDeclarePassive(h.queue, true, false, false, false, nil); err != nil {
		work := deadLettersTo(h.queue + ".dlq")
		work["x-delivery-limit"] = int64(20)
		testkit.Declare(t, channel, work, h.queue)
		testkit.Declare(t, channel, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int64(-1)}, h.queue+".dlq")
	}

	for _, step := range h.steps {
		args := deadLettersTo(h.queue)
		args["x-message-ttl"] = step.Milliseconds()
		testkit.Declare(t, channel, args, wire.RetryQueue(h.queue, step))
	}
}

// settle acknowledges a delivery after its commit, or after it was copied to the first retry queue or to QUEUE.dlq.
func (h handWired) settle(channel *amqp.Channel, d amqp.Delivery) error {
	eventID, _ := d.Headers["event_id"].(string)
	claim := inbox.Claim{Consumer: h.queue, Key: cmp.Or(eventID, d.MessageId), Fingerprint: inbox.Fingerprint(d.Body)}
	_, err := h.box.Do(context.Background(), claim, func(ctx context.Context) error { return h.handle(ctx, d.Body) })
	if err == nil {
		return d.Ack(false)
	}

	facts := wire.Facts{Attempts: 1, FirstFailure: time.Now(), Queue: h.queue, RoutingKey: h.queue}
	if failure, ok := errors.AsType[*inbox.Error](err); ok {
		facts.ClaimedAt = failure.ClaimedAt
	}

	target := h.queue + ".dlq"
	if len(h.steps) > 0 && inbox.ClassOf(err) != driver.Permanent {
		target = wire.RetryQueue(h.queue, h.steps[0])
		facts.LastError = err
	} else {
		facts.Reason = err
		facts.Consumer = claim.Consumer
		facts.Key = claim.Key
		facts.Fingerprint = claim.Fingerprint
	}

	written := make(map[string]string)
	facts.Write(written)
	headers := amqp.Table{}
	maps.Copy(headers, d.Headers)
	for name, value := range written {
		headers[name] = value
	}

	failed := amqp.Publishing{
		DeliveryMode: amqp.Persistent, MessageId: d.MessageId, ContentType: d.ContentType, Timestamp: d.Timestamp,
		Headers: headers, Body: d.Body,
	}
	if err := channel.Publish("", target, false, false, failed); err != nil {
		return err
	}

	return d.Ack(false)
}

// newHandWiredDesk is newDesk with a handWired consumer in place of the service.
func newHandWiredDesk(t *testing.T, p place) *desk {
	t.Helper()
	d := newEmptyDesk(t, p)
	d.stop = d.startHandWired()

	return d
}

func (d *desk) startHandWired(steps ...time.Duration) (stop func()) {
	d.t.Helper()
	box, err := d.connect().Inbox(context.Background(), d.db, source.Options{Strict: true, Logger: silent.Logger})
	testkit.Must(d.t, err)

	return handWired{box: box, url: d.url, queue: d.queue, steps: steps, handle: d.handle}.start(d.t)
}

// retried starts the handWired consumer anew, with a message that waits for an hour in the returned retry queue.
func (d *desk) retried() (retry string, stop func()) {
	d.t.Helper()
	d.stop()
	stop = d.startHandWired(time.Hour)

	retry = wire.RetryQueue(d.queue, time.Hour)
	d.publish(d.queue, "retry-1", "x")
	d.until("it waits for its retry", func() bool { return d.depth(retry) == 1 })

	return retry, stop
}

// uncollected makes n dead letters that the handWired consumer leaves in QUEUE.dlq.
func (d *desk) uncollected(n int) {
	d.t.Helper()
	d.publishOrders(n)
	d.until("the letters are in the DLQ", func() bool { return d.depth(d.queue+".dlq") == n })
}

// collectedByHand makes n dead letters of the handWired consumer, and collects them.
func (d *desk) collectedByHand(n int) {
	d.t.Helper()
	d.uncollected(n)
	d.collect(d.queue+".dlq", n)
}

// retryAsTimer stores a retry among the timers of the outbox, as a hand-wired consumer without retry queues did.
func (s *shop) retryAsTimer(queue string, msg *message.Message, wait time.Duration) {
	s.t.Helper()
	db, err := sqldb.Open(s.t.Context(), s.db, "sekali_outbox_later")
	testkit.Must(s.t, err)

	metadata := make(url.Values)
	for name, value := range msg.Metadata {
		metadata.Set(name, value)
	}
	testkit.Must(s.t, db.Write(s.t.Context(), func(q *sqldb.Tx) error {
		q.Exec("INSERT INTO sekali_outbox_later (send_at, name, event_id, topic, uuid, metadata, payload) "+
			"VALUES (?, ?, '', ?, ?, ?, ?)", wait, outboxrow.RetryName, queue, msg.UUID, metadata.Encode(), []byte("x"))
		return nil
	}))
}
