package waiting_test

import (
	"context"
	"database/sql"
	"errors"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

var note = inbox.Note{Who: "ada", Why: "the customer has called"}

// shop is a service's database with the consumer "stock", as the service and an operator see it.
type shop struct {
	*testing.T

	pool   *sql.DB
	db     *sqldb.DB
	inbox  *inbox.Inbox
	outbox *outbox.Outbox
	queue  queued.Queue
	system *system.System
}

// each runs steps one after the other on each database. Each step begins with empty tables.
func each(t *testing.T, steps ...func(*shop)) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		s := newShop(t, database)
		for _, step := range steps {
			step(s)
			for _, table := range []string{"queued", "outbox_later", "outbox", "actions", "restores"} {
				testkit.Exec(t, s.pool, "DELETE FROM sekali_"+table)
			}
		}
	})
}

func newShop(t *testing.T, database string) *shop {
	ctx := t.Context()
	s := &shop{T: t}
	s.pool, s.inbox = testinbox.New(t, database)
	s.must(errors.Join(outbox.Migrate(ctx, s.pool), queued.Tables.Migrate(ctx, s.pool), recovery.Tables.Migrate(ctx, s.pool)))
	s.must(s.inbox.Register(ctx, inbox.Consumer{Name: "stock", Queue: wire.QueueName("kafka", "orders")}))
	testkit.Exec(t, s.pool, "DELETE FROM sekali_actions")

	var err error
	s.db, err = queued.Open(ctx, s.pool)
	s.must(err)
	s.queue = queued.NewQueue(s.db, "kafka", "orders")

	return s.with(outbox.Config{})
}

// with returns the shop with another outbox on the same tables.
func (s *shop) with(c outbox.Config) *shop {
	c.AllowLossOnCrash = true
	c.Logger = new(testkit.Log).Logger()
	box, err := outbox.Open(s.Context(), s.pool, c)
	s.must(err)

	other := *s
	other.outbox = box
	other.system = &system.System{}
	other.system.AddDatabase(other.stores("shop"))

	return &other
}

func (s *shop) stores(name string) system.Stores {
	return system.Stores{Name: name, Inbox: s.inbox, Outbox: s.outbox}
}

func (s *shop) must(err error) { s.Helper(); testkit.Must(s, err) }

func (s *shop) exec(text string, args ...any) {
	s.Helper()
	s.must(s.db.Write(s.Context(), func(q *sqldb.Tx) error {
		q.Exec(text, args...)
		return nil
	}))
}

func (s *shop) count(from string) int { return testkit.Count(s, s.pool, "SELECT count(*) FROM "+from) }

func (s *shop) wantActions(n int) {
	s.Helper()
	if got := s.count("sekali_actions"); got != n {
		s.Errorf("the audit log has %d entries, want %d", got, n)
	}
}

// wantRefusal also checks that the error is one that the CLI and the console print as it is.
func (s *shop) wantRefusal(err error, words ...string) {
	s.Helper()
	if !errors.As(err, new(system.RefusalError)) {
		s.Fatalf("got %v, want a refusal with %q", err, words)
	}
	testkit.Says(s, err.Error(), words...)
}

// row is a message that has not run, and failed is one whose second attempt has failed.
func row(key, lane string) queued.Row {
	return queued.Row{Message: message.NewMessage("uuid-"+key, []byte("body of "+key)), Key: key, Lane: lane}
}

func failed(key, lane string) queued.Row {
	r := row(key, lane)
	r.Message.Metadata = message.Metadata{wire.HeaderAttempt: "2", wire.HeaderLastError: "the warehouse is closed"}

	return r
}

func (s *shop) put(wait time.Duration, rows ...queued.Row) {
	s.must(s.queue.Put(s.Context(), wait, rows...))
}

func (s *shop) putBehind(rows ...queued.Row) {
	_, err := s.queue.PutBehind(s.Context(), rows...)
	s.must(err)
}

// delay stores a retry among the timers of the outbox, as the hand-wired consumers of earlier releases did.
func (s *shop) delay(wait time.Duration, eventID string) {
	msg := failed(eventID, "").Message
	metadata := url.Values{
		wire.HeaderQueue: {"orders"}, wire.HeaderNotBefore: {time.Now().Add(wait).Format(time.RFC3339)},
	}
	for name, value := range msg.Metadata {
		if name != "event_id" && !metadata.Has(name) {
			metadata.Set(name, value)
		}
	}

	s.must(outboxlink.Of(s.outbox).Recovery.Outbox.Write(s.Context(), func(q *sqldb.Tx) error {
		q.Exec("INSERT INTO sekali_outbox_later (send_at, name, event_id, topic, uuid, metadata, payload) VALUES (?, ?, ?, ?, ?, ?, ?)",
			wait, outboxrow.RetryName, eventID, "orders", msg.UUID, metadata.Encode(), []byte(msg.Payload))
		return nil
	}))
}

func event(id string) *message.Message {
	msg := message.NewMessage("uuid-"+id, []byte("body of "+id))
	msg.Metadata.Set("event_id", id)

	return msg
}

// schedule sets a timer whose event ID is its name.
func (s *shop) schedule(wait time.Duration, name string) waiting.Ref {
	s.must(s.outbox.In(s.pool).PublishAt(time.Now().Add(wait), name, "expired", event(name)))
	return s.timers(waiting.TimerQuery{Name: name})[0].Ref
}

// pages returns the items of all pages.
func pages[T any](s *shop, q *waiting.Query, read func() (waiting.Page[T], error)) (all []T) {
	s.Helper()
	for {
		page, err := read()
		s.must(err)
		s.must(system.Incomplete(page.Unread))
		if q.Limit > 0 && len(page.Items) > q.Limit || page.Next != "" && page.Next == q.After {
			s.Fatalf("%+v: the page is %+v", q, page)
		}

		all = append(all, page.Items...)
		q.After = page.Next
		if page.Next == "" {
			return all
		}
	}
}

func (s *shop) timers(q waiting.TimerQuery) []waiting.Timer {
	s.Helper()
	return pages(s, &q.Query, func() (waiting.Page[waiting.Timer], error) { return waiting.ListTimers(s.Context(), s.system, q) })
}

func (s *shop) retries(q waiting.RetryQuery) []waiting.Retry {
	s.Helper()
	return pages(s, &q.Query, func() (waiting.Page[waiting.Retry], error) { return waiting.ListRetries(s.Context(), s.system, q) })
}

func (s *shop) retry(key string) waiting.Retry {
	s.Helper()
	found := s.retries(waiting.RetryQuery{Query: waiting.Query{Key: key}})
	if len(found) != 1 {
		s.Fatalf("the key %q finds %+v, want one retry", key, found)
	}

	return found[0]
}

func (s *shop) wantRetries(q waiting.RetryQuery, want string) {
	s.Helper()
	var labels []string
	for _, r := range s.retries(q) {
		labels = append(labels, r.Label())
	}
	if got := strings.Join(labels, " "); got != want {
		s.Errorf("%+v finds %q, want %q", q, got, want)
	}
}

func (s *shop) wantTimers(q waiting.TimerQuery, want string) {
	s.Helper()
	var ids []string
	for _, t := range s.timers(q) {
		ids = append(ids, t.EventID)
	}
	if got := strings.Join(ids, " "); got != want {
		s.Errorf("%+v finds %q, want %q", q, got, want)
	}
}

// broker confirms and keeps what a relay sends.
type broker struct {
	mu   sync.Mutex
	sent map[string][]*message.Message // by event ID
}

func (b *broker) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, msg := range msgs {
		id := msg.Metadata["event_id"]
		b.sent[id] = append(b.sent[id], msg.Copy())
	}

	return make([]error, len(msgs))
}

// relayDuring runs a relay during work, and then until it has sent what is due. So many rows must stay scheduled.
func (s *shop) relayDuring(work func(), staying int) map[string][]*message.Message {
	b := &broker{sent: make(map[string][]*message.Message)}
	running := make(chan struct{})
	close(running)
	stop := testkit.Run(s, func(ctx context.Context) error { return s.outbox.Relay(ctx, b) }, running)

	work()
	testkit.Until(s, "the relay has sent all that is due", func() bool {
		return s.count("sekali_outbox_later") == staying && s.count("sekali_outbox") == 0
	})
	stop()

	return b.sent
}
