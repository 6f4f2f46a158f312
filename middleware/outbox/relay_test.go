package outbox_test

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// write sends messages whose bodies are their names, in one transaction.
func (r *rig) write(topic string, names ...string) {
	r.Helper()
	tx, err := r.db.Begin()
	testkit.Must(r, err)
	defer func() { _ = tx.Rollback() }()
	testkit.Must(r, r.outbox.In(tx).Publish(topic, messages(names)...))
	testkit.Must(r, tx.Commit())
}

func messages(names []string) (msgs []*message.Message) {
	for _, name := range names {
		msgs = append(msgs, message.NewMessage(name, []byte(name)))
	}
	return msgs
}

func numbered(prefix string, n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprint(prefix, i))
	}
	return names
}

// rest returns what a queue has now.
func (r *rig) rest(queue string) (got []amqp.Delivery) {
	r.Helper()
	for {
		d, ok, err := r.broker.Get(queue, true)
		testkit.Must(r, err)
		if !ok {
			return got
		}
		got = append(got, d)
	}
}

// TestDeletedWhileRead deletes large messages while the relay reads them, as another relay does that has
// sent them. This one must not send them without their content.
func TestDeletedWhileRead(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, "lib/pq")
	r.queue("events")
	r.db.SetMaxOpenConns(1) // the relay and the test take turns
	r.relay(r.target)
	body := []byte(strings.Repeat("x", 20_000))
	for i := range testkit.Size(60, 300) {
		tx, err := r.db.Begin()
		testkit.Must(t, err)
		testkit.Must(t, r.outbox.In(tx).Publish("events", message.NewMessage(fmt.Sprint(i), body)))
		testkit.Must(t, tx.Commit())
		r.outbox.Wake()
		for range i % 5 {
			testkit.Must(t, r.db.Ping())
			_, err = r.db.Exec("SELECT 1")
			testkit.Must(t, err)
		}
		_, err = r.db.Exec("DELETE FROM sekali_outbox")
		testkit.Must(t, err)
	}
	r.write("events", "last")
	r.empty()
	for _, d := range r.rest("events") {
		if len(d.Body) == 0 {
			t.Fatal("a message was sent without its content")
		}
	}
}

// answers is a target whose number of results is wrong.
type answers struct {
	broker.Publisher

	extra int
}

func (a answers) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	errs := a.Publisher.PublishEach(ctx, topic, msgs...)
	return slices.Concat(errs, errs)[:len(errs)+a.extra]
}

// TestWrongNumberOfResults checks that no message counts as sent because of the result of another one.
func TestWrongNumberOfResults(t *testing.T) {
	t.Parallel()
	for _, extra := range []int{-1, 1} {
		t.Run(fmt.Sprint(extra), func(t *testing.T) {
			t.Parallel()
			r := newRig(t, "sqlite")
			r.queue("a")
			r.queue("b")
			stop := r.relay(answers{r.target, extra})
			r.write("a", "1")
			r.write("b", "2")
			r.receive("a", 2) // tried again, after a wait
			stop()
			if n, _, err := r.outbox.Waiting(t.Context()); err != nil || n != 2 {
				t.Errorf("%d messages wait, %v; want both", n, err)
			}
			if n := len(r.rest("a")); n > 10 {
				t.Errorf("%d copies were sent without a wait", n)
			}
		})
	}
}

// TestTopicTooLong checks that a message whose topic no broker can take is set aside, also if the publisher looks for
// the exchange or the queue of each topic first.
func TestTopicTooLong(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, config := range map[string]rabbit.PublisherConfig{"queues": {}, "declared queues": {Topology: &rabbit.Topology{}}, "exchanges": {Topics: rabbit.PubSub("s")}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, "sqlite")
			target := r.publisher(config)
			r.write(strings.Repeat("t", 256), "a")
			r.relay(target)
			r.empty()
			aside, err := r.outbox.Aside(t.Context(), 0, 10)
			testkit.Must(t, err)
			if len(aside) != 1 || !strings.Contains(aside[0].Reason, "has 256 bytes, at most 255 are allowed") {
				t.Errorf("set aside: %+v", aside)
			}
		})
	}
}

// TestEmptyTopic checks that a message without a topic is set aside, and that others are sent.
func TestEmptyTopic(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite")
	target := r.publisher(rabbit.PublisherConfig{Topology: &rabbit.Topology{}})
	r.write("", "a")
	r.write("events", "b")
	r.relay(target)
	r.empty()
	r.receive("events", 1)
	if n, err := r.outbox.CountAside(t.Context()); n != 1 || err != nil {
		t.Errorf("%d messages were set aside, %v", n, err)
	}
}

// TestTopicThatCannotBeDeclared checks that others do not wait for a topic whose exchange the broker does not let
// the publisher declare.
func TestTopicThatCannotBeDeclared(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite")
	target := r.publisher(rabbit.PublisherConfig{Topics: rabbit.PubSub("s"), Topology: &rabbit.Topology{}})
	testkit.Must(t, r.broker.ExchangeDeclare("other", "topic", true, false, false, false, nil)) // and not fanout
	testkit.Must(t, r.broker.ExchangeDeclare("events", "fanout", true, false, false, false, nil))
	r.queue("events_s")
	testkit.Must(t, r.broker.QueueBind("events_s", "", "events", false, nil))
	r.write("other", "waits")
	r.write("events", "a")
	r.relay(target)
	r.receive("events_s", 1)
}

// panicking is a marshaler that cannot handle one message.
type panicking struct{ rabbit.DefaultMarshaler }

func (p panicking) Marshal(msg *message.Message) (amqp.Publishing, error) {
	if msg.UUID == "bad" {
		panic("no such field")
	}
	return p.DefaultMarshaler.Marshal(msg)
}

// TestMarshalerPanics checks that a message which the Marshaler cannot handle ends neither the process nor the relay.
func TestMarshalerPanics(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite")
	target := r.publisher(rabbit.PublisherConfig{Marshaler: panicking{}})
	r.queue("events")
	r.write("events", "bad", "a")
	r.relay(target)
	same(t, "sent", bodies(r.receive("events", 1)), []string{"a"})
}

// TestSetAsideFails checks that messages which were sent are deleted, even if a refused one cannot be set aside.
func TestSetAsideFails(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.queue("events")
		_, err := r.db.Exec("ALTER TABLE sekali_outbox_aside RENAME COLUMN uuid TO gone")
		testkit.Must(t, err)
		r.write(strings.Repeat("x", 300), "refused")
		r.write("events", "a")
		r.relay(r.target)
		r.receive("events", 1)
		r.eventually("the end of a", func() bool {
			n, _, err := r.outbox.Waiting(context.Background())
			testkit.Must(r, err)
			return n == 1
		})
		if again := r.rest("events"); len(again) > 0 {
			r.Errorf("%q was sent again", bodies(again))
		}
		_, err = r.db.Exec("ALTER TABLE sekali_outbox_aside RENAME COLUMN gone TO uuid")
		testkit.Must(r, err)
		r.empty()
	})
}

// TestRowWrittenByHand checks that a row whose texts are not encoded stops no other one.
func TestRowWrittenByHand(t *testing.T) {
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.queue("100%")
		r.queue("events")
		_, err := r.db.Exec("INSERT INTO sekali_outbox (event_id, topic, uuid, metadata, payload) VALUES ('5%', '100%', '%', 'a=%&b=1', 'x')")
		testkit.Must(r, err)
		r.write("events", "a")
		r.relay(r.target)
		r.receive("events", 1)
		if d := r.receive("100%", 1)[0]; eventID(d) != "5%" || d.Headers["b"] != "1" {
			r.Errorf("headers %v", d.Headers)
		}
		r.empty()
	})
}

// TestWrongClock checks that a relay which ended while the database had a wrong clock stops no other one.
func TestWrongClock(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, "pgx")
	r.queue("events")
	_, err := r.db.Exec("INSERT INTO sekali_outbox_relay (id, holder, target, until) VALUES (1, 'ended', 'another publisher', now() + INTERVAL '1 hour')")
	testkit.Must(t, err)
	r.relay(r.target)
	r.write("events", "a")
	r.receive("events", 1)
}

// TestLargeTransaction checks the order around a transaction that writes many messages, while others
// commit and the relay changes.
func TestLargeTransaction(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, name := range testkit.Sample(t, "lib/pq", "mariadb") { // SQLite has one writer
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, name)
			r.queue("events")
			stop := r.relay(r.target)
			r.write("events", "first")
			r.receive("events", 1)
			want := numbered("", 3000)
			tx, err := r.db.Begin()
			testkit.Must(t, err)
			defer func() { _ = tx.Rollback() }()
			testkit.Must(t, r.outbox.In(tx).Publish("events", messages(want)...))
			r.write("events", "a")
			r.receive("events", 1)
			stop()
			r.relay(r.target)
			r.write("events", "b")
			r.receive("events", 1)
			testkit.Must(t, tx.Commit())
			r.write("events", "last")
			same(t, "sent", bodies(r.consume("events", len(want)+1)), append(want, "last"))
		})
	}
}

// failing is a target that does not take the messages of some topics.
type failing struct{ broker.Publisher }

func (f failing) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	if strings.HasPrefix(topic, "failing") {
		return slices.Repeat([]error{errFailed}, len(msgs))
	}
	return f.Publisher.PublishEach(ctx, topic, msgs...)
}

// TestFailingTopic checks that others do not wait for a topic that takes no messages, however many
// messages it has.
func TestFailingTopic(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.queue("events")
		r.queue("failing")
		n := testkit.Size(2600, 5000) // more than a page
		r.write("failing", numbered("", n)...)
		stop := r.relay(failing{r.target})
		for i := range 5 {
			r.write("failing", fmt.Sprint(n+i))
			r.write("events", fmt.Sprint(i))
			r.receive("events", 1)
		}
		stop()
		r.relay(r.target)
		same(r, "sent in the end", bodies(r.consume("failing", n+5)), numbered("", n+5))
		r.empty()
	})
}

// slow is a target that takes 50 ms for each message.
type slow struct{ broker.Publisher }

func (s slow) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) (errs []error) {
	for _, msg := range msgs {
		time.Sleep(50 * time.Millisecond)
		errs = append(errs, s.Publisher.PublishEach(ctx, topic, msg)...)
	}
	return errs
}

// TestOtherEncoding checks that the reason of a refused message fits a database that is not in UTF-8.
func TestOtherEncoding(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, "lib/pq")
	const name = "sekali_outbox_latin1"
	drop := func() { _, _ = r.db.Exec("DROP DATABASE IF EXISTS " + name + " WITH (FORCE)") }
	drop()
	_, err := r.db.Exec("CREATE DATABASE " + name + " ENCODING 'LATIN1' TEMPLATE template0 LC_COLLATE 'C' LC_CTYPE 'C'")
	testkit.Must(t, err)
	defer drop()
	server, err := url.Parse(testkit.NewPostgresDatabase(t))
	testkit.Must(t, err)
	server.Path = name
	latin := &rig{TB: t, db: testinbox.Open(t, "postgres", server.String())}
	testkit.Must(t, outbox.Migrate(t.Context(), latin.db))
	latin.outbox, err = outbox.Open(t.Context(), latin.db, outbox.Config{UnroutableWait: -1})
	testkit.Must(t, err)
	latin.write("price in €", "a")
	stop := latin.relay(r.target)
	defer stop()
	latin.empty()
	aside, err := latin.outbox.Aside(t.Context(), 0, 1)
	if err != nil || len(aside) != 1 || !strings.Contains(aside[0].Reason, "price in €") {
		t.Errorf("set aside: %+v, %v", aside, err)
	}
}
