//go:build !7a9ae20 && !e3ebfa9 && !dcf7982 && !41204895 && !39ef692b && !bc2cf063

package writer

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format7"
	"github.com/sekali-mq/sekali/router/service"
)

func TestWriteHolds(t *testing.T) {
	t.Parallel()
	for _, driver := range shop.Drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			d := newTables(t, driver, service.Watermill, "account VARCHAR(50), id VARCHAR(50), turn INTEGER")
			sekali := operator(t, d, "")
			sekali("environment", format7.Environment)

			writeHolds(t, format7.Open(t, d))

			s := format7.Open(t, d)
			writeOperatorChanges(t, s, sekali)
			writeRecurringFailures(t, s)
			writeFiles(t, "holds", d, s.View(), "{}\n")
		})
	}
}

// writeHolds leaves three held lanes, a lane behind a retry, a conflict of types, timers, a purge and a lease.
func writeHolds(t *testing.T, s *format7.Service) {
	rejected := service.Permanent(errors.New("no such account"))
	s.Faults = map[string]error{
		"held-1": rejected, "redriven-1": rejected, "discarded-1": rejected,
		"retried-1": service.RetryAfter(errors.New("busy"), time.Hour),
	}
	stop := s.Run()

	s.Deliver("done", 1)
	s.Deliver("held", 1, 2)
	s.Deliver("redriven", 1, 2)
	s.Deliver("discarded", 1, 1, 2) // with a copy, which the discard must drop
	s.Deliver("retried", 1, 2)
	s.Bill(format7.Paid{Order: "order-7"})
	s.Bill(format7.Refunded{Order: "order-7"})
	for _, id := range []string{"early", "cancelled", "later"} {
		writeTimer(t, s, id)
	}

	s.AwaitRows(4, "SELECT id FROM sekali_dead_letters")
	s.AwaitRows(3, "SELECT id FROM sekali_queued WHERE held_for IS NOT NULL")
	s.AwaitRows(2, "SELECT name FROM sekali_consumers WHERE purged_at IS NOT NULL")
	s.AwaitRows(1, "SELECT id FROM sekali_outbox_relay WHERE id = 1")
	holder := relaylease.ParseHolder(s.Column(t, "SELECT holder FROM sekali_outbox_relay WHERE id = 1")[0])
	target := s.Column(t, "SELECT target FROM sekali_outbox_relay WHERE id = 1")[0]
	stop()

	// A shutdown deletes the lease and releases the purge. An instance that is killed leaves both.
	holder.Yielded = true
	format5.Edit(t, s.Database, func(q *sqldb.Tx) {
		q.Exec("INSERT INTO sekali_outbox_relay (id, holder, target, until) VALUES (1, ?, ?, now())", holder.Encode(), target)
	})
	shop.Must(t, s.Registry().ExtendPurges(t.Context(), []string{format7.Stock}, time.Minute))
	shop.Must(t, s.App.Close())
}

func writeTimer(t *testing.T, s *format7.Service, id string) {
	never := delay.Until(time.Date(2150, 1, 1, 0, 0, 0, 0, time.UTC))
	shop.Must(t, s.App.InTx(t.Context(), func(ctx context.Context) error {
		msg := message.NewMessageWithContext(delay.WithContext(ctx, never), id, []byte(id))
		return s.Outgoing.Publish(format7.Reminders, msg)
	}))
}

// writeOperatorChanges leaves changes that no instance has acted on yet.
func writeOperatorChanges(t *testing.T, s *format7.Service, sekali func(...string)) {
	idOf := func(table, eventID string) string {
		return s.Column(t, "SELECT id FROM "+table+" WHERE event_id = '"+eventID+"'")[0]
	}

	sekali("timers", "run", idOf("sekali_outbox_later", "early"))
	sekali("timers", "cancel", idOf("sekali_outbox_later", "cancelled"))
	sekali("retries", "run", idOf("sekali_queued", "retried-1"))
	sekali("dlq", "discard", "--key", "discarded-1")
	s.RedriveKey("redriven-1")
}

// writeRecurringFailures leaves an instance with a failing job, a refused write, and a notice that has a fix.
func writeRecurringFailures(t *testing.T, s *format7.Service) {
	r := recorderOf(s.App.Inbox())
	r.Watch(t, func() []history.Stall { return nil })
	t.Cleanup(func() { r.Unwatch(t) })
	r.Notify(history.Notice{Consumer: format7.Stock, Text: "updates can be lost: no lock. To fix it, lock the row. Read: SELECT. Write: UPDATE"})

	var refused history.Recurrence
	r.Track(history.Writes, &refused)
	refused.Note(errors.New("no transaction"), time.Hour)

	shop.Await(t, "the failing job", func() bool { // it shows only after it has failed for some seconds
		r.Job(history.Purge, "").Report(t.Context(), errors.New("permission denied"), time.Hour)
		r.Flush(t.Context())
		return len(s.Column(t, "SELECT service FROM sekali_instances WHERE stalls LIKE '%permission denied%'")) > 0
	})
}
