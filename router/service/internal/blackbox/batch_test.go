package blackbox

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
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// effects writes one row for each message, with one statement.
func effects(ctx context.Context, bodies [][]byte) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	names := make([]string, len(bodies))
	for i, body := range bodies {
		names[i] = string(body)
	}
	_, err = tx.ExecContext(ctx, "INSERT INTO effects SELECT unnest(string_to_array($1, ','))", strings.Join(names, ","))
	return err
}

// batches runs a service with a batch handler.
func (r *rig) batches(db inbox.Database, c service.Config, h func(context.Context, [][]byte) error) (stop func()) {
	r.Helper()
	app := r.open(db, c)
	service.HandleBatch(app, orders, h, service.Options{})

	return r.run(app)
}

// noDeadLetter does not look at the queue itself: RabbitMQ forgets acknowledgements that come right before
// the channel is closed, if there are more than 32. The messages come again then, and are skipped.
func (r *rig) noDeadLetter() {
	r.Helper()
	r.onlyLetters(0)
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

func TestBatchesTakeEffectOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var sizes []int
	messages := testkit.Size(300, 2000)
	r.declare(queue)
	r.flood(messages, 2)

	var arrived atomic.Int64
	var c service.Config
	c.Router.Stack.BatchBy = func(*message.Message) string {
		arrived.Add(1)
		return ""
	}
	stop := r.batches(r.store(4), c, func(ctx context.Context, bodies [][]byte) error {
		// A batch has the messages that came during the one before, so a slow broker would keep all batches small.
		if !testkit.Poll(patience, func() bool { return arrived.Load() >= 100 }) {
			t.Errorf("only %d messages came during the first batch", arrived.Load())
		}

		sizes = append(sizes, len(bodies))
		return effects(ctx, bodies)
	})
	r.reaches("settled copies", 2*messages, r.settled)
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
	bad := errors.New("no such item")
	stop := r.batches(r.store(8), service.Config{}, func(ctx context.Context, bodies [][]byte) error {
		for i, body := range bodies {
			if string(body) != "effect-77" {
				continue
			}
			if named {
				return inbox.Failures{i: inbox.Permanent(bad)}
			}
			return inbox.Permanent(bad)
		}
		return effects(ctx, bodies)
	})
	r.flood(500, 1)
	letter := r.letters(1)[0]
	if letter.Key != "event-77" || letter.Attempts != 1 {
		t.Errorf("dead letter of %s, after %d attempts", letter.Key, letter.Attempts)
	}
	r.says(letter.Error, `handle orders.stock/"event-77": no such item`)
	r.eventually("the others are processed", func() bool { return r.of(inbox.Processed) == 499 })
	stop()
	r.effects(499)
	r.onlyLetters(1)
}

// Many messages of a batch can fail while others succeed. That is no reason to pause the consumer.
func TestBatchWithManyMessagesThatFail(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.declare(queue)
	n := testkit.Size(200, 500)
	r.flood(n, 1)
	stop := r.batches(r.store(8), service.Config{}, func(ctx context.Context, bodies [][]byte) error {
		failed := inbox.Failures{}
		for i, body := range bodies {
			if strings.HasSuffix(string(body), "7") {
				failed[i] = inbox.Permanent(errors.New("no such item"))
			}
		}
		if len(failed) == 0 {
			return effects(ctx, bodies)
		}
		return failed
	})
	r.reaches("processed messages", n-n/10, func() int { return r.of(inbox.Processed) })
	r.letters(n / 10)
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
			db := pginbox.Database(pool, pginbox.Config{Config: inbox.Config{
				Deadline: patience,
				Already:  func(context.Context, inbox.Claim) (bool, error) { return false, nil }, // so they run alone
			}})

			var running, beyondLimit atomic.Int64
			stop := r.batches(db, service.Config{}, func(ctx context.Context, bodies [][]byte) error {
				if running.Add(1) > connections {
					beyondLimit.Add(1)
				}
				defer running.Add(-1)

				tx, err := inbox.Tx(ctx)
				if err == nil {
					_, err = tx.ExecContext(ctx, "SELECT pg_sleep(0.01)") // so that runs overlap
				}
				return errors.Join(err, effects(ctx, bodies))
			})
			processed := func() int { return r.of(inbox.Processed) }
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
	limits := inbox.Config{Deadline: time.Second, LockWait: 500 * time.Millisecond}
	db := pginbox.Database(r.pool(2), pginbox.Config{Config: limits})
	release := make(chan struct{})
	stop := r.batches(db, service.Config{}, func(ctx context.Context, bodies [][]byte) error {
		<-release
		return effects(ctx, bodies)
	})
	r.flood(10, 1)
	r.logged("does not return", "restart the process", queue)
	close(release)
	r.eventually("all are processed", func() bool { return r.of(inbox.Processed) == 10 })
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
	var calls atomic.Int64
	var stops []func()
	for range 3 {
		stops = append(stops, r.batches(r.store(4), service.Config{}, func(ctx context.Context, bodies [][]byte) error {
			calls.Add(1)
			tx, err := inbox.Tx(ctx)
			for range 12 { // together longer than the limit, and each far from it
				if err == nil {
					_, err = tx.ExecContext(ctx, "SELECT pg_sleep(0.1)")
				}
			}
			return errors.Join(err, effects(ctx, bodies))
		}))
	}
	r.reaches("processed messages", messages, func() int { return r.of(inbox.Processed) })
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
	calls := 0
	stop := r.batches(r.store(4), service.Config{}, func(ctx context.Context, bodies [][]byte) error {
		calls += len(bodies)
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		_, err = tx.ExecContext(ctx, "; ROLLBACK")
		return errors.Join(err, effects(ctx, bodies))
	})
	r.flood(10, 1)
	for _, letter := range r.letters(10) {
		r.says(letter.Error, inbox.ErrSplit.Error())
		r.says(letter.Key, "event-")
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
	size, large, small := testkit.Size(17, 40)<<20, testkit.Size(2, 4), testkit.Size(50, 1000) // a batch has 16 MB
	r.declare(queue)
	for i := range large {
		r.send(event(fmt.Sprint("large-", i), fmt.Sprint(i)+strings.Repeat("x", size)))
	}
	r.flood(small, 1)
	most := 0
	stop := r.batches(r.store(4), service.Config{}, func(ctx context.Context, bodies [][]byte) error {
		n := 0
		names := slices.Clone(bodies)
		for i, body := range bodies {
			if len(body) > 1<<20 {
				n++
				names[i] = body[:10]
			}
		}
		most = max(most, n)
		return effects(ctx, names)
	})
	r.reaches("processed messages", large+small, func() int { return r.of(inbox.Processed) })
	stop()
	r.effects(large + small)
	r.noDeadLetter()
	if most != 1 {
		t.Errorf("%d large messages in one batch", most)
	}
}
