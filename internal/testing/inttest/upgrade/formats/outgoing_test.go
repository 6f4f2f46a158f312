package formats

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format2"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func checkOutboxAndCalls(t *testing.T, base *shop.Shop) {
	s := format2.Open(t, base)
	checkCalls(t, s)
	checkOutbox(t, s)
}

// checkCalls wants a request only if none was made, or with the key that the provider remembers.
func checkCalls(t *testing.T, s *format2.Shop) {
	// The deadlines have passed, even if this clock is behind that of the recording.
	_, err := s.DB.Exec("UPDATE sekali_calls SET until_at = (SELECT min(send_at) FROM sekali_outbox_later)")
	shop.Must(t, err)
	remembered, err := s.Ledger.List(t.Context(), calls.Filter{Key: "remembered"})
	shop.Must(t, err)

	var requests []string
	for name, outcomes := range map[string][]inbox.Outcome{
		"done": {inbox.Duplicate}, "open": {inbox.Conflict}, "uncertain": {inbox.Conflict},
		"made":       {inbox.Processed, inbox.Duplicate},
		"not-made":   {inbox.Processed, inbox.Duplicate},
		"remembered": {inbox.Processed, inbox.Duplicate},
	} {
		for _, outcome := range outcomes {
			got, err := s.Call(name, calls.Config{Remembers: format2.Century}, func(ctx context.Context) error {
				requests = append(requests, name)
				want(t, name+" has the remembered key", calls.Key(ctx) == remembered[0].CallKey, name == "remembered")
				return nil
			})
			if got != outcome || errors.Is(err, calls.ErrUncertain) != (outcome == inbox.Conflict) {
				t.Errorf("call %s is %s, want %s: %v", name, got, outcome, err)
			}
		}
	}
	want(t, "requests", sorted(requests), []string{"not-made", "remembered"})
}

// checkOutbox wants all that is due to be sent once, and the other timer to wait under its name.
func checkOutbox(t *testing.T, s *format2.Shop) {
	_, err := s.Channel.QueueDeclare(format2.Events, true, false, false, false, nil)
	shop.Must(t, err)
	shop.Must(t, s.Outbox.Retry(t.Context(), shop.Note, 1))
	format2.Relay(t, s.Shop, s.Outbox, func() bool {
		return len(s.Column(t, "SELECT id FROM sekali_outbox UNION ALL SELECT id FROM sekali_outbox_later")) <= 1
	})

	var names []string
	for _, p := range s.Take(format2.Events) {
		name, _, _ := strings.Cut(string(p.Body), "\x00")
		names = append(names, name)
		event := shop.Event(name)
		want(t, "body of "+name, p.Body, event.Payload)
		if name == "answer" { // of the call "made": the operator gave only a body
			continue
		}

		want(t, "id of "+name, p.MessageId, event.UUID)
		for header, value := range event.Metadata {
			want(t, header+" of "+name, p.Headers[header], any(value))
		}
	}
	want(t, "events", sorted(names), []string{"answer", "due", "first", "refused", "second"})
	want(t, "first is before second", slices.Index(names, "first") < slices.Index(names, "second"), true)

	format2.Write(t, s.Shop, s.Outbox, func(tx *outbox.Tx) error {
		n, err := tx.Cancel("later ☕")
		want(t, "cancelled timers", n, 1)
		return err
	})
}
