package router_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// effects writes one row for each message, with one statement.
func effects(ctx context.Context, msgs []*message.Message) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	names := make([]string, len(msgs))
	for i, msg := range msgs {
		names[i] = string(msg.Payload)
	}
	_, err = tx.ExecContext(ctx, "INSERT INTO effects SELECT unnest(string_to_array($1, ','))", joined(names))
	return err
}

func joined(names []string) (s string) {
	for i, name := range names {
		if i > 0 {
			s += ","
		}
		s += name
	}
	return s
}

// batches runs a service with a batch handler.
func (r *rig) batches(b *inbox.Inbox, h middleware.BatchHandler) (stop func()) {
	r.Helper()
	return r.batchesBy(b, nil, h)
}

// batchesBy is batches with a func for the stack's BatchBy.
func (r *rig) batchesBy(b *inbox.Inbox, by func(*message.Message) string, h middleware.BatchHandler) (stop func()) {
	r.Helper()
	config := router.Config{Topology: quick(), Logger: r.log.Logger(), CloseTimeout: patience}
	config.Stack.BatchBy = by
	svc, err := router.New(r.broker, b, config)
	r.must(err)
	r.must(svc.HandleBatch(queue, h))
	return r.run(svc)
}

// flood sends copies of n events as fast as the broker accepts them.
func (r *rig) flood(n, copies int) {
	r.Helper()
	var sent []*amqp.DeferredConfirmation
	for i := range n * copies {
		p := event(fmt.Sprintf("event-%d", i%n), fmt.Sprintf("effect-%d", i%n))
		p.DeliveryMode = amqp.Persistent
		c, err := r.raw.PublishWithDeferredConfirmWithContext(r.Context(), "", queue, true, false, p)
		r.must(err)
		sent = append(sent, c)
	}
	for _, c := range sent {
		ok, err := c.WaitContext(r.Context())
		r.must(err)
		if !ok {
			r.Fatal("the broker refused a message")
		}
	}
}

// noDeadLetter does not look at the queue itself: RabbitMQ forgets acknowledgements that come right before
// the channel is closed, if there are more than 32. The messages come again then, and are skipped.
func (r *rig) noDeadLetter() {
	r.Helper()
	if n := r.ready(rabbit.DeadLetterQueue(queue)); n != 0 {
		r.Errorf("%d dead letters", n)
	}
}

func TestBatchesTakeEffectOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var e events
	var sizes []int
	messages := testkit.Size(300, 2000)
	r.declare(queue)
	r.flood(messages, 2)

	var arrived atomic.Int64
	countArrival := func(*message.Message) string {
		arrived.Add(1)
		return ""
	}
	stop := r.batchesBy(r.box("test", 4, &e), countArrival, func(ctx context.Context, msgs []*message.Message) error {
		// A batch has the messages that came during the one before, so a slow broker would keep all batches small.
		if !testkit.Poll(patience, func() bool { return arrived.Load() >= 100 }) {
			t.Errorf("only %d messages came during the first batch", arrived.Load())
		}

		sizes = append(sizes, len(msgs))
		return effects(ctx, msgs)
	})
	r.reaches("settled copies", 2*messages, func() int { return settled(&e) })
	stop()
	r.effects(messages)
	r.noDeadLetter()
	if most := slices.Max(sizes); most < 20 {
		t.Errorf("the largest of %d batches had %d messages", len(sizes), most)
	}
}

// A message that fails for good takes no other message with it, and its dead letter looks as that of any
// other handler.
func TestBatchWithAMessageThatFails(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, named := range []bool{false, true} {
		t.Run(fmt.Sprint("named ", named), func(t *testing.T) { batchWithAMessageThatFails(t, named) })
	}
}

func batchWithAMessageThatFails(t *testing.T, named bool) {
	t.Helper()
	r := newRig(t)
	var e events
	bad := errors.New("no such item")
	stop := r.batches(r.box("test", 8, &e), func(ctx context.Context, msgs []*message.Message) error {
		for i, msg := range msgs {
			if string(msg.Payload) != "effect-77" {
				continue
			}
			if named {
				return inbox.Failures{i: inbox.Permanent(bad)}
			}
			return inbox.Permanent(bad)
		}
		return effects(ctx, msgs)
	})
	r.flood(500, 1)
	letter := r.letter()
	if id := letter.Headers["event_id"]; id != "event-77" {
		t.Errorf("dead letter of %v", id)
	}
	r.says(fmt.Sprint(letter.Headers), `sekali-reason:handle orders.stock/"event-77": no such item `, "sekali-attempt:1")
	r.eventually("the others are processed", func() bool { return e.of(inbox.Processed) == 499 })
	stop()
	r.effects(499)
	r.noDeadLetter()
}

// Many messages of a batch can fail while others succeed. That is no reason to pause the consumer.
func TestBatchWithManyMessagesThatFail(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var e events
	r.declare(queue)
	n := testkit.Size(200, 500)
	r.flood(n, 1)
	stop := r.batches(r.box("test", 8, &e), func(ctx context.Context, msgs []*message.Message) error {
		failed := inbox.Failures{}
		for i, msg := range msgs {
			if strings.HasSuffix(string(msg.Payload), "7") {
				failed[i] = inbox.Permanent(errors.New("no such item"))
			}
		}
		if len(failed) == 0 {
			return effects(ctx, msgs)
		}
		return failed
	})
	r.reaches("processed messages", n-n/10, func() int { return e.of(inbox.Processed) })
	r.eventually("a tenth are dead letters", func() bool { return r.ready(rabbit.DeadLetterQueue(queue)) == n/10 })
	stop()
	r.effects(n - n/10)
	r.neverPaused()
}

// If hundreds of messages have to run alone, they do not all wait for a connection: that would look as
// if the database were unavailable. So only as many of them begin as the pool had connections at the first message.
//
// A full pool hides how many have begun. In the second case the pool therefore grows after that message, and each run
// that begins reaches the handler, which counts it.
func TestMessagesOfABatchRunAloneOnASmallPool(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const messages, connections = 200, 2
	for name, laterConnections := range map[string]int{"the pool stays small": connections, "the pool grows": 16} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			pool := r.pool(connections)
			var e events
			b, err := pginbox.Open(r.Context(), pool, pginbox.Config{Config: inbox.Config{
				Service: "test", Hooks: e.hooks(), Logger: r.log.Logger(), Deadline: patience,
				Already: func(context.Context, inbox.Claim) (bool, error) { return false, nil }, // so they run alone
			}})
			r.must(err)

			var running, beyondLimit atomic.Int64
			stop := r.batches(b, func(ctx context.Context, msgs []*message.Message) error {
				if running.Add(1) > connections {
					beyondLimit.Add(1)
				}
				defer running.Add(-1)

				tx, err := inbox.Tx(ctx)
				if err == nil {
					_, err = tx.ExecContext(ctx, "SELECT pg_sleep(0.01)") // so that runs overlap
				}
				return errors.Join(err, effects(ctx, msgs))
			})
			processed := func() int { return e.of(inbox.Processed) }
			r.send(event("first", "first"))
			r.reaches("the first message", 1, processed)
			pool.SetMaxOpenConns(laterConnections)

			r.flood(messages, 1)
			r.reaches("processed messages", 1+messages, processed)
			stop()
			r.effects(1 + messages)
			r.neverPaused()
			if n := beyondLimit.Load(); n > 0 {
				t.Errorf("%d runs began while %d others were running", n, connections)
			}
		})
	}
}

// The batches of a queue run one after the other, so operators must hear of one that hangs.
func TestBatchWhoseHandlerHangs(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var e events
	b, err := pginbox.Open(r.Context(), r.pool(2), pginbox.Config{Config: inbox.Config{Service: "test", Hooks: e.hooks(), Logger: r.log.Logger(), Deadline: time.Second, LockWait: 500 * time.Millisecond}})
	r.must(err)
	release := make(chan struct{})
	stop := r.batches(b, func(ctx context.Context, msgs []*message.Message) error {
		<-release
		return effects(ctx, msgs)
	})
	r.flood(10, 1)
	r.logged("does not return", "restart the process", queue)
	close(release)
	r.eventually("all are processed", func() bool { return e.of(inbox.Processed) == 10 })
	stop()
	r.effects(10)
}

// The batches of several instances take turns, however short the limit for a statement is.
func TestBatchesOfInstancesTakeTurns(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const messages = 1000
	r := newRig(t)
	r.exec("DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET statement_timeout = 1000', current_database()); END $$")
	r.declare(queue)
	r.flood(messages, 1)
	var e events
	var calls atomic.Int64
	var stops []func()
	for range 3 {
		stops = append(stops, r.batches(r.box("test", 4, &e), func(ctx context.Context, msgs []*message.Message) error {
			calls.Add(1)
			tx, err := inbox.Tx(ctx)
			for range 12 { // together longer than the limit, and each far from it
				if err == nil {
					_, err = tx.ExecContext(ctx, "SELECT pg_sleep(0.1)")
				}
			}
			return errors.Join(err, effects(ctx, msgs))
		}))
	}
	r.reaches("processed messages", messages, func() int { return e.of(inbox.Processed) })
	for _, stop := range stops {
		stop()
	}
	r.effects(messages)
	if n := calls.Load(); n > messages/10 {
		t.Errorf("%d calls for %d messages", n, messages)
	}
}

func (r *rig) neverPaused() {
	r.Helper()
	for line := range strings.Lines(r.log.String()) {
		if strings.Contains(line, "consumer paused") {
			r.Error(line)
		}
	}
}

// If the handler ends the transaction, something of the batch may be committed. So no message of it runs
// again: an operator has to look at all of them.
func TestBatchWhoseHandlerEndsTheTransaction(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var e events
	calls := 0
	stop := r.batches(r.box("test", 4, &e), func(ctx context.Context, msgs []*message.Message) error {
		calls += len(msgs)
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		_, err = tx.ExecContext(ctx, "; ROLLBACK")
		return errors.Join(err, effects(ctx, msgs))
	})
	r.flood(10, 1)
	for range 10 {
		r.says(fmt.Sprint(r.letter().Headers), inbox.ErrSplit.Error(), "sekali-letter-key:event-")
	}
	stop()
	if calls != 10 || r.count("SELECT count(*) FROM effects") != 10 {
		t.Errorf("%d messages were handled, want 10", calls)
	}
}

// Large messages come in small batches, and small ones after them in large batches.
func TestBatchesOfLargeMessages(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	var e events
	size, large, small := testkit.Size(17, 40)<<20, testkit.Size(2, 4), testkit.Size(50, 1000) // a batch has 16 MB
	r.declare(queue)
	for i := range large {
		r.send(event(fmt.Sprint("large-", i), strings.Repeat("x", size)))
	}
	r.flood(small, 1)
	most := 0
	stop := r.batches(r.box("test", 4, &e), func(ctx context.Context, msgs []*message.Message) error {
		n := 0
		for _, msg := range msgs {
			if len(msg.Payload) > 1<<20 {
				n++
			}
			msg.Payload = []byte(msg.Metadata.Get("event_id"))
		}
		most = max(most, n)
		return effects(ctx, msgs)
	})
	r.reaches("processed messages", large+small, func() int { return e.of(inbox.Processed) })
	stop()
	r.effects(large + small)
	r.noDeadLetter()
	if most != 1 {
		t.Errorf("%d large messages in one batch", most)
	}
}
