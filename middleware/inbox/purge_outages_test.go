package inbox_test

import (
	"database/sql"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/outage"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// afterOutage is the consumer "stock", which has last worked 62 hours ago. Its claim "young" is from that moment, and
// its claim "old" is twice as old.
type afterOutage struct {
	*testing.T
	db  *sql.DB
	box *inbox.Inbox
}

func newAfterOutage(t *testing.T, database string) afterOutage {
	db, box := testinbox.New(t, database)
	c := afterOutage{t, db, box}
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock"}))
	private.Of(box).Stopped("stock", errors.New("no such table")) // so no heartbeat counts it as working
	testkit.Until(t, "the heartbeat is written", func() bool {
		all, err := box.Processes(t.Context())
		return err == nil && slices.ContainsFunc(all, func(p inbox.Process) bool { return p.Stopped != "" })
	})
	c.process("old")
	c.process("young")

	hours := "INTERVAL '62' HOUR"
	if strings.HasPrefix(strings.ToLower(database), "sqlite") {
		hours = "62 * 3600 * 1000"
	}
	age := "UPDATE processed_messages SET processed_at = processed_at - " + hours
	testkit.Exec(t, db, age, age+" WHERE message_key = 'old'")
	testkit.Exec(t, db, "UPDATE sekali_consumers SET worked_at = (SELECT max(processed_at) FROM processed_messages)")

	return c
}

func (c afterOutage) process(key string) {
	_, err := c.box.Do(c.Context(), inbox.Claim{Consumer: "stock", Key: key}, noEffect)
	testkit.Must(c, err)
}

// work handles a message, and waits for a heartbeat.
func (c afterOutage) work() {
	private.Of(c.box).Stopped("stock", nil)
	c.process("new")
	c.box.Ended(c.Context(), "stock")
}

func (c afterOutage) purgeDeletes(want int64, when string) {
	c.Helper()
	p, err := c.box.Purge(c.Context(), "stock", inbox.PurgeOptions{Keep: 24 * time.Hour})
	if err != nil || p.Deleted != want {
		c.Fatalf("%s, the purge deletes %d claims, want %d: %v", when, p.Deleted, want, err)
	}
}

func TestAPurgeCountsBackFromTheBeginningOfAnOutage(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		c := newAfterOutage(t, database)
		c.purgeDeletes(1, "while the breaker is open")

		c.work()
		if testkit.Count(t, c.db, "SELECT count(*) FROM sekali_consumers WHERE outages LIKE '%ended%'") != 1 {
			t.Error("the outage has not ended")
		}
		c.purgeDeletes(0, "after the consumer's return")
	})
}

func TestAnEmptyQueueEndsTheRetentionOfAnOutage(t *testing.T) {
	t.Parallel()
	for waiting, deleted := range map[int64]int64{0: 2, 5: 1} {
		c := newAfterOutage(t, "sqlite")
		now := time.Now()
		past := outage.Encode([]outage.Outage{{Began: now.Add(-62 * time.Hour), Ended: now.Add(-time.Hour)}})
		_, err := c.db.Exec("UPDATE sekali_consumers SET worked_at = ?, outages = ?", now.UnixMilli(), past)
		testkit.Must(t, err)

		inboxlink.Of(c.box).History.Sample("stock", history.Sample{Waiting: waiting, At: now})
		c.work()
		c.purgeDeletes(deleted, "after a count of the queue")
	}
}

func TestAPurgeConsidersAPauseWithoutARecordedOutage(t *testing.T) {
	t.Parallel()
	c := newAfterOutage(t, "sqlite")
	testkit.Exec(t, c.db, "UPDATE sekali_consumers SET paused_since = worked_at",
		"UPDATE sekali_consumers SET outages = NULL, worked_at = NULL", "DELETE FROM sekali_processes")
	c.purgeDeletes(1, "during the pause")

	testkit.Exec(t, c.db, "UPDATE sekali_consumers SET paused_since = NULL")
	c.purgeDeletes(1, "after the pause")
}

// Without heartbeats, the outage would never end, and no purge would delete a claim again.
func TestHeartbeatsResumeAfterALongOutageOfTheDatabase(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pool, box := openFaulty(t)
		defer box.Ended(t.Context(), "stock")
		pool.Fail("", faultdb.ErrLost)
		time.Sleep(3 * time.Hour)

		pool.Set(faultdb.Faults{})
		_, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "k"}, noEffect)
		testkit.Must(t, err)
		time.Sleep(2 * inbox.ReportEvery)

		if testkit.Count(t, pool.DB, "SELECT count(*) FROM sekali_consumers WHERE worked_at IS NOT NULL") != 1 {
			t.Error("the consumer handles messages, but does not count as working")
		}
	})
}
