//go:build !7a9ae20

package writer

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format2"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func pause(on bool) inbox.Change { return inbox.Change{Paused: &on} }

func writeRelease(t *testing.T, base *shop.Shop) shop.View {
	shop.Must(t, outbox.Migrate(t.Context(), base.DB))
	shop.Must(t, calls.Migrate(t.Context(), base.DB))
	s := format2.Open(t, base)

	_, err := s.Letters.Edit(t.Context(), s.Named("came-back"), dlq.Edit{Headers: map[string]string{"fixed": "yes"}}, shop.Note)
	shop.Must(t, err)
	writeOutbox(t, s)
	writeCalls(t, s)
	return s.View()
}

func writeOutbox(t *testing.T, s *format2.Shop) {
	format2.Write(t, s.Shop, s.Outbox, func(tx *outbox.Tx) error { return tx.Publish(format2.Events, shop.Event("refused")) })
	format2.Relay(t, s.Shop, s.Outbox, func() bool { // the queue does not exist
		n, err := s.Outbox.CountAside(t.Context())
		shop.Must(t, err)
		return n == 1
	})

	format2.Write(t, s.Shop, s.Outbox, func(tx *outbox.Tx) error {
		return errors.Join(
			tx.Publish(format2.Events, shop.Event("first"), shop.Event("second")),
			tx.PublishAt(shop.Past, "due ☕", format2.Events, shop.Event("due")),
			tx.PublishAt(shop.Past.AddDate(200, 0, 0), "later ☕", format2.Events, shop.Event("later")),
		)
	})
}

func writeCalls(t *testing.T, s *format2.Shop) {
	lose := func(context.Context) error { return errors.New("no answer") }
	brief := calls.Config{Timeout: time.Millisecond}

	_, err := s.Call("done", brief, func(context.Context) error { return nil })
	shop.Must(t, err)
	s.Call("open", brief, lose)
	s.Call("remembered", calls.Config{Timeout: time.Millisecond, Remembers: format2.Century}, func(ctx context.Context) error {
		calls.Key(ctx) // since format 3, only a call that has used its key is repeated
		return lose(ctx)
	})
	s.Call("not-made", brief, func(ctx context.Context) error { return calls.NotMade(lose(ctx)) })
	for _, name := range []string{"uncertain", "made"} {
		shop.Await(t, "an uncertain call", func() bool {
			_, err := s.Call(name, brief, lose)
			return errors.Is(err, calls.ErrUncertain)
		})
	}

	made, err := s.Ledger.List(t.Context(), calls.Filter{Key: "made"})
	shop.Must(t, err)
	shop.Must(t, s.Ledger.ResolveMade(t.Context(), made[0].ID, shop.Event("answer").Payload, shop.Note))
}
