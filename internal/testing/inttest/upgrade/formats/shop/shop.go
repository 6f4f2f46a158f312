// Package shop is the service whose data is recorded. The writer runs it at a release, and the tests continue its
// work in the checkout.
package shop

import (
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

const timeout = 2 * time.Minute

// StartTimeout replaces the default of 30 s, which a start can exceed when many run at once with the race detector.
const StartTimeout = timeout

// Note is what the operator says about each change.
var Note = inbox.Note{Who: "Dewi O'Neil", Why: `harga "salah" \ 100% ☕?`}

// Shop has the inbox and the dead letters of one database, and after Connect a broker.
type Shop struct {
	Database
	Inbox     *inbox.Inbox
	Letters   *dlq.Letters
	URL       string
	Channel   *amqp.Channel
	Publisher *rabbit.Publisher

	t    testing.TB
	conn *rabbit.Connection
}

// Open starts on the tables as they are.
func Open(t testing.TB, d Database) *Shop {
	t.Helper()
	box, err := d.OpenInbox(t.Context())
	Must(t, err)
	letters, err := dlq.Open(t.Context(), d.DB, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}})
	Must(t, err)

	return &Shop{Database: d, Inbox: box, Letters: letters, t: t}
}

// On opens another database, and shares the broker of s.
func (s *Shop) On(d Database) *Shop {
	s.t.Helper()
	other := Open(s.t, d)
	other.URL = s.URL
	other.Channel = s.Channel
	other.Publisher = s.Publisher
	other.conn = s.conn
	return other
}

// RouterConfig returns the settings of a service on the queues of DeclareQueues.
func RouterConfig() router.Config {
	return router.Config{
		Topology:     &rabbit.Topology{QueueType: "classic"},
		Concurrency:  1,
		Stack:        middleware.StackConfig{InPlace: time.Millisecond, Delays: []time.Duration{RetryDelay}},
		StartTimeout: StartTimeout,
	}
}

// Consume runs a service until it has settled all that is in Orders. Each message for which check returns nil
// adds its name to the table effects. The service creates the tables that a hand-wired program did not have.
func (s *Shop) Consume(check func(name string, msg *message.Message) error) {
	s.t.Helper()
	app, err := service.Open(s.t.Context(), s.ForService(), s.URL, service.Config{
		Name: "shop", Migrate: true, Router: RouterConfig(),
		Logger: slog.New(slog.NewTextHandler(s.t.Output(), &slog.HandlerOptions{Level: slog.LevelError})),
	})
	Must(s.t, err)
	defer app.Close()

	// Messages are handled in order, so a last one shows that the others are settled.
	last := "last " + rand.Text()
	s.Send(last)
	var sawLast atomic.Bool
	service.Handle(app, service.Topic[[]byte]{Name: Orders}, func(ctx context.Context, body []byte) error {
		name := service.Metadata(ctx).Get("name")
		if name == last {
			sawLast.Store(true)
			return nil
		}

		if _, err := app.DB().ExecContext(ctx, "INSERT INTO effects VALUES ('"+name+"')"); err != nil {
			return err
		}
		return check(name, message.NewMessageWithContext(ctx, "", body))
	}, service.Options{})

	Must(s.t, app.Start(s.t.Context()))
	Await(s.t, "the last message", sawLast.Load)
	s.AwaitRows(0, "SELECT id FROM sekali_queued") // dead letters wait there for the collector
	Must(s.t, app.Stop(s.t.Context()))

	if left := s.Take(Orders); len(left) > 0 {
		s.t.Fatalf("the service left %d messages, first %v", len(left), left[0].Headers)
	}
}

// Succeed is the check of a healthy service.
func Succeed(string, *message.Message) error { return nil }

// Fail is the check that makes dead letters.
func Fail(string, *message.Message) error { return inbox.Permanent(sql.ErrNoRows) }

// Collect moves all that is in Dead to the table.
func (s *Shop) Collect() {
	s.t.Helper()
	s.CollectFrom(Dead)
}

// CollectFrom moves all that is in a dead letter queue to the table.
func (s *Shop) CollectFrom(queue string) {
	s.t.Helper()
	ctx, stop := context.WithTimeout(s.t.Context(), timeout)
	defer stop()

	n := s.Depth(queue)
	sub, err := rabbit.NewSubscriber(s.conn, rabbit.SubscriberConfig{Concurrency: 1})
	Must(s.t, err)
	defer sub.Close()
	msgs, err := sub.Subscribe(ctx, queue)
	Must(s.t, err)

	for range n {
		msg := <-msgs
		Must(s.t, ctx.Err())
		Must(s.t, s.Letters.Collector(dlq.CollectorConfig{})(msg))
		msg.Ack()
	}
}

// Named selects the dead letters of the orders with these names, in any state.
func (s *Shop) Named(names ...string) (f dlq.Filter) {
	s.t.Helper()
	for _, name := range names {
		named := dlq.Filter{States: dlq.States(), Headers: map[string]string{"name": name}}
		for l, err := range s.Letters.Each(s.t.Context(), named, dlq.OldestFirst) {
			Must(s.t, err)
			f.IDs = append(f.IDs, l.ID)
		}
	}
	if len(f.IDs) < len(names) {
		s.t.Fatalf("%q have only the dead letters %v", names, f.IDs)
	}
	return f
}

// Redrive runs a redrive to its end.
func (s *Shop) Redrive(c dlq.RedriveConfig) dlq.Run {
	s.t.Helper()
	c.Note = Note
	run, err := s.Letters.Redrive(s.t.Context(), s.Publisher.ToQueues(), c)
	Must(s.t, err)
	return run
}

// AwaitRows waits until a query has n rows.
func (s *Shop) AwaitRows(n int, query string) {
	s.t.Helper()
	Await(s.t, fmt.Sprint(n, " rows of ", query), func() bool { return len(s.Column(s.t, query)) == n })
}

// Must ends the test on an error.
func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
