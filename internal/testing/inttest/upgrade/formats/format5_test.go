package formats

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// loadKafka restores the topics. A new cluster has other topic IDs, which the files of the returned recording have, too.
func (r recording) loadKafka(t *testing.T) (recording, *format5.Kafka) {
	read := func() (topics map[string]format5.Topic) {
		shop.Must(t, json.Unmarshal(r.file(t, ".queues.json"), &topics))
		return topics
	}

	k := format5.StartKafka(t)
	var ids []string
	for name, topic := range read() {
		ids = append(ids, topic.ID, k.Topics[name].ID)
	}
	r.topicIDs = strings.NewReplacer(ids...)

	for name, topic := range read() {
		k.Restore(name, topic)
	}
	return r, k
}

// onKafka is onMigrated for a recording with topics.
func onKafka(t *testing.T, release string, test func(recording, *testing.T, shop.Database, *format5.Kafka)) {
	eachRecording(t, release, func(t *testing.T, r recording) {
		r, k := r.loadKafka(t)
		test(r, t, r.loadTables(t), k)
	})
}

func TestLanesOfFormat5Continue(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	onKafka(t, lanes5, recording.continueLanes)
}

func (r recording) continueLanes(t *testing.T, d shop.Database, k *format5.Kafka) {
	s := format5.Open(t, d, k.URL)
	r.compareView(t, s.View())

	// The crashes were a minute ago, and one retry is not due yet. All other waits and leases have passed.
	s.Edit(func(q *sqldb.Tx) { q.Exec("UPDATE sekali_crashes SET seen = ?", -time.Minute) })
	s.SetDue(format5.Blocked, time.Hour)
	stop := s.Run(format5.Payments, format5.Images)

	s.AwaitRows(1, "SELECT id FROM sekali_queued WHERE behind = 1 AND event_id LIKE 'blocked%-71'")
	s.AwaitRows(3, "SELECT turn FROM applied WHERE name = 'done'")
	wantApplied(t, s, format5.Blocked, 1)
	wantApplied(t, s, format5.Stopped, 1)
	acceptStops(s)
	s.SetDue(format5.Blocked, 0)
	k.Send(format5.Payments, format5.Blocked, 72)

	// The marks make a dead letter without another run, which would succeed here.
	s.AwaitRows(0, "SELECT id FROM sekali_queued")
	wantApplied(t, s, "poison", 1, 3)
	want(t, "dead letters", sorted(s.Column(t, "SELECT message_key FROM sekali_dead_letters")),
		[]string{"dead-1", "dead-2", "poison-2", "redriven-1", "uncollected-1"})

	s.RedriveKeys("dead-1", "dead-2", "poison-2", "uncollected-1")
	s.AwaitRows(2, "SELECT turn FROM applied WHERE version = 72 OR name = 'stopped' AND version = 4")
	s.AwaitRows(0, "SELECT id FROM sekali_queued")
	stop()

	checkLaneEffects(t, s)
	want(t, "positions", positions(t, s), []string{"0: 2 to 89 ", "1: 0 to 4 "})
}

func checkLaneEffects(t *testing.T, s *format5.Service) {
	var blocked []int
	for version := 1; version <= 72; version++ {
		blocked = append(blocked, version)
	}
	wantApplied(t, s, format5.Blocked, blocked...)
	wantApplied(t, s, format5.Stopped, 1, 3, 4)
	wantApplied(t, s, format5.Keyless, 2)
	wantApplied(t, s, "before the first start")
	wantApplied(t, s, "done", 1, 2, 3)
	wantApplied(t, s, "held", 1, 2, 3, 0, 4)
	wantApplied(t, s, "poison", 1, 3, 2)
	wantApplied(t, s, "redriven", 1)
	wantApplied(t, s, "uncollected", 1)
	wantApplied(t, s, "dead", 1, 2)
}

// wantApplied also fails if two events of the name ran side by side, because they then have the same turn.
func wantApplied(t *testing.T, s *format5.Service, name string, versions ...int) {
	t.Helper()
	var wanted []string
	for turn, version := range versions {
		wanted = append(wanted, fmt.Sprint(turn, ":", version))
	}
	got := s.Column(t, "SELECT concat(turn, ':', version) FROM applied WHERE name = '"+name+"' ORDER BY turn")
	want(t, "turns and versions of "+name, got, wanted)
}

// acceptStops does what "sekali offsets accept" does.
func acceptStops(s *format5.Service) {
	for saved := false; !saved; {
		s.Edit(func(q *sqldb.Tx) {
			saved = true
			for _, p := range offsets.All(q) {
				if adopted, stopped := p.Adopt(); stopped && !offsets.Save(q, adopted) {
					saved = false
				}
			}
		})
	}
}

func positions(t *testing.T, s *format5.Service) []string {
	return s.Column(t, "SELECT concat(part, ': ', first_offset, ' to ', next_offset, ' ', stopped) "+
		"FROM sekali_offsets WHERE topic = 'payments' ORDER BY part")
}

// The backup is older than the first start, so only the metadata of the group's commits says where the queue began.
func TestCommitsOfFormat5RevealARestore(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r, k := recording{release: lanes5, driver: "sqlite"}.loadKafka(t)
	d := r.loadTables(t)
	testkit.Exec(t, d.DB, "DELETE FROM sekali_offsets")
	testkit.Exec(t, d.DB, "DELETE FROM sekali_queued")

	s := format5.Open(t, d, k.URL)
	s.Run(format5.Payments)
	s.AwaitRows(2, "SELECT part FROM sekali_offsets")
	want(t, "positions", positions(t, s), []string{"0: 2 to 2 group-ahead", "1: 0 to 0 group-ahead"})
}

func TestHistoryOfFormat5IsReadable(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	eachRecording(t, lanes5, func(t *testing.T, r recording) {
		r.backdated = false // the buckets have their times in binary
		r, k := r.loadKafka(t)
		s := format5.Open(t, r.loadTables(t), k.URL)

		var written time.Time
		s.Edit(func(q *sqldb.Tx) {
			q.One([]any{sqldb.Micros{Into: &written}}, "SELECT "+q.Time("max(seen)")+" FROM sekali_instances")
			q.Exec("UPDATE sekali_instances SET ended = false, seen = ?", time.Hour) // only running ones show notices
		})
		today, err := history.Read(t.Context(), inboxlink.Of(s.Inbox).History, history.Day)
		shop.Must(t, err)
		notice := history.Notice{Consumer: "payments.shop", Text: "updates can be lost"}
		if !slices.ContainsFunc(today.Instances, func(i history.Instance) bool { return slices.Contains(i.Notices, notice) }) {
			t.Errorf("the instances %+v lack the notice", today.Instances)
		}

		then := historyAt(t, s.Shop, written)
		report, err := history.Read(t.Context(), then, history.Hour)
		shop.Must(t, err)
		backlog := report.Backlogs["payments.shop"]
		if backlog.Waiting != 500 || backlog.MaxDelay != time.Minute || len(backlog.Points) == 0 {
			t.Errorf("got the backlog %+v; want 500 messages, a limit of a minute, and a peak", backlog)
		}

		unread, _, err := then.Unread(t.Context())
		shop.Must(t, err)
		if len(unread) != 1 || unread[0].Queue != "mails" || unread[0].Waiting != 9 {
			t.Errorf("got the unread queues %+v; want 9 mails", unread)
		}
	})
}
