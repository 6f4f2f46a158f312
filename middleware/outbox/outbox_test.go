package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// TestOnlyCommittedMessagesAreSent checks the reason for this package.
func TestOnlyCommittedMessagesAreSent(t *testing.T) {
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.queue("events")
		r.relay(r.target)
		_, err := r.box.Do(r.Context(), inbox.Claim{Consumer: consumer, Key: "undone"}, func(ctx context.Context) error {
			testkit.Must(r, r.outbox.Publish("events", event(ctx, "1", "undone")))
			return errFailed
		})
		if err == nil {
			t.Error("the handler did not fail")
		}
		r.handle("done", func(ctx context.Context) error {
			return r.outbox.Publish("events", event(ctx, "2", "a"), event(ctx, "3", "b"))
		})
		got := r.receive("events", 2)
		same(t, "sent", bodies(got), []string{"a", "b"})
		if a, b := eventID(got[0]), eventID(got[1]); len(a) != 36 || a >= b {
			t.Errorf("event ids %q and %q are not in the order of time", a, b)
		}
		r.empty()
		if got[0].Headers["correlation_id"] != wire.HashKey("done") {
			t.Errorf("headers %v, want the hashed key of the first message as the correlation id", got[0].Headers)
		}
	})
}

// TestMessageWithoutTheContextOfTheHandler checks a common mistake on plain AMQP. The message must not be sent
// outside of the transaction, and the writes of the handler are undone.
func TestMessageWithoutTheContextOfTheHandler(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, "sqlite")
	_, err := r.box.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: "1"}, func(context.Context) error {
		return r.outbox.Publish("events", message.NewMessage("1", nil))
	})
	if inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), "message.NewMessageWithContext") {
		t.Errorf("class %s, %v", inbox.ClassOf(err), err)
	}
	r.empty()
}

// TestEventIDs checks which id an event has. It decides whether the next consumer skips it.
func TestEventIDs(t *testing.T) {
	t.Parallel()
	r := newRig(t, "pgx")
	r.queue("events")
	r.relay(r.target)
	with := func(ctx context.Context, id string) *message.Message {
		msg := event(ctx, "uuid", id)
		msg.Metadata.Set("event_id", id)
		return msg
	}
	r.handle("order-1", func(ctx context.Context) error {
		if err := r.outbox.Publish("events", with(ctx, "x"), with(ctx, "x")); err == nil {
			t.Error("two events with one id were accepted")
		}
		return r.outbox.Publish("events", with(ctx, "chosen"), with(ctx, "order-1"))
	})
	got := r.receive("events", 2)
	if id := eventID(got[0]); id != "chosen" {
		t.Errorf("the id is %q, want the one that the handler chose", id)
	}
	if id := eventID(got[1]); id == "order-1" || id == "" {
		t.Errorf("the id is %q: the next consumer would take the event for the incoming message", id)
	}
	tx, err := r.db.Begin()
	testkit.Must(t, err)
	testkit.Must(t, r.outbox.In(tx).Publish("events", message.NewMessage("own", nil)))
	testkit.Must(t, tx.Commit())
	if id := eventID(r.receive("events", 1)[0]); id != "own" {
		t.Errorf("the id is %q, want the UUID of the message", id)
	}
}

// TestPublishWithoutTransaction checks that no message is sent outside of a transaction by mistake.
func TestPublishWithoutTransaction(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite")
	err := r.outbox.Publish("events", message.NewMessage("1", nil))
	if err == nil || !strings.Contains(err.Error(), "message.NewMessageWithContext") {
		t.Errorf("%v, want an error that says what to do", err)
	}
}

// TestAnyContent checks that a message arrives as it was written, whatever its bytes are.
func TestAnyContent(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(r *rig) {
		const topic = `a/b?c=d&e '"\;%00 -- éñ☃`
		r.queue(topic)
		r.relay(r.target)
		strange := "\x00\xff\xfe'\"\\%? é"
		large := strings.Repeat("\x00\xff'", 1<<20)
		r.handle("k", func(ctx context.Context) error {
			msg := event(ctx, "1", strange)
			msg.Metadata.Set("note", strange)
			return r.outbox.Publish(topic, msg, event(ctx, "", ""), event(ctx, "3", large))
		})
		got := r.receive(topic, 3)
		if note := got[0].Headers["note"]; note != strange || string(got[0].Body) != strange {
			t.Errorf("metadata %q, body %q", note, got[0].Body)
		}
		if len(got[1].Body) != 0 || string(got[2].Body) != large {
			t.Errorf("%d and %d bytes", len(got[1].Body), len(got[2].Body))
		}
	})
}

// TestRefusedMessage checks that a message without a queue does not stop the others, and can be sent
// later.
func TestRefusedMessage(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.queue("events")
		stop := r.relay(r.target)
		r.handle("k", func(ctx context.Context) error {
			if err := r.outbox.Publish("nowhere", event(ctx, "1", "a"), event(ctx, "2", "b")); err != nil {
				return err
			}
			return r.outbox.Publish("events", event(ctx, "3", "c"))
		})
		r.receive("events", 1)
		r.empty()
		aside, err := r.outbox.Aside(r.Context(), 0, 10)
		testkit.Must(r, err)
		if len(aside) != 2 || aside[0].Topic != "nowhere" || string(aside[0].Message.Payload) != "a" || !strings.Contains(aside[0].Reason, "no queue") ||
			time.Since(aside[0].WrittenAt) > time.Minute || time.Since(aside[0].RefusedAt) > time.Minute {
			t.Fatalf("set aside: %+v", aside)
		}
		stop() // or it would send them by itself as soon as they have a queue
		r.queue("nowhere")
		testkit.Must(r, r.outbox.Discard(r.Context(), note, aside[1].ID))
		if err := r.outbox.Retry(r.Context(), note, aside[0].ID, aside[1].ID); err == nil {
			t.Error("a message that does not exist was sent again")
		}
		testkit.Must(r, r.outbox.Retry(r.Context(), note, aside[0].ID))
		if n := r.countAside(); n != 0 {
			t.Errorf("%d messages are still set aside", n)
		}
		r.relay(r.target)
		same(t, "sent again", bodies(r.receive("nowhere", 1)), []string{"a"})
	})
}

// TestHookPanics checks that a hook which fails for a message ends neither the process nor the relay.
func TestHookPanics(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite")
	r.queue("orders")
	var err error
	r.outbox, err = outbox.Open(t.Context(), r.db, outbox.Config{UnroutableWait: -1, Hooks: outbox.Hooks{Publish: func(topics []string, _ []*message.Message) func([]error) {
		if topics[0] == "orders" {
			panic("no such span")
		}
		return func([]error) { panic("no such span") }
	}}})
	testkit.Must(t, err)
	r.write("orders", "a")
	r.relay(r.target)
	r.empty()
	r.write("nowhere", "b")
	r.empty()
	r.receive("orders", 1)
}

// TestLater checks messages that are sent at a later time, and can be cancelled.
// TestHooks checks that a trace can be passed on: from the transaction that writes a message to the relay
// that sends it, and to its consumer.
func TestHooks(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, "pgx")
	r.queue("orders")
	results := make(chan error, 10)
	type spanKey struct{}
	var err error
	r.outbox, err = outbox.Open(t.Context(), r.db, outbox.Config{UnroutableWait: -1, Hooks: outbox.Hooks{
		Write: func(topic string, msg *message.Message) {
			msg.Metadata["traceparent"] = fmt.Sprint(topic, " in ", msg.Context().Value(spanKey{}))
		},
		Publish: func(topics []string, msgs []*message.Message) func([]error) {
			for i, msg := range msgs {
				msg.Metadata["traceparent"] += ", sent to " + topics[i]
			}
			return func(errs []error) {
				for _, err := range errs {
					results <- err
				}
			}
		},
	}})
	testkit.Must(t, err)
	r.handle("1", func(ctx context.Context) error {
		msg := event(context.WithValue(ctx, spanKey{}, "handler"), "a", "")
		msg.Metadata["traceparent"] = "of the incoming message"
		defer func() {
			if msg.Metadata["traceparent"] != "of the incoming message" {
				t.Error("the message of the handler was changed")
			}
		}()
		return r.outbox.Publish("orders", msg)
	})
	tx, err := r.db.BeginTx(t.Context(), nil)
	testkit.Must(t, err)
	testkit.Must(t, r.outbox.In(tx).Publish("orders", event(context.WithValue(t.Context(), spanKey{}, "producer"), "b", "")))
	testkit.Must(t, r.outbox.In(tx).Publish("nowhere", event(t.Context(), "c", "")))
	testkit.Must(t, tx.Commit())
	r.relay(r.target)
	for i, d := range r.receive("orders", 2) {
		if want := "orders in " + []string{"handler", "producer"}[i] + ", sent to orders"; d.Headers["traceparent"] != want {
			t.Errorf("got %v, want %s", d.Headers["traceparent"], want)
		}
	}
	if a, b, refused := <-results, <-results, <-results; a != nil || b != nil || refused == nil {
		t.Errorf("results: %v, %v, %v", a, b, refused)
	}
	r.empty()
	if n, err := r.outbox.CountAside(t.Context()); n != 1 || err != nil {
		t.Errorf("%d messages are set aside, %v", n, err)
	}
	if n := r.outbox.Sent(); n != 2 {
		t.Errorf("sent %d messages", n)
	}
}

func TestLater(t *testing.T) {
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.queue("events")
		r.relay(r.target)
		at := time.Now().Add(1500 * time.Millisecond)
		r.handle("k", func(ctx context.Context) error {
			tx, err := r.outbox.Tx(ctx)
			testkit.Must(r, err)
			for _, order := range []string{"paid", "unpaid"} {
				testkit.Must(r, tx.PublishAt(at, order, "events", event(ctx, "", order)))
			}
			return nil
		})
		r.handle("k2", func(ctx context.Context) error {
			tx, err := r.outbox.Tx(ctx)
			testkit.Must(r, err)
			n, err := tx.Cancel("paid")
			if n != 1 {
				t.Errorf("%d messages were cancelled", n)
			}
			return err
		})
		same(t, "sent", bodies(r.receive("events", 1)), []string{"unpaid"})
		if early := time.Until(at); early > 0 {
			t.Errorf("sent %s too early", early)
		}
		r.empty()
	})
}

// TestTheExampleWorks runs the shop of the documentation.
func TestTheExampleWorks(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := &rig{TB: t, db: testinbox.Open(t, "postgres", testkit.NewPostgresDatabase(t))}
	url := testkit.NewVirtualHost(t)
	conn, err := amqp.Dial(url)
	testkit.Must(t, err)
	defer conn.Close()
	r.broker, err = conn.Channel()
	testkit.Must(t, err)
	_, err = r.db.Exec("CREATE TABLE orders (id TEXT PRIMARY KEY, state TEXT NOT NULL)")
	testkit.Must(t, err)
	testkit.Must(t, outbox.Migrate(t.Context(), r.db))
	r.outbox, err = outbox.Open(t.Context(), r.db, outbox.Config{})
	testkit.Must(t, err)

	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx, r.db, url) }()
	s := &shop{r.outbox}
	for _, order := range []string{"1", "2"} {
		testkit.Must(t, s.place(ctx, r.db, order))
	}
	tx, err := r.db.Begin()
	testkit.Must(t, err)
	testkit.Must(t, r.outbox.In(tx).Publish("orders.paid", message.NewMessage("paid-1", []byte("1"))))
	testkit.Must(t, tx.Commit())
	state := func(order, want string) {
		r.eventually("order "+order+" is "+want, func() (is bool) {
			testkit.Must(t, r.db.QueryRow("SELECT state = $2 FROM orders WHERE id = $1", order, want).Scan(&is))
			return is
		})
	}
	state("1", "paid")
	_, err = r.db.Exec("UPDATE sekali_outbox_later SET send_at = now()") // 30 minutes later
	testkit.Must(t, err)
	state("2", "cancelled")
	state("1", "paid")
	r.empty()
	cancel()
	testkit.Must(t, <-ended)
	same(t, "shipments", bodies(r.receive("shipments", 1)), []string{"1"})
	same(t, "placed", bodies(r.receive("orders.placed", 2)), []string{"1", "2"})
}

// TestCopyOfIncomingMessage checks a handler that forwards the message that it got. The copies need ids of
// their own, although the key of the claim is not the event_id, and must not have the history of the old one.
func TestCopyOfIncomingMessage(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite")
	broker := gochannel.NewGoChannel(gochannel.Config{Persistent: true}, watermill.NopLogger{})
	defer broker.Close()
	r.relay(middleware.Trust(broker))
	key, err := inbox.ParseKey("header:order")
	testkit.Must(t, err)
	m, err := stack.NewIdempotent(r.box, middleware.Config{Consumer: "forward", Key: key})
	testkit.Must(t, err)
	in := message.NewMessage("1", []byte("1"))
	in.Metadata = message.Metadata{"order": "1", "event_id": "paid-1", "traceparent": "trace", "sekali-attempt": "11", "x-delivery-count": "3"}
	_, err = m.Middleware(func(msg *message.Message) ([]*message.Message, error) {
		forward := msg.Copy()
		forward.SetContext(msg.Context())
		return nil, errors.Join(r.outbox.Publish("events", forward), r.outbox.Publish("events", forward), r.outbox.Publish("events", event(msg.Context(), "2", "new")))
	})(in)
	testkit.Must(t, err)
	got, err := broker.Subscribe(t.Context(), "events")
	testkit.Must(t, err)
	ids := map[string]bool{"paid-1": true}
	for range 3 {
		msg := <-got
		msg.Ack()
		if id := msg.Metadata.Get("event_id"); ids[id] {
			t.Errorf("the next consumer would skip an event, because %q came before", id)
		}
		ids[msg.Metadata.Get("event_id")] = true
		if msg.Metadata.Get("traceparent") != "trace" || msg.Metadata.Get("sekali-attempt")+msg.Metadata.Get("x-delivery-count") != "" {
			t.Errorf("metadata %v", msg.Metadata)
		}
	}
}

// TestLatePublish checks messages of goroutines that a handler has left behind. Each one is sent if its
// publish succeeded and the claim was committed.
func TestLatePublish(t *testing.T) {
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.handle("first", func(ctx context.Context) error { return r.outbox.Publish("events", event(ctx, "", "first")) })
		want := 1
		for key := range 30 {
			var left sync.WaitGroup
			var accepted atomic.Int64
			_, err := r.box.Do(r.Context(), inbox.Claim{Consumer: consumer, Key: strconv.Itoa(key)}, func(ctx context.Context) error {
				left.Go(func() {
					for r.outbox.Publish("events", event(ctx, "", "late")) == nil {
						accepted.Add(1)
					}
				})
				return nil
			})
			left.Wait()
			if err == nil {
				want += int(accepted.Load())
			}
		}
		if n, _, err := r.outbox.Waiting(r.Context()); err != nil || int(n) != want {
			t.Errorf("%d messages, %v, want %d", n, err, want)
		}
	})
}

// TestOutboxOfAnotherDatabase checks that messages are not written where no relay looks for them.
func TestOutboxOfAnotherDatabase(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(r *rig) {
		db, _, err := testinbox.Databases["lib/pq"](t)
		testkit.Must(r, err)
		testkit.Must(r, outbox.Migrate(r.Context(), db))
		other, err := outbox.Open(r.Context(), db, outbox.Config{})
		testkit.Must(r, err)
		for _, table := range []string{"exists", "does not exist"} {
			_, err = r.box.Do(r.Context(), inbox.Claim{Consumer: consumer, Key: "1"}, func(ctx context.Context) error {
				return other.Publish("events", event(ctx, "", "lost"))
			})
			if err == nil || !strings.Contains(err.Error(), "outbox.Open with the database of the inbox") {
				t.Errorf("if the table %s: %v, want an error that says what to do", table, err)
			}
			_, err = r.db.Exec("DROP TABLE IF EXISTS sekali_outbox_relay")
			testkit.Must(r, err)
		}
	})
}
