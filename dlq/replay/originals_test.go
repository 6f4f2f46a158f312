package replay_test

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/service"
)

// loseARetry lets stock publish an event to itself, which waits for its retry when the database is restored. It returns
// the count of that event's effects.
func (r *rig) loseARetry(eventID func(string) string) *atomic.Int64 {
	r.t.Helper()
	var effects atomic.Int64
	var fixed atomic.Bool
	first := r.stock.handle
	r.stock.handle = func(app *service.App) {
		first(app)
		service.Handle(app, reserved, func(context.Context, string) error {
			if !fixed.Load() {
				return errors.New("the warehouse is closed")
			}
			effects.Add(1)
			return nil
		}, service.Options{})
	}
	r.reservesWith(eventID)

	r.start().process(1)
	r.stock.await("SELECT count(retry_at) FROM sekali_receipts", 1)
	r.stock.await("SELECT count(*) FROM sekali_queued", 1)
	r.loseAll(1)
	testkit.Exec(r.t, r.stock.db, "DELETE FROM sekali_receipts")
	fixed.Store(true)

	return &effects
}

// moveToRetryQueue waits for n stored retries of a topic, and puts them into RabbitMQ, where an earlier release kept them.
func (r *rig) moveToRetryQueue(topic string, n int) {
	r.t.Helper()
	ctx, b := r.t.Context(), r.config.Broker
	queue := b.Queue(topic)
	declarer, _ := broker.As[broker.Declarer](b)
	testkit.Must(r.t, declarer.Declare(ctx, topic, queue))
	r.declareRetryQueue(queue, time.Hour)

	r.stock.await("SELECT count(*) FROM sekali_queued", n)
	table, err := queued.Open(ctx, r.stock.db)
	testkit.Must(r.t, err)

	// The rows become due in a queue that the running service does not read.
	holder := queued.Holder{Queue: queued.NewQueue(table, b.Name(), "unread"), Name: "test"}
	testkit.Must(r.t, table.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("UPDATE sekali_queued SET topic = 'unread'")
		holder.MakeDue(q, outboxrow.HasFailed)
		return nil
	}))

	var pages []queued.Page
	for range n {
		pages, err = holder.Exchange(ctx, pages, queued.Demand{Pages: 1})
		if err != nil || len(pages) != 1 {
			r.t.Fatalf("took %d stored retries, want 1: %v", len(pages), err)
		}

		row := pages[0].Row
		released, metadata := letter.Held{Metadata: row.Message.Metadata, Delivery: row.AMQP}.Release(ctx, queue)
		msg := message.NewMessageWithContext(released, row.Message.UUID, row.Message.Payload)
		msg.Metadata = metadata
		testkit.Must(r.t, b.ToQueues().PublishEach(released, wire.RetryQueue(queue, time.Hour), msg)[0])
	}
	_, err = holder.Exchange(ctx, pages, queued.Demand{})
	testkit.Must(r.t, err)
}

// declareRetryQueue creates a retry queue as an earlier release did.
func (r *rig) declareRetryQueue(queue string, step time.Duration) {
	r.t.Helper()
	queueType := testkit.Size("classic", "quorum")
	args := amqp.Table{
		"x-queue-type": queueType, "x-message-ttl": step.Milliseconds(),
		"x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue,
	}
	if queueType == "quorum" {
		args["x-dead-letter-strategy"] = "at-least-once"
		args["x-overflow"] = "reject-publish"
	}

	testkit.Declare(r.t, testkit.Channel(r.t, r.rabbitURL), args, wire.RetryQueue(queue, step))
}

// stored counts the retries and the uncollected dead letters.
func (n *node) stored() int { return testkit.Count(n.t, n.db, "SELECT count(*) FROM sekali_queued") }

func randomID(string) string { return rand.Text() }

// rabbitRig also returns a func that moves the one message of a queue to another.
func rabbitRig(t *testing.T) (r *rig, move func(from, to string)) {
	t.Helper()
	url := testkit.NewVirtualHost(t)
	r = newRig(t, "sqlite", func(t *testing.T) connect { return rabbitAt(t, url) })
	r.rabbitURL = url

	return r, func(from, to string) {
		conn, err := amqp.Dial(url)
		testkit.Must(t, err)
		defer conn.Close()
		ch, err := conn.Channel()
		testkit.Must(t, err)
		testkit.Must(t, ch.Confirm(false))

		d, found, err := ch.Get(from, true)
		if err != nil || !found {
			t.Fatalf("%s has no message: %v", from, err)
		}
		confirm, err := ch.PublishWithDeferredConfirm("", to, true, false,
			amqp.Publishing{Headers: d.Headers, Body: d.Body, MessageId: d.MessageId, ContentType: d.ContentType})
		testkit.Must(t, err)
		confirm.Wait()
	}
}

// lateReturns is a broker whose first count after a peek lacks the peeked messages, as on a busy RabbitMQ.
type lateReturns struct {
	broker.Broker

	peeked sync.Map // by queue
}

func (b *lateReturns) Unwrap() broker.Broker { return b.Broker }

func (b *lateReturns) Peek(ctx context.Context, queue string, n int) ([]message.Metadata, error) {
	defer b.peeked.Store(queue, true)
	return port.Peek(ctx, b.Broker, queue, n)
}

func (b *lateReturns) Count(ctx context.Context, queue string) (broker.Count, error) {
	counter, _ := broker.As[broker.Counter](b.Broker)
	n, err := counter.Count(ctx, queue)
	if _, hidden := b.peeked.LoadAndDelete(queue); hidden {
		n.Waiting = 0
	}
	return n, err
}

func TestALostEventInARetryQueueDoesNotRunBesideItsRepeat(t *testing.T) {
	testkit.FullOnly(t)
	r, move := rabbitRig(t)
	effects := r.loseARetry(randomID)
	r.moveToRetryQueue(reserved.Name, 1)
	r.config.Broker = &lateReturns{Broker: r.config.Broker}
	queue := r.config.Broker.Queue(reserved.Name)

	r.recoveryTimesOut("--skip retries", queue+".retry.1h")
	r.stock.stop()
	move(queue+".retry.1h", queue)
	r.recoveryEnds(replay.Recovery{}, false, "withholds 1 event of the lost period")
	if n := effects.Load(); n != 1 {
		t.Errorf("%d effects", n)
	}
}

func TestARetryThatWasRepeatedUnderItsIDHoldsNoService(t *testing.T) {
	testkit.FullOnly(t)
	r, _ := rabbitRig(t)
	r.loseARetry(nil)
	r.moveToRetryQueue(reserved.Name, 1)
	r.recoveryEnds(replay.Recovery{Wait: time.Minute}, true, "Recovered")

	counter, _ := r.config.Broker.(broker.Counter)
	if n, err := counter.Count(t.Context(), r.config.Broker.Queue(reserved.Name)+".retry.1h"); n.Waiting != 1 {
		t.Errorf("the retry queue has %d messages: %v", n.Waiting, err)
	}
}

func TestALostEventInADeadLetterQueueIsNamed(t *testing.T) {
	testkit.FullOnly(t)
	r, move := rabbitRig(t)
	r.loseARetry(randomID)
	r.moveToRetryQueue(reserved.Name, 1)
	queue := r.config.Broker.Queue(reserved.Name)
	move(queue+".retry.1h", queue+".dlq")

	r.recoveryEnds(replay.Recovery{}, false, "1 event of the lost period as dead letters", "discard one version")
}

// A backup has such a retry if it is newer than the backup of the event's producer.
func TestALostEventAmongTheRetriesOfABackupIsWithheld(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t, "sqlite", uncounted)
	r.loseARetry(randomID)

	r.recoveryEnds(replay.Recovery{}, false, "withholds 1 event of the lost period")
	if n := r.stock.stored(); n != 0 {
		t.Errorf("%d retries are left", n)
	}
}
