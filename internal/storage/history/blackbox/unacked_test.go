package blackbox

import (
	"database/sql"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAnInstanceReportsUnackedMessagesAndWritesNothingWhileItHasNone(t *testing.T) {
	eachStore(t, func(t *testing.T, db *sql.DB, box *inbox.Inbox) {
		var count atomic.Int64
		recorder := inboxlink.Of(box).History
		recorder.Watch(t, func() []history.Stall { return nil })
		defer recorder.Unwatch(t)
		recorder.WatchUnacked("stock", func() (history.Unacked, bool) {
			return history.Unacked{Count: count.Load(), Uncounted: true}, true
		})

		for _, n := range []int64{0, 114, 0} {
			count.Store(n)
			if got := read(t, box, history.Hour).Backlogs["stock"].Unacked; len(got) != 1 || got[0].Count != n {
				t.Fatalf("with %d messages: %+v", n, got)
			}
		}
		if points := read(t, box, history.Hour).Backlogs["stock"].Points; len(points) == 0 || points[0].Waiting != 114 {
			t.Errorf("the graph has %+v", points)
		}

		testkit.Exec(t, db, "DELETE FROM sekali_history")
		if rows := read(t, box, history.Hour).Backlogs; len(rows) > 0 {
			t.Errorf("an idle heartbeat has written %+v", rows)
		}
	})
}
