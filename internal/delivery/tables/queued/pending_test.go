package queued_test

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

// pendingLane is a queue with one lane, whose messages are pending if their names begin with "p".
type pendingLane struct {
	queued.Holder

	t  *testing.T
	db *sqldb.DB
	// clock is that of the instance which stores the next pending row.
	clock time.Time
	// tick is added to the clock for each row that becomes pending.
	tick time.Duration
	// dueAtOnce names the messages that ask for no delay in their next run.
	dueAtOnce map[string]bool
	// isReady lets all messages commit.
	isReady bool
}

func newPendingLane(t *testing.T, database string) *pendingLane {
	t.Helper()
	pool, _ := testinbox.New(t, database)

	return pendingLaneOn(t, pool)
}

func pendingLaneOn(t *testing.T, pool *sql.DB) *pendingLane {
	t.Helper()
	testkit.Must(t, queued.Tables.Migrate(t.Context(), pool))
	db, err := queued.Open(t.Context(), pool)
	testkit.Must(t, err)

	return &pendingLane{Holder: queued.Holder{Queue: queued.NewQueue(db, "", "orders"), Name: "one"}, t: t, db: db, clock: time.Now()}
}

func (l *pendingLane) add(name string) {
	l.t.Helper()
	testkit.Must(l.t, l.PutLast(l.t.Context(), queued.Row{Message: message.NewMessage(name, nil), Lane: "a"}))
}

// runAll settles rows until none is due, and returns their names.
func (l *pendingLane) runAll() string {
	l.t.Helper()
	var ran []string
	var finished []queued.Page
	for {
		pages, err := l.Exchange(l.t.Context(), finished, queued.Demand{Pages: 5})
		testkit.Must(l.t, err)
		if len(pages) != 1 {
			if len(pages) > 1 {
				l.t.Fatalf("%d rows of the lane run at once", len(pages))
			}
			return strings.Join(ran, " ")
		}

		page := pages[0]
		ran = append(ran, page.Message.UUID)
		if strings.HasPrefix(page.Message.UUID, "p") && !l.isReady {
			page.Round = queued.RoundAfter(page.Row)
			l.storeAgain(page.Message.Copy())
		}
		finished = []queued.Page{page}
	}
}

func (l *pendingLane) storeAgain(msg *message.Message) {
	l.t.Helper()
	wait := wire.PendingOf(msg.Metadata.Get)
	if wait.Since.IsZero() {
		wait.Since = l.clock
		l.clock = l.clock.Add(l.tick)
	}
	wait.Due = time.Now().Add(time.Hour)
	if l.dueAtOnce[msg.UUID] {
		wait.Due = time.Now()
		delete(l.dueAtOnce, msg.UUID)
	}
	wire.Facts{Pending: wait}.Write(msg.Metadata)

	testkit.Must(l.t, l.PutPending(l.t.Context(), time.Hour, queued.Row{Message: msg, Lane: "a", Key: msg.UUID}))
}

func (l *pendingLane) want(ran string, added ...string) {
	l.t.Helper()
	for _, name := range added {
		l.add(name)
	}
	if got := l.runAll(); got != ran {
		l.t.Fatalf("after %q, these ran: %q, want %q", added, got, ran)
	}
}

func TestPendingRowsKeepTheirOrderWhateverTheClocksSay(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		l := newPendingLane(t, database)
		l.want("p1 p2", "p1", "p2")
		l.clock = l.clock.Add(-time.Minute)
		l.want("p3", "p3")
		l.want("x p1 p2 p3 y p1 p2 p3", "x", "y")

		testkit.Must(t, l.db.Read(t.Context(), func(q *sqldb.Tx) {
			for _, s := range append(queued.Summarize(q), queued.SummarizeFirst(q, 10)...) {
				if s.Pending != 3 || s.Rows != 3 || s.Retries+s.Behind+s.Ready != 0 || s.Blocked+s.Overdue != 0 || s.Partial {
					t.Errorf("the summary is %+v", s)
				}
			}
		}))
	})
}

// Otherwise a message that polls looks like a backlog which its consumer never takes.
func TestAPendingRowIsNoBacklogWhileItRuns(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		l := newPendingLane(t, database)
		l.want("p1", "p1")
		l.add("x")

		var pages []queued.Page
		for _, want := range []string{"x", "p1"} {
			var err error
			pages, err = l.Exchange(t.Context(), pages, queued.Demand{Pages: 1})
			if err != nil || len(pages) != 1 || pages[0].Message.UUID != want {
				t.Fatalf("want %s, got %d pages: %v", want, len(pages), err)
			}
		}

		testkit.Must(t, l.db.Read(t.Context(), func(q *sqldb.Tx) {
			for _, s := range append(queued.Summarize(q), queued.SummarizeFirst(q, 10)...) {
				if s.Pending != 1 || s.Ready != 0 {
					t.Errorf("the summary is %+v", s)
				}
			}
		}))
	})
}

func TestThePendingRowsOfABackupRunAfterEachReplayedRow(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		l := newPendingLane(t, database)
		l.want("p1 p2", "p1", "p2")
		for _, name := range []string{"x", "p3", "y"} {
			replayed := message.NewMessage(name, nil)
			replayed.Metadata[wire.HeaderReplay] = wire.Reread
			testkit.Must(t, l.PutLast(t.Context(), queued.Row{Message: replayed, Lane: "a"}))
		}

		testkit.Must(t, l.PutReplayFirst(t.Context()))
		l.want("x p1 p2 p3 y p1 p2 p3")
		if n, err := l.CountReread(t.Context()); n != 0 || err != nil {
			t.Errorf("%d records count as unfinished: %v", n, err)
		}
	})
}

func pendingNames(n int) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprint("p", i))
	}

	return all
}

func TestACommitRepeatsOnlyTheOldestPendingRows(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		l := newPendingLane(t, database)
		all := pendingNames(40)
		l.want(strings.Join(all, " "), all...)
		l.want("x "+strings.Join(all[:32], " "), "x")
		l.want("p35", "p35") // a resend, which adds no row

		l.isReady = true
		l.want("y "+strings.Join(all, " "), "y")
	})
}

func TestADueRowRunsWhereverItStands(t *testing.T) {
	l := newPendingLane(t, "sqlite")
	all := pendingNames(70)
	l.dueAtOnce = map[string]bool{"p33": true, "p69": true}
	l.want(strings.Join(slices.Concat(all, all[:32], []string{"p33", "p69"}), " "), all...)
}

func TestAStepFetchesFewOfALanesPendingRows(t *testing.T) {
	const pending, rowsPerRun = 120, 55
	pool := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	l := pendingLaneOn(t, pool.DB)
	var fetched atomic.Int64
	pool.Set(faultdb.Faults{Row: func() { fetched.Add(1) }})

	wantCheap := func(what string, ran []string, added ...string) {
		t.Helper()
		fetched.Store(0)
		l.want(strings.Join(ran, " "), added...)
		if got := int(fetched.Load()) / len(ran); got > rowsPerRun {
			t.Errorf("%s fetches %d rows for each run, want at most %d", what, got, rowsPerRun)
		}
	}

	all := pendingNames(pending)
	l.tick = time.Second
	wantCheap("becoming pending", all, all...)
	wantCheap("a round", append([]string{"x"}, all[:32]...), "x")
	l.isReady = true
	wantCheap("committing", append([]string{"y"}, all...), "y")
}

// A release that knows no pending rows finishes a front row, and leaves them aside.
func TestPendingRowsWithoutAFrontRowAreRepaired(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		l := newPendingLane(t, database)
		l.want("p1 p2", "p1", "p2")
		testkit.Must(t, l.db.Write(t.Context(), func(q *sqldb.Tx) error {
			q.Exec("DELETE FROM sekali_queued WHERE behind = 0")
			return nil
		}))

		work, err := queued.FindWork(t.Context(), l.db, new(sqldb.IdleCheck), []queued.Queue{l.Queue}, true)
		if err != nil || !work[0].Blocked {
			t.Fatalf("the poll finds %+v, %v", work, err)
		}
		_, err = l.RepairNext(t.Context(), "")
		testkit.Must(t, err)
		l.want("p2")
	})
}
