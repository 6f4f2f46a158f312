//go:build !7a9ae20 && !e3ebfa9 && !dcf7982 && !41204895 && !39ef692b && !bc2cf063 && !37dab8ea && !b0b24ad7

package writer

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/erase"
	"github.com/sekali-mq/sekali/internal/storage/environment"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format8"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format9"
	"github.com/sekali-mq/sekali/router/service"
)

// eachService gives write the empty tables of a format9.Service, and a broker.
func eachService(t *testing.T, drivers []string, write func(t *testing.T, base *shop.Shop)) {
	t.Parallel()
	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			base := shop.Open(t, newTables(t, driver, service.Watermill, format9.Columns))
			base.Connect(shop.VirtualHost)
			write(t, base)
		})
	}
}

// faultByName lets the ID of a job decide whether it succeeds, waits for an hour, or becomes a dead letter.
func faultByName(id string, _ int) error {
	switch {
	case strings.HasSuffix(id, "done"), strings.HasPrefix(id, "step"):
		return nil
	case strings.HasSuffix(id, "retried"):
		return service.RetryAfter(errors.New("busy"), time.Hour)
	}

	return service.Permanent(errors.New("no such account"))
}

// TestWriteParts leaves three bodies in parts: of a retry, of a dead letter, and of a letter before its edit.
func TestWriteParts(t *testing.T) {
	eachService(t, []string{"mysql"}, func(t *testing.T, base *shop.Shop) {
		s := format9.OpenArchive(t, base)
		s.Fault = faultByName
		stop := s.Run()

		s.Send(format9.Scans, format9.LargeJob("retried"), format9.Job{ID: "behind", Lane: "retried"})
		s.Send(format9.Scans, format9.LargeJob("dead"), format9.LargeJob("edited"))
		s.AwaitRows(2, "SELECT DISTINCT owner_id FROM sekali_letter_parts")
		s.AwaitRows(2, "SELECT id FROM sekali_queued WHERE held_for IS NOT NULL")
		s.AwaitRows(1, "SELECT id FROM sekali_queued WHERE event_id = 'behind'")
		s.AwaitRows(1, "SELECT DISTINCT owner_id FROM sekali_queued_parts")
		stop()

		small := format9.Job{ID: "edited", Lane: "edited"}.Message()
		_, err := s.Letters.Edit(t.Context(), s.Named("edited"), dlq.Edit{Body: small.Body}, shop.Note)
		shop.Must(t, err)

		record(t, "parts", base, s.ArchiveView())
	})
}

// TestWriteWithheld records a copy that waits for its operator. Each job whose ID begins with "new" came after the copy
// was recognised.
func TestWriteWithheld(t *testing.T) {
	eachService(t, []string{"postgres", "mysql"}, func(t *testing.T, base *shop.Shop) {
		original := format9.OpenErrands(t, base)
		original.Fault = faultByName
		stop := original.Run()
		original.Send(format9.Errands, format9.Job{ID: "retried", Lane: "a"}, format9.Job{ID: "behind", Lane: "a"})
		original.SendStep(2)
		original.AwaitRows(2, "SELECT id FROM sekali_queued")
		original.AwaitRows(1, "SELECT id FROM sekali_order_held")
		stop()
		format9.OpenErrands(t, base).WriteEventAndTimer("old")

		copied := shop.NewDatabase(t, base.Driver)
		copied.Load(t, []byte(dump(t, base.Database)))
		s := format9.OpenErrands(t, base.On(copied))
		s.Fault = faultByName
		stop = s.Run()
		s.WriteEventAndTimer("new")
		s.Send(format9.Errands, format9.Job{ID: "new behind", Lane: "a"}, format9.Job{ID: "new retried", Lane: "b"})
		s.AwaitRows(4, "SELECT id FROM sekali_queued")
		stop()

		if got := s.Finding().Work; got != (environment.Waiting{Events: 1, Timers: 1, Queued: 2, Held: 1}) {
			t.Fatalf("the copy withholds %+v", got)
		}
		record(t, "withheld", s.Shop, s.ErrandsView(), format9.Notes, format9.Reminders)
	})
}

// TestWriteExchange leaves subscriptions with routes, a retry with its first error, letters with a memo of their keys, the
// hash of a cause's key, actions with IDs, and an erased key.
func TestWriteExchange(t *testing.T) {
	eachService(t, shop.Drivers, func(t *testing.T, base *shop.Shop) {
		s := format9.OpenOnExchange(t, base)
		s.Fault = func(id string, attempt int) error {
			switch {
			case id == "cause":
				return nil
			case strings.HasSuffix(id, "retried") && attempt == 1:
				return service.RetryAfter(errors.New("the first error"), time.Second)
			}
			return faultByName(id, attempt)
		}
		stop := s.Run()

		for _, id := range []string{"cause", "retried"} {
			s.Route(format9.Placed, format9.Job{ID: id}.Message())
		}
		for _, id := range []string{"done", "failing retried", "parked", "erased"} {
			s.Route(format9.Paid, format9.Job{ID: id}.Message())
		}
		s.Route(format9.Paid, format8.GzippedSale("gzipped", "alias of gzipped"))
		s.AwaitRows(4, "SELECT id FROM sekali_dead_letters WHERE key_memo IS NOT NULL")
		s.AwaitRows(2, "SELECT id FROM sekali_queued WHERE metadata LIKE '%sekali-first-error=%sekali-unspent=%'")
		s.AwaitRows(2, "SELECT id FROM sekali_queued")
		s.AwaitRows(0, "SELECT id FROM sekali_outbox")
		stop()

		writeActions(t, s)
		record(t, "exchange", base, s.ExchangeView())
	})
}

// writeActions submits two forms, undoes both, and erases a letter that the audit log names.
func writeActions(t *testing.T, s *format9.Service) {
	ctx := t.Context()
	form := shop.Note

	form.ID = format9.ParkForm
	_, err := s.Letters.Park(ctx, s.Named("parked"), form)
	shop.Must(t, err)
	_, err = s.Letters.Reopen(ctx, s.Named("parked"), shop.Note)
	shop.Must(t, err)

	form.ID = format9.PauseForm
	_, err = s.Inbox.Change(ctx, format9.Inbound, pause(true), form)
	shop.Must(t, err)
	_, err = s.Inbox.Change(ctx, format9.Inbound, pause(false), shop.Note)
	shop.Must(t, err)

	_, err = s.Letters.Park(ctx, dlq.Filter{Key: "erased"}, shop.Note)
	shop.Must(t, err)
	_, err = erase.Message(ctx, s.Letters, "erased", shop.Note)
	shop.Must(t, err)
}
