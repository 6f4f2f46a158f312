package formats

import (
	"slices"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message/subscriber"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format6"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestWatermillApplicationOfFormat6Continues(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	onMigrated(t, watermill6, continueWatermill)
}

func continueWatermill(t *testing.T, r recording, d shop.Database) {
	s := format6.Open(t, d, "json:/third") // a consumer without claims accepts any rule
	r.compareView(t, s.View())
	locks := laneLocks(t, d)

	// Only the registry still knows the former name, from which the repeated message must derive its ID.
	testkit.Exec(t, d.DB, "DELETE FROM sekali_actions WHERE action = 'rename'")
	testkit.Exec(t, d.DB, "DELETE FROM processed_messages WHERE message_key = 'renamed-1'")

	mails, err := s.Partner.Subscribe(t.Context(), format6.Mails)
	shop.Must(t, err)
	stop := s.Run("stock", "successor")
	s.Deliver("stock", "blocked", 1, 4)
	s.AwaitRows(4, "SELECT id FROM applied WHERE account = 'blocked'")
	want(t, "locks after a known lane has run", laneLocks(t, d), locks)

	s.Deliver("stock", "renamed", 1)
	s.Deliver("successor", "copied", 1)
	sent, _ := subscriber.BulkReadWithDeduplication(mails, 5, testkit.Patience)
	stop()

	want(t, "mails", sorted(sent.IDs()),
		[]string{"mail-blocked-1", "mail-blocked-2", "mail-blocked-3", "mail-blocked-4", "mail-renamed-1"})
	want(t, "effects", s.Column(t, "SELECT id FROM applied ORDER BY account, turn"),
		[]string{"blocked-1", "blocked-2", "blocked-3", "blocked-4", "copied-1", "renamed-1", "renamed-1"})
	want(t, "derived IDs", len(s.Column(t, "SELECT DISTINCT derived FROM applied WHERE id = 'renamed-1'")), 1)
}

// laneLocks returns the numbers that old and new instances must both lock. Only MySQL stores them.
func laneLocks(t *testing.T, d shop.Database) []string {
	if d.Driver != "mysql" {
		return nil
	}
	return d.Column(t, "SELECT id FROM sekali_lane_locks ORDER BY id")
}

func TestExitOfFormat6IsReadable(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	eachRecording(t, watermill6, func(t *testing.T, r recording) {
		s := shop.Open(t, r.loadTables(t))
		format5.Edit(t, s.Database, func(q *sqldb.Tx) { q.Exec("UPDATE sekali_instances SET seen = ? WHERE NOT ended", time.Hour) })

		today, err := history.Read(t.Context(), inboxlink.Of(s.Inbox).History, history.Day)
		shop.Must(t, err)
		at := slices.IndexFunc(today.Instances, func(i history.Instance) bool { return i.Exit != nil })
		if at < 0 {
			t.Fatalf("the instances %+v lack the exit", today.Instances)
		}

		found := today.Instances[at]
		want(t, "exit", found.Exit.Text, "the login was refused")
		if len(found.Stalls) != 1 || !found.Stalls[0].Planned {
			t.Errorf("got the stalls %+v; want one planned wait", found.Stalls)
		}
	})
}

func TestTakeOverOfFormat6Continues(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	onKafka(t, takeover6, recording.continueTakeOver)
}

func (r recording) continueTakeOver(t *testing.T, d shop.Database, k *format5.Kafka) {
	s := format5.Open(t, d, format6.TakeOverURL(k))
	r.compareView(t, s.View())
	stop := s.Run(format5.Payments, format5.Images)

	checkResentLetters(t, s, k)
	wantApplied(t, s, format5.Stopped)
	wantApplied(t, s, "handed back")

	acceptStops(s)
	s.Edit(func(q *sqldb.Tx) { offsets.SetHandBack(q, "kafka", "images.shop", false) })
	s.AwaitRows(5, "SELECT name FROM applied WHERE name IN ('open', 'behind', 'unread', 'handed back') OR version = 2")
	stop()

	want(t, "effects", sorted(s.Column(t, "SELECT concat(name, '-', version) FROM applied")), []string{
		"behind-1", "edited-9", "erased-9", "handed back-1", "open-1", "renewed-1", "stopped-2", "unread-1",
	})
}

// checkResentLetters sends the originals of changed letters. Without their identities, they would be conflicts.
func checkResentLetters(t *testing.T, s *format5.Service, k *format5.Kafka) {
	k.Send(format5.Payments, "edited", 1)
	k.Send(format5.Payments, "erased", 1)
	k.Send(format5.Payments, "renewed", 1)
	s.AwaitRows(3, "SELECT id FROM sekali_dead_letters WHERE state = 'waiting'")

	for l, err := range s.Letters.Each(t.Context(), dlq.Filter{States: []dlq.State{dlq.Waiting}}, dlq.OldestFirst) {
		shop.Must(t, err)
		judged, err := s.Letters.Judge(t.Context(), l)
		shop.Must(t, err)
		want(t, "verdict of "+l.Key, judged[0].Verdict, dlq.Processed)
	}
}
