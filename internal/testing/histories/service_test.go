package histories

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

const (
	handlerConsumer = "orders"
	callConsumer    = "charges"
	// patience ends a delivery that hangs.
	patience = testkit.Patience
)

var quiet = slog.New(slog.DiscardHandler)

// databases returns a source of migrated, empty databases. For SQLite, it copies one file.
func databases(t *testing.T, driver string) func(*testing.T) *sql.DB {
	t.Helper()
	if driver != "sqlite" {
		return func(t *testing.T) *sql.DB {
			t.Helper()
			return migrated(t, driver, testinbox.NewSource(t, driver))
		}
	}

	template := filepath.Join(t.TempDir(), "template.db")
	testkit.Must(t, migrated(t, driver, unsynced(template)).Close())
	content, err := os.ReadFile(template)
	testkit.Must(t, err)

	return func(t *testing.T) *sql.DB {
		t.Helper()
		path := filepath.Join(t.TempDir(), "shop.db")
		testkit.Must(t, os.WriteFile(path, content, 0o600))
		return testinbox.Open(t, driver, unsynced(path))
	}
}

func unsynced(path string) string {
	return strings.Replace(sqliteinbox.DSN(path), "synchronous%28FULL", "synchronous%28OFF", 1)
}

func migrated(t *testing.T, driver, source string) *sql.DB {
	t.Helper()
	db := testinbox.Open(t, driver, source)
	testkit.Must(t, testinbox.Migrate(t, driver, db))
	testkit.Must(t, calls.Migrate(t.Context(), db))
	testkit.Must(t, dlq.Migrate(t.Context(), db))
	testkit.Exec(t, db, "CREATE TABLE books (event_name VARCHAR(10) NOT NULL)")
	return db
}

// service has the real parts.
type service struct {
	db      *sql.DB
	joining *sql.DB // joins the transaction of a handler
	box     *inbox.Inbox
	ledger  *calls.Ledger
	letters *dlq.Letters
	system  *system.System
	handle  message.HandlerFunc
	collect message.NoPublishHandlerFunc
	dead    []*message.Message // not collected yet
}

// publisher confirms each message after it has passed it to the func.
type publisher func(*message.Message)

func (p publisher) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	for _, m := range msgs {
		p(m.Copy())
	}
	return make([]error, len(msgs))
}

// noRetries is the Delayer of a consumer whose messages have only one attempt.
type noRetries struct{ t *testing.T }

func (n noRetries) Delay(_ context.Context, m *message.Message, d time.Duration) error {
	n.t.Errorf("%s was delayed by %s, but should have been processed or become a dead letter", describe(m), d)
	return nil
}

func (h *history) start(db *sql.DB) {
	ctx := h.ctx()
	h.db = db

	var err error
	config := inbox.Config{Service: "shop", Logger: quiet}
	if h.driver == "sqlite" {
		h.box, err = sqliteinbox.Open(ctx, db, sqliteinbox.Config{Config: config, AllowLossOnPowerFailure: true})
	} else {
		h.box, err = testinbox.Inbox(h.t, h.driver, db, config)
	}
	h.must(err)
	h.joining, err = h.box.DB(inbox.DBConfig{Lenient: true})
	h.must(err)
	h.t.Cleanup(func() { h.must(h.joining.Close()) })
	h.ledger, err = calls.Open(ctx, db)
	h.must(err)
	h.letters, err = dlq.Open(ctx, db, dlq.Config{
		Inboxes: map[string]*inbox.Inbox{"shop": h.box}, Logger: quiet, AllowLossOnCrash: true,
	})
	h.must(err)
	h.system = system.New(h.letters, patience)
	h.system.AddDatabase(system.Stores{Name: "shop", Inbox: h.box, Calls: h.ledger})

	h.must(h.box.Register(ctx, inbox.Consumer{Name: otherConsumer, Queue: otherConsumer, KeyRule: inbox.DefaultKey.String()}))
	h.deploy()
}

// keyInCode finds the same key as the default rule. But unlike that rule, the operator's tools cannot apply it.
var keyInCode = inbox.KeyFunc("event", func(m inbox.Message) (string, error) {
	id, _ := m.Header("event_id")
	return fmt.Sprint(id), nil
})

// deploy starts the consumer with its present name and queue.
func (h *history) deploy() {
	h.collect = h.letters.Collector(dlq.CollectorConfig{Queue: h.queueName})

	var err error
	box := h.box
	handler := h.book
	if h.consumer == callConsumer {
		handler = h.charge
		box, err = h.ledger.Inbox(h.box, nil, "", calls.Config{Timeout: patience, Logger: quiet})
		h.must(err)
	}
	bury := publisher(func(m *message.Message) { h.dead = append(h.dead, m) })
	consumer, err := stack.New(box, bury, stack.Options{
		Config:  stack.Config{Consumer: h.name, Queue: h.queueName, Key: h.keyRule},
		Delayer: noRetries{h.t}.Delay, MaxAttempts: 1, Logger: quiet,
	})
	h.must(err)
	h.must(consumer.Register(h.ctx(), h.queueName))
	h.handle = consumer.Middleware(func(m *message.Message) ([]*message.Message, error) { return nil, handler(m) })
	h.tick()
}

// tick waits until the database's clock has moved, so that no result depends on two steps sharing a millisecond.
func (h *history) tick() {
	start, err := h.box.Clock(h.ctx())
	h.must(err)
	for now := start; !now.After(start); {
		now, err = h.box.Clock(h.ctx())
		h.must(err)
	}
}

// refusal returns the error of a message that cannot succeed now.
func (h *history) refusal(m *message.Message) error {
	switch {
	case !valid(m):
		h.counts["invalid"]++
		return inbox.Permanent(errors.New("version 0 is invalid"))
	case h.eventOf(m).fault == failing:
		h.counts["failure"]++
		return errors.New("out of stock")
	}
	return nil
}

// book is the handler that writes to its database. It writes first, so that a failure needs a rollback.
func (h *history) book(m *message.Message) error {
	insert := "INSERT INTO books VALUES (?)"
	if h.driver == "pgx" {
		insert = "INSERT INTO books VALUES ($1)"
	}

	name := h.eventOf(m).name
	if _, err := h.joining.ExecContext(m.Context(), insert, name); err != nil {
		return err
	}
	if err := h.refusal(m); err != nil {
		return err
	}
	h.stepf("effect", "%s", name)
	return nil
}

// charge is a line in the provider's books.
type charge struct {
	event, callKey string
	request        *message.Message
}

// charge is the handler that calls a provider.
func (h *history) charge(m *message.Message) error {
	if err := h.refusal(m); err != nil {
		return calls.NotMade(err)
	}

	e := h.eventOf(m)
	key := calls.Key(m.Context())
	if e.fault != lostRequest {
		h.charges = append(h.charges, charge{event: e.name, callKey: key, request: m.Copy()})
		h.stepf("effect", "%s", e.name)
	}
	if e.fault == healthy {
		return nil
	}
	h.stepf(string(e.fault), "%s", e.name)
	return errors.New("the provider did not answer")
}

// books counts the effects of each event.
func (h *history) books() map[string]int {
	effects := make(map[string]int)
	for _, c := range h.charges {
		effects[c.event]++
	}

	rows, err := h.db.QueryContext(h.ctx(), "SELECT event_name FROM books")
	h.must(err)
	defer rows.Close()
	for rows.Next() {
		var name string
		h.must(rows.Scan(&name))
		effects[name]++
	}
	h.must(rows.Err())
	return effects
}
