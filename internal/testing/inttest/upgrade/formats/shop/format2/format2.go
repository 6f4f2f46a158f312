// Package format2 adds to the shop what format 1 did not have: the outbox, the call ledger, and edited dead letters.
package format2

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

const (
	// Events is the queue to which the outbox sends.
	Events = "events ☕"
	// Century is how long a provider remembers keys, so that the recordings do not expire.
	Century = 100 * 365 * 24 * time.Hour
)

// Shop has all tables of format 2.
type Shop struct {
	*shop.Shop
	Outbox *outbox.Outbox
	Ledger *calls.Ledger

	t testing.TB
}

// Open starts on the tables as they are.
func Open(t testing.TB, s *shop.Shop) *Shop {
	t.Helper()
	var c outbox.Config
	if wait := reflect.ValueOf(&c).Elem().FieldByName("UnroutableWait"); wait.IsValid() { // earlier releases do not wait
		wait.SetInt(-1)
	}
	out, err := outbox.Open(t.Context(), s.DB, c)
	shop.Must(t, err)
	ledger, err := calls.Open(t.Context(), s.DB)
	shop.Must(t, err)

	return &Shop{s, out, ledger, t}
}

// Write commits what fn does to an outbox.
func Write(t testing.TB, s *shop.Shop, box *outbox.Outbox, fn func(tx *outbox.Tx) error) {
	t.Helper()
	tx, err := s.DB.Begin()
	shop.Must(t, err)
	defer tx.Rollback()

	shop.Must(t, fn(box.In(tx)))
	shop.Must(t, tx.Commit())
}

// Relay runs the relay of an outbox until done returns true.
func Relay(t testing.TB, s *shop.Shop, box *outbox.Outbox, done func() bool) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- box.Relay(ctx, s.Publisher) }()

	shop.Await(t, "the relay", func() bool { return len(ended) > 0 || done() })
	stop()
	shop.Must(t, <-ended)
}

// Call delivers an order to the consumer that calls a provider.
func (s *Shop) Call(name string, c calls.Config, request func(ctx context.Context) error) (inbox.Outcome, error) {
	s.t.Helper()
	box, err := s.Ledger.Inbox(s.Inbox, s.Outbox, Events, c)
	shop.Must(s.t, err)
	shop.Must(s.t, box.Register(s.t.Context(), inbox.Consumer{Name: "pay", Queue: "pay", KeyRule: "json:/order"}))

	return box.Do(s.t.Context(), shop.Claim("pay", name), request)
}

// View adds the audit rows, originals, refused messages and calls.
func (s *Shop) View() shop.View {
	t, ctx, v := s.t, s.t.Context(), s.Shop.View()
	t.Helper()
	AddActions(t, v, s.Shop)

	queue, original, err := private.Of(s.Letters).Original(ctx, s.Named("came-back").IDs[0])
	if !errors.Is(err, letter.ErrNotEdited) {
		shop.Must(t, err)
		v["original "+queue] = shop.FieldsOf(original)
	}

	aside, err := s.Outbox.Aside(ctx, 0, 100)
	shop.Must(t, err)
	shop.Add(v, "aside", aside)
	for _, name := range []string{"first", "second", "due", "later"} {
		unsent, err := s.Outbox.Unsent(ctx, shop.Event(name).Metadata.Get("event_id"))
		shop.Must(t, err)
		shop.Add(v, "unsent "+name, unsent)
	}

	all, err := s.Ledger.List(ctx, calls.Filter{})
	shop.Must(t, err)
	shop.Add(v, "call", all)
	return v
}

// AddActions adds the audit rows to a view. It omits the rows of a migration.
func AddActions(t testing.TB, v shop.View, s *shop.Shop) {
	t.Helper()
	ofMigration := func(a driver.Action) bool { return a.Action == "upgrade" }
	actions, err := private.Of(s.Inbox).Actions(t.Context(), 100)
	shop.Must(t, err)
	shop.Add(v, "action", slices.DeleteFunc(actions, ofMigration))
	actions, err = private.Of(s.Letters).Actions(t.Context(), 100)
	shop.Must(t, err)
	shop.Add(v, "letter-action", slices.DeleteFunc(actions, ofMigration))
}
