package outbox_test

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq" // driver "postgres"
	amqp "github.com/rabbitmq/amqp091-go"
	"go.uber.org/goleak"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const consumer = "stock"

var note = inbox.Note{Who: "ada", Why: "test"}

// rig is a service with an inbox and an outbox, and a broker.
type rig struct {
	testing.TB

	db     *sql.DB
	box    *inbox.Inbox
	outbox *outbox.Outbox
	broker *amqp.Channel
	target *rabbit.Publisher
	url    string // of the broker
}

// everywhere runs a test on each database.
func everywhere(t *testing.T, test func(r *rig)) {
	testinbox.Each(t, func(t *testing.T, database string) { test(newRig(t, database)) })
}

func newRig(t testing.TB, database string) *rig {
	t.Helper()
	return newRigAt(t, database, testkit.NewVirtualHost(t))
}

func newRigAt(t testing.TB, database, broker string) *rig {
	t.Helper()
	r := &rig{TB: t, url: broker}
	r.db, r.box = testinbox.New(t, database)
	testkit.Must(t, outbox.Migrate(t.Context(), r.db))
	var err error
	r.outbox, err = outbox.Open(t.Context(), r.db, outbox.Config{UnroutableWait: time.Millisecond})
	testkit.Must(t, err)
	testkit.Must(t, r.box.Register(t.Context(), inbox.Consumer{Name: consumer}))

	r.broker = testkit.Channel(r, broker)
	r.target = r.publisher(rabbit.PublisherConfig{Timeout: time.Minute}) // a late confirm would make a copy
	return r
}

// publisher returns a target for relays.
func (r *rig) publisher(c rabbit.PublisherConfig) *rabbit.Publisher {
	r.Helper()
	connection, err := rabbit.NewConnection(r.url, rabbit.ConnectionConfig{})
	testkit.Must(r, err)
	r.Cleanup(func() { testkit.Must(r, connection.Close()) })
	target, err := rabbit.NewPublisher(connection, c)
	testkit.Must(r, err)
	r.Cleanup(func() { testkit.Must(r, target.Close()) })
	return target
}

// relay runs a relay until the test or stop ends it.
func (r *rig) relay(target broker.Publisher) (stop func()) {
	return testkit.Run(r, func(ctx context.Context) error { return r.outbox.Relay(ctx, target) }, nil)
}

// queue declares a queue with this name.
func (r *rig) queue(name string) { r.Helper(); testkit.Declare(r, r.broker, nil, name) }

// receive returns the next messages of a queue.
func (r *rig) receive(queue string, n int) (got []amqp.Delivery) {
	r.Helper()
	for range n {
		got = append(got, testkit.Take(r, r.broker, queue))
	}
	return got
}

// consume is receive for many messages, without a round trip for each. It is the last use of its queue.
func (r *rig) consume(queue string, n int) (got []amqp.Delivery) {
	r.Helper()
	deliveries, err := r.broker.Consume(queue, "", true, false, false, false, nil)
	testkit.Must(r, err)
	for len(got) < n {
		select {
		case d := <-deliveries:
			got = append(got, d)
		case <-time.After(time.Minute):
			r.Fatalf("%d of %d messages came to %s", len(got), n, queue)
		}
	}
	return got
}

func (r *rig) eventually(what string, done func() bool) {
	r.Helper()
	testkit.Until(r, what, done)
}

// drained waits until left returns 0, for as long as its result falls.
func (r *rig) drained(what string, left func() int64) {
	r.Helper()
	for n := left(); n > 0; {
		before := n
		r.eventually(what, func() bool {
			n = left()
			return n < before
		})
	}
}

// empty waits until nothing is left to send.
func (r *rig) empty() {
	r.Helper()
	r.drained("an empty outbox", func() int64 {
		n, _, err := r.outbox.Waiting(context.Background())
		testkit.Must(r, err)
		return n
	})
}

// handle runs a handler inside the claim of a key.
func (r *rig) handle(key string, fn func(ctx context.Context) error) {
	r.Helper()
	if out, err := r.box.Do(context.Background(), inbox.Claim{Consumer: consumer, Key: key}, fn); err != nil {
		r.Fatalf("%s: %s, %v", key, out, err)
	}
}

// event is a message with the context of a handler.
func event(ctx context.Context, uuid, body string) *message.Message {
	msg := message.NewMessage(uuid, []byte(body))
	msg.SetContext(ctx)
	return msg
}

func eventID(d amqp.Delivery) string { id, _ := d.Headers["event_id"].(string); return id }

func bodies(ds []amqp.Delivery) (all []string) {
	for _, d := range ds {
		all = append(all, string(d.Body))
	}
	return all
}

func same(t testing.TB, what string, got, want []string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: %q, want %q", what, got, want)
	}
}

var errFailed = errors.New("failed")
