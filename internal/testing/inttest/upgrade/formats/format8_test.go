package formats

import (
	"database/sql"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format8"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// afterMigrate is onConnected for a whole test of make test-full.
func afterMigrate(t *testing.T, release string, test func(t *testing.T, r recording, base *shop.Shop)) {
	testkit.FullOnly(t)
	t.Parallel()
	onConnected(t, release, test)
}

// onConnected runs a test on migrated tables, with a broker that has none of the recorded messages yet.
func onConnected(t *testing.T, release string, test func(t *testing.T, r recording, base *shop.Shop)) {
	eachRecording(t, release, func(t *testing.T, r recording) {
		base := shop.Open(t, r.loadTables(t))
		base.Connect(shop.VirtualHost)
		test(t, r, base)
	})
}

func TestStoredRetriesAndHeldLanesOfFormat8Continue(t *testing.T) {
	afterMigrate(t, stored8, continueStored)
}

func continueStored(t *testing.T, r recording, base *shop.Shop) {
	s := format8.OpenStock(t, base, format8.Booked, format8.Refunded)
	r.compareView(t, s.View())
	checkPurgeAfterOutage(t, s)
	checkTurn(t, s)

	s.Faults = map[string]error{"typed-1": service.Permanent(sql.ErrNoRows)}
	s.SendMoves("done", 1)
	s.SendMoves("held", 3)
	s.SendMoves("retried", 1, 4)
	s.SendMoves("leased", 3)
	stop := s.Run()

	s.AwaitRows(2, "SELECT id FROM applied WHERE id IN ('retried-4', 'leased-3')")
	s.AwaitRows(1, "SELECT id FROM sekali_queued WHERE event_id = 'held-3'")
	want(t, "effects of the held lane", s.Column(t, "SELECT id FROM applied WHERE account = 'held'"), nil)
	want(t, "leases of the killed instance", s.Column(t, "SELECT id FROM sekali_turns WHERE holder = 'killed'"), nil)
	s.AwaitRows(2, "SELECT id FROM sekali_dead_letters")
	checkStoredDelivery(t, s.Letter(dlq.Filter{Key: "typed-1"}))

	s.Redrive(dlq.RedriveConfig{Filter: dlq.Filter{Key: "held-1"}})
	s.AwaitRows(3, "SELECT id FROM applied WHERE account = 'held'")
	stop()

	want(t, "effects", s.Applied(), []string{
		"done-1", "held-1", "held-2", "held-3", "leased-1", "leased-2", "leased-3",
		"retried-1", "retried-2", "retried-3", "retried-4",
	})
}

// The consumer last worked years ago, so its queue may still have duplicates of its oldest claims.
func checkPurgeAfterOutage(t *testing.T, s *format8.Stock) {
	purged, err := s.Inbox.Purge(t.Context(), format8.Moves, inbox.PurgeOptions{Keep: service.Day})
	shop.Must(t, err)
	if purged.Deleted > 0 {
		t.Fatalf("the purge has deleted %d claims from before the outage", purged.Deleted)
	}
}

// checkTurn wants the recorded lease to exclude others for as long as it lasts.
func checkTurn(t *testing.T, s *format8.Stock) {
	endIn := func(d time.Duration) {
		format5.Edit(t, s.Database, func(q *sqldb.Tx) { q.Exec("UPDATE sekali_turns SET ends_at = ?", d) })
	}

	endIn(time.Hour)
	taken, err := s.Turn().Take(t.Context(), "other", time.Hour)
	shop.Must(t, err)
	want(t, "another instance has taken the turn", taken, false)
	endIn(-time.Hour)
}

// checkStoredDelivery wants the letter of a stored retry to have its attempts, and all that the producer sent.
func checkStoredDelivery(t *testing.T, l *dlq.Letter) {
	sent := format8.NewMove("typed", 1)
	want(t, "attempts of the stored retry", l.Attempts, 2)
	want(t, "body of the stored retry", l.Message.Body, sent.Body)

	headers := maps.Clone(l.Message.Headers)
	maps.DeleteFunc(headers, func(name string, _ any) bool { return strings.HasPrefix(name, "sekali-") })
	want(t, "headers of the stored retry", shop.FieldsOf(headers), shop.FieldsOf(sent.Headers))
	want(t, "priority of the stored retry", l.Message.Properties.Priority, sent.Priority)
}

func TestAMessageWaitsForTheHandlerOfFormat8(t *testing.T) {
	afterMigrate(t, stored8, func(t *testing.T, _ recording, base *shop.Shop) {
		format5.Edit(t, base.Database, func(q *sqldb.Tx) {
			q.Exec("UPDATE sekali_instances SET ended = false, seen = ?", time.Hour) // the recorded release still runs
		})
		s := format8.OpenStock(t, base, format8.Booked)
		s.Run()

		refund := format8.NewMove("refund", 1)
		refund.Type = format8.Refunded
		s.Publish(format8.Moves, refund)

		const waiting = "SELECT id FROM sekali_queued WHERE event_id = 'refund-1' AND metadata LIKE '%sekali-awaits-release%'"
		const dead = "SELECT id FROM sekali_dead_letters WHERE message_key = 'refund-1'"
		s.AwaitRows(1, waiting+" UNION ALL "+dead)
		want(t, "dead letters", s.Column(t, dead), nil)
	})
}

func TestEventsThatFormat8SetAsideAreSent(t *testing.T) {
	afterMigrate(t, aside8, continueAside)
}

func continueAside(t *testing.T, r recording, base *shop.Shop) {
	s := format8.OpenDesk(t, base)
	r.compareView(t, s.View())

	s.Repaired = true
	s.DeclareQueue(format8.Unread)
	s.DeclareQueue(format8.Audits)
	stop := s.Run()

	s.AwaitRows(0, "SELECT id FROM sekali_outbox_aside") // without an operator
	s.SendTicket("first", format8.Unread)                // a copy
	s.RedriveAll()
	s.AwaitRows(1, "SELECT id FROM applied WHERE id = 'unreadable'")
	s.AwaitRows(0, "SELECT id FROM sekali_outbox UNION ALL SELECT id FROM sekali_outbox_aside")
	stop()

	want(t, "effects", s.Applied(), []string{"first", "refused", "second", "sent", "unreadable"})
	want(t, "events of the unread topic", takeBodies(base, format8.Unread), []string{"first", "second"})
	want(t, "events of the topic that lost its queue", takeBodies(base, format8.Audits), []string{"refused", "unreadable"})
}

func takeBodies(s *shop.Shop, queue string) (bodies []string) {
	for _, p := range s.Take(queue) {
		bodies = append(bodies, string(p.Body))
	}

	return bodies
}
