package formats

import (
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message/subscriber"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format7"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestHeldLanesAndTimersOfFormat7Continue(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	onMigrated(t, holds7, continueHolds)
}

func continueHolds(t *testing.T, r recording, d shop.Database) {
	checkOtherEnvironmentsAreRefused(t, d)
	s := format7.Open(t, d)
	r.compareView(t, s.View())
	checkPurgeSchedule(t, s)
	recordedPublishers := publishersOfLease(t, s)

	reminders, err := s.Partner.Subscribe(t.Context(), format7.Reminders)
	shop.Must(t, err)
	stop := s.Run()
	checkHolds(t, s)
	checkTypesOfBilling(t, s)

	sent, _ := subscriber.BulkRead(reminders, 1, testkit.Patience)
	want(t, "sent timers", sent.IDs(), []string{"early"})
	want(t, "publishers in the lease of the new relay", publishersOfLease(t, s), recordedPublishers)
	stop()

	want(t, "waiting timers", s.Column(t, "SELECT event_id FROM sekali_outbox_later"), []string{"later"})
	want(t, "effects", s.Column(t, "SELECT id FROM applied ORDER BY account, turn"), []string{
		"discarded-2", "done-1", "held-1", "held-2", "held-3", "paid", "paid",
		"redriven-1", "redriven-2", "retried-1", "retried-2",
	})
}

// The service has named its environment once, so it may not start without one either.
func checkOtherEnvironmentsAreRefused(t *testing.T, d shop.Database) {
	for _, name := range []string{"staging", ""} {
		app, err := service.Open(t.Context(), d.ForService(), service.Watermill, service.Config{
			Name: "shop", Environment: name, Logger: new(testkit.Log).Logger(),
		})
		if err == nil {
			app.Close()
			t.Fatalf("the service has started with the environment %q", name)
		}
		testkit.Says(t, err.Error(), format7.Environment)
	}
}

// A shorter Keep than the recorded one makes a purge due. The recorded reservation has expired.
func checkPurgeSchedule(t *testing.T, s *format7.Service) {
	shorter := sqldb.PurgePolicy{Interval: format7.Keep, Keep: format7.Keep - time.Hour}
	plan, err := s.Registry().ReservePurges(t.Context(), []string{format7.Stock}, shorter)
	shop.Must(t, err)
	want(t, "due purges", plan.Mine, []string{format7.Stock})
}

func publishersOfLease(t *testing.T, s *format7.Service) (publishers []relaylease.Publishers) {
	for _, holder := range s.Column(t, "SELECT holder FROM sekali_outbox_relay WHERE id = 1") {
		publishers = append(publishers, relaylease.ParseHolder(holder).Publishers)
	}
	return publishers
}

// checkHolds wants the lanes of the discarded and the redriven letter to open, and the third to wait for its redrive.
func checkHolds(t *testing.T, s *format7.Service) {
	s.Deliver("done", 1)
	s.Deliver("held", 3)
	s.AwaitRows(3, "SELECT id FROM applied WHERE id IN ('discarded-2', 'redriven-2', 'retried-2')")
	want(t, "holds", s.Column(t, "SELECT lane_name FROM sekali_queued WHERE held_for IS NOT NULL"), []string{"held"})
	want(t, "effects of the held lane", s.Column(t, "SELECT id FROM applied WHERE account = 'held'"), nil)

	s.RedriveKey("held-1")
	s.AwaitRows(0, "SELECT id FROM sekali_queued")
}

// checkTypesOfBilling wants the claim and the letter of the CQRS processor to keep their meaning.
func checkTypesOfBilling(t *testing.T, s *format7.Service) {
	const order = "order-7"
	claims := func() []inbox.Record {
		found, err := private.Of(s.Inbox).Claims(t.Context(), order)
		shop.Must(t, err)
		return found
	}

	s.Bill(format7.Paid{Order: order})
	want(t, "effects after a copy", s.Column(t, "SELECT id FROM applied WHERE account = '"+order+"'"), []string{"paid"})

	// The content print has the event's type and the mark of a processor. A new claim must get the same bytes.
	recorded := claims()[0]
	_, err := private.Of(s.App.Inbox()).Forget(t.Context(), recorded.Claim, shop.Note)
	shop.Must(t, err)
	s.Bill(format7.Paid{Order: order})
	want(t, "content print of a new claim", claims()[0].Content, recorded.Content)

	var conflictsOfTypes []string
	for l, err := range s.Letters.Each(t.Context(), dlq.Filter{States: dlq.States()}, dlq.OldestFirst) {
		shop.Must(t, err)
		if errortext.Failure(l.Error).OtherType() {
			conflictsOfTypes = append(conflictsOfTypes, l.Key)
		}
	}
	want(t, "letters with a conflict of types", conflictsOfTypes, []string{order})
}

func TestRecurringFailuresOfFormat7AreReadable(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	eachRecording(t, holds7, func(t *testing.T, r recording) {
		s := shop.Open(t, r.loadTables(t))
		format5.Edit(t, s.Database, func(q *sqldb.Tx) { q.Exec("UPDATE sekali_instances SET seen = ? WHERE NOT ended", time.Hour) })
		today, err := history.Read(t.Context(), inboxlink.Of(s.Inbox).History, history.Day)
		shop.Must(t, err)

		var stalls, notices []string
		for _, instance := range today.Instances {
			for _, stall := range instance.Stalls {
				stalls = append(stalls, fmt.Sprint(stall.Part, " recurs: ", stall.Recurs))
			}
			for _, notice := range instance.Notices {
				notices = append(notices, notice.Text)
			}
		}

		want(t, "stalls", stalls, []string{string(history.Purge) + " recurs: true", string(history.Writes) + " recurs: true"})
		want(t, "notices", notices, []string{"updates can be lost: no lock. To fix it, lock the row. Read: SELECT. Write: UPDATE"})
	})
}
