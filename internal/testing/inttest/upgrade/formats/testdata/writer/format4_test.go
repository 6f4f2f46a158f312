//go:build !7a9ae20 && !e3ebfa9 && !dcf7982

package writer

import (
	"context"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/erase"
	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format3"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format4"
	"github.com/sekali-mq/sekali/middleware/endpoint"
)

// recordFormat4 records what write leaves of a new service. write returns an instance that does not run.
func recordFormat4(t *testing.T, folder string, write func(*testing.T, *shop.Shop) *format4.Service) {
	for _, driver := range shop.Drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			d := newServiceDatabase(t, driver)
			for _, table := range []string{
				"applied (name VARCHAR(50) NOT NULL, version INTEGER NOT NULL)",
				"requests (name VARCHAR(50) NOT NULL, sent_key VARCHAR(200) NOT NULL)",
			} {
				_, err := d.DB.Exec("CREATE TABLE " + table)
				shop.Must(t, err)
			}
			base := shop.Open(t, d)
			base.Connect(shop.VirtualHost)

			s := write(t, base)
			record(t, folder, base, s.View(), format4.Queues()...)
		})
	}
}

func TestWriteKept(t *testing.T) {
	recordFormat4(t, "kept", func(t *testing.T, base *shop.Shop) *format4.Service {
		s := format4.Open(t, base)
		stop := s.Run()
		writeResponses(t, s)
		writeSent(t, s)
		stop()
		recorderOf(s.App.Inbox()).Flush(t.Context())

		// One move is in its queue, and one is in the outbox. The broker loses a sale.
		s = format4.Open(t, base)
		stop = format3.Run(t, s.App)
		s.Write(format4.Moves, format4.Event{Name: "moved", Version: 2})
		s.Sell("lost")
		s.AwaitRows(0, "SELECT id FROM sekali_outbox")
		stop()
		s.Take(format4.Sales.Name)

		s.Write(format4.Moves, format4.Event{Name: "moved", Version: 3})
		s.Sell("unsent")
		shop.Must(t, s.App.InTx(t.Context(), func(ctx context.Context) error {
			return format4.Sales.PublishAt(ctx, s.App, shop.Past, "due", format4.Event{Name: "due"})
		}))
		return s
	})
}

func writeResponses(t *testing.T, s *format4.Service) {
	for _, r := range format4.Requests {
		if res := s.Post(r); res.Body.String() != r.Body {
			t.Fatalf("%s: %d %s", r.Key, res.Code, res.Body)
		}
	}

	responses, err := endpoint.Open(t.Context(), s.DB)
	shop.Must(t, err)
	_, err = erase.Message(t.Context(), s.Letters, endpoint.Key(format4.Caller, "erased"), shop.Note,
		erase.Service{Responses: responses})
	shop.Must(t, err)
}

// writeSent leaves a sent message with each fate, and the open calls.
func writeSent(t *testing.T, s *format4.Service) {
	s.Sell("processed", "processed", "retried", "dead")
	s.Write(format4.Refunds, format4.Event{Name: "skipped"})
	s.Write(format4.Parcels, format4.Event{Name: "parcel"})
	s.Write(format4.Moves, format4.Event{Name: "moved", Version: 1})
	s.SendVersions(0, 2)
	for _, queue := range format4.Calls {
		s.Publish(queue, format3.Plain(queue))
	}

	for _, queue := range append([]string{format4.Sales.Name}, format4.Calls...) {
		s.AwaitRows(1, retriesOf(queue))
	}
	s.AwaitRows(len(format4.Requests)+4, "SELECT name FROM applied")
	s.AwaitRows(1, "SELECT id FROM sekali_order_held")
	s.AwaitRows(1, "SELECT id FROM sekali_dead_letters")
	s.AwaitRows(1, "SELECT event_id FROM sekali_receipts WHERE skipped")
	s.AwaitRows(0, "SELECT id FROM sekali_outbox")
}

// markRecovery adds what later formats store about a recovery.
var markRecovery = func(*testing.T, shop.Database) {}

// TestWriteRecovering stops a recovery while a replayed message waits for its retry, and a new message is deferred.
func TestWriteRecovering(t *testing.T) {
	recordFormat4(t, "recovering", func(t *testing.T, base *shop.Shop) *format4.Service {
		s := format4.Open(t, base)
		s.Repaired = true
		stop := s.Run()
		s.Sell("processed", "retried")
		shop.Await(t, "the events", func() bool { return s.Depth(format4.Events.Name) == 2 })
		s.AwaitRows(0, "SELECT id FROM sekali_outbox")
		stop()
		s.Forget("retried")

		s = format4.Open(t, base)
		c, service := s.Services()
		ctx, interrupt := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() {
			start := func(context.Context) error { stop = s.Run(); return nil }
			r := replay.Recovery{Restored: []string{"shop"}, Start: start, Wait: time.Minute}
			ended <- replay.Recover(ctx, c, r, shop.Note, service)
		}()
		shop.Await(t, "the retry", func() bool { return len(ended) > 0 || len(s.Column(t, retriesOf(format4.Sales.Name))) == 1 })
		interrupt()
		t.Log(<-ended)

		s.Sell("deferred")
		s.AwaitRows(1, "SELECT id FROM sekali_outbox_later")
		s.AwaitRows(1, "SELECT id FROM sekali_restores WHERE phase = 'replay'")
		stop()
		markRecovery(t, s.Database)
		return s
	})
}
