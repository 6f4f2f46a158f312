package order_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/order"
)

var (
	quiet = slog.New(slog.DiscardHandler)
	note  = inbox.Note{Who: "ana", Why: "lost by the producer"}
)

func says(t testing.TB, got any, want string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(got), want) {
		t.Fatalf("got %v, want %q", got, want)
	}
}

func receive[T any](t testing.TB, from <-chan T) (v T) {
	t.Helper()
	select {
	case v = <-from:
	case <-time.After(time.Minute):
		t.Fatal("nothing came")
	}
	return v
}

// shop is a database whose table trails has the effects of each group, in the order of their commits.
type shop struct {
	db    *sql.DB
	box   *inbox.Inbox
	store *order.Store
}

const createTrails = "CREATE TABLE trails (name VARCHAR(40) PRIMARY KEY, trail BIGINT NOT NULL)"

func newShop(t testing.TB, database string) (s shop) {
	s.db, s.box = testinbox.New(t, database)
	testkit.Must(t, order.Migrate(t.Context(), s.db))
	var err error
	s.store, err = order.Open(t.Context(), s.db)
	testkit.Must(t, err)
	testkit.Exec(t, s.db, createTrails)
	return s
}

type executor interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// record appends a digit to the trail of a group.
func record(ctx context.Context, group, digit string) error {
	_, err := ctx.Value(driver.HandleKey{}).(executor).ExecContext(ctx,
		"UPDATE trails SET trail = trail * 10 + "+digit+" WHERE name = '"+group+"'")
	return err
}

// rig is an ordered consumer. The test is its broker.
type rig struct {
	shop

	t                       *testing.T
	name                    string
	handle                  message.HandlerFunc
	released, dead, delayed chan *message.Message
	gate                    chan struct{} // a handler that pauses sends, and then receives
}

func (s shop) consumer(t *testing.T, name string, c order.Config, groups ...string) *rig {
	queue := func() chan *message.Message { return make(chan *message.Message, 100) }
	r := &rig{shop: s, t: t, name: name, released: queue(), dead: queue(), delayed: queue(), gate: make(chan struct{})}
	for _, group := range groups {
		_, err := s.db.Exec("INSERT INTO trails VALUES ('" + group + "', 0)")
		testkit.Must(t, err)
	}

	queueName, _, _ := strings.Cut(name, "-")
	ordered, err := stack.New(s.box, r, stack.Options{
		Config: stack.Config{Consumer: name, Queue: queueName}, Order: s.store.By(c), Delayer: r.delay, Logger: quiet,
	})
	testkit.Must(t, err)
	testkit.Must(t, ordered.StartOrder(t.Context(), queueName))

	r.handle = ordered.Middleware(func(msg *message.Message) ([]*message.Message, error) {
		err := record(msg.Context(), msg.Metadata["name"], msg.Metadata["digit"])
		switch msg.Metadata["do"] {
		case "die":
			err = inbox.Permanent(errors.New(strings.Repeat("declined ", 2000)))
		case "pause":
			r.gate <- struct{}{}
			<-r.gate
		case "skip":
			err = inbox.Skip
		}
		return nil, err
	})
	return r
}

func (r *rig) PublishEach(_ context.Context, topic string, msgs ...*message.Message) []error {
	to := r.released
	if strings.HasSuffix(topic, ".dlq") {
		to = r.dead
	}
	for _, msg := range msgs {
		to <- msg.Copy()
	}
	return make([]error, len(msgs))
}

func (r *rig) delay(_ context.Context, msg *message.Message, _ time.Duration) error {
	r.delayed <- msg.Copy()
	return nil
}

// event returns a message. more has pairs of a header and its value.
func event(group string, n int, more ...string) *message.Message {
	msg := message.NewMessage(fmt.Sprint(group, "-", n), []byte("{}"))
	msg.Metadata = message.Metadata{
		order.GroupHeader: group, order.NumberHeader: fmt.Sprint(n), "name": group, "digit": fmt.Sprint(n),
	}
	for ; len(more) > 1; more = more[2:] {
		msg.Metadata[more[0]] = more[1]
	}
	return msg
}

func (r *rig) deliver(msgs ...*message.Message) {
	for _, msg := range msgs {
		if _, err := r.handle(msg); err != nil || !msg.Ack() {
			r.t.Errorf("%s was not acknowledged: %v", msg.UUID, err)
		}
	}
}

// await delivers what the sweep releases, until the group has a trail and so many held messages.
func (r *rig) await(group string, trail, held int) {
	r.t.Helper()
	for limit := time.After(time.Minute); ; {
		var got int
		testkit.Must(r.t, r.db.QueryRow("SELECT trail FROM trails WHERE name = '"+group+"'").Scan(&got))
		rows, err := private.Of(r.store).Held(r.t.Context(), orderview.Filter{Consumer: r.name, Group: group})
		testkit.Must(r.t, err)
		if got == trail && len(rows) == held {
			return
		}

		select {
		case msg := <-r.released:
			r.deliver(msg)
		case <-time.After(50 * time.Millisecond):
		case <-limit:
			r.t.Fatalf("group %s has trail %d and holds %v, want %d and %d", group, got, rows, trail, held)
		}
	}
}

func (r *rig) reason() string { return receive(r.t, r.dead).Metadata["sekali-reason"] }
