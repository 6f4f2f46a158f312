package sqlqueue_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// table is one queue with the holders "x" and "y".
type table struct {
	*rig
	queued.Queue

	demand queued.Demand
}

func TestTable(t *testing.T) {
	eachDatabase(t, func(t *testing.T, r *rig) {
		db, err := queued.Open(t.Context(), r.db)
		testkit.Must(t, err)

		for name, test := range map[string]func(*table){
			"a page ends before a large row":         pageEndsBeforeALargeRow,
			"no page passes the retry of a crash":    noPagePassesARetry,
			"a late arrival gets to the front":       lateArrivalGetsToTheFront,
			"blocked lanes take turns as probes":     lanesTakeTurnsAsProbes,
			"a key runs in one holder":               keyRunsInOneHolder,
			"a redrive runs in its owner":            redriveRunsInItsOwner,
			"an older redrive passes a failed later": olderRedrivePasses,
		} {
			t.Run(name, func(t *testing.T) {
				demand := queued.Demand{Pages: 10, NextRows: 10, NextBytes: 1 << 20}
				test(&table{&rig{t: t, db: r.db}, queued.NewQueue(db, "memory", name), demand})
			})
		}
	})
}

func row(lane string, n int) queued.Row { return queued.Row{Message: event(lane, n), Lane: lane} }

func failed(r queued.Row) queued.Row {
	r.Message.Metadata[wire.HeaderLastError] = "broken"
	r.MayProbe = true

	return r
}

func redriven(lane string, n int) queued.Row {
	r := queued.Row{Message: event(lane, n), Lane: queued.RedriveLane(lane)}
	r.Message.Metadata[wire.HeaderRedrive] = strconv.Itoa(n)
	r.Message.Metadata[wire.RecordPartition] = "1"

	return r
}

func (b *table) add(rows ...queued.Row) { testkit.Must(b.t, b.PutLast(b.t.Context(), rows...)) }

func (b *table) retry(r queued.Row) { testkit.Must(b.t, b.Put(b.t.Context(), time.Hour, failed(r))) }

// makeDue ends the wait or the lease of a message.
func (b *table) makeDue(id string) {
	b.exec("UPDATE sekali_queued SET due_at = created_at WHERE behind = 0 AND uuid = '" + id + "' AND " + b.Condition())
}

// takes checks the messages that a holder gets for its finished pages.
func (b *table) takes(holder string, finished []queued.Page, want string) []queued.Page {
	b.t.Helper()
	pages, err := queued.Holder{Queue: b.Queue, Name: holder}.Exchange(b.t.Context(), finished, b.demand)
	testkit.Must(b.t, err)

	var got []string
	for _, p := range pages {
		got = append(got, p.Message.UUID)
		for _, r := range p.Next {
			got = append(got, r.Message.UUID)
		}
	}
	if strings.Join(got, " ") != want {
		b.t.Fatalf("%s took %v, want %q", holder, got, want)
	}

	return pages
}

func pageEndsBeforeALargeRow(b *table) {
	large := row("a", 2)
	large.Message.Payload = make([]byte, 300<<10)
	b.add(row("a", 0), row("a", 1), large, row("a", 3))

	first := b.takes("x", nil, "a-0 a-1")
	b.takes("y", nil, "")
	second := b.takes("x", first, "a-2 a-3")
	if len(second[0].Message.Payload) != 300<<10 {
		b.t.Error("the large payload is not whole")
	}
	b.takes("x", second, "")
}

func noPagePassesARetry(b *table) {
	b.add(row("a", 0), row("a", 1), row("a", 2))
	lost := b.takes("x", nil, "a-0 a-1 a-2")
	b.retry(row("a", 1))
	b.makeDue("a-0")

	again := b.takes("y", nil, "a-0")
	b.takes("x", lost, "") // deletes nothing
	b.takes("y", again, "")
	b.makeDue("a-1")
	b.takes("y", nil, "a-1 a-1 a-2")
}

func lateArrivalGetsToTheFront(b *table) {
	b.add(row("a", 0), row("b", 0))
	pages := b.takes("x", nil, "a-0 b-0")
	_, err := b.PutBehind(b.t.Context(), row("b", 1), row("b", 2))
	testkit.Must(b.t, err)
	b.takes("x", pages, "b-1 b-2")
}

func lanesTakeTurnsAsProbes(b *table) {
	for _, lane := range []string{"a", "b", "alone"} {
		b.retry(row(lane, 0))
	}
	b.add(row("a", 1), row("b", 1))

	var after queued.LaneID
	var probed []string
	holder := queued.Holder{Queue: b.Queue, Name: "x"}
	for range 4 {
		var err error
		b.demand.Probes, after, err = b.FindProbes(b.t.Context(), after, -time.Second, 1)
		testkit.Must(b.t, err)
		pages, err := holder.Exchange(b.t.Context(), nil, b.demand)
		if err != nil || len(pages) != 1 || time.Until(pages[0].Due) < 30*time.Minute {
			b.t.Fatalf("took %+v, want one probe with its backoff: %v", pages, err)
		}
		probed = append(probed, pages[0].Lane)
		testkit.Must(b.t, holder.Release(b.t.Context(), pages))
	}

	slices.Sort(probed)
	if !slices.Equal(probed, []string{"a", "a", "b", "b"}) {
		b.t.Errorf("the probes were of the lanes %v", probed)
	}
}

func keyRunsInOneHolder(b *table) {
	b.add(row("a", 5))
	live := b.takes("x", nil, "a-5")
	b.add(row("a", 6), redriven("a", 1), redriven("a", 2))
	b.takes("y", nil, "")

	b.makeDue("a-1")
	b.demand.Share = offsets.Share{Partitions: 2}
	b.takes("x", live, "")

	b.demand.Share = offsets.Share{}
	redrives := b.takes("y", nil, "a-1 a-2")
	b.makeDue("a-6")
	b.takes("x", nil, "")
	b.makeDue("a-6")
	b.takes("y", redrives, "a-6")
}

func redriveRunsInItsOwner(b *table) {
	b.retry(row("a", 5)) // it may wait for the redrive
	b.add(redriven("a", 1))
	b.demand.Share = offsets.Share{Partitions: 2, Own: []int32{0}}
	b.takes("x", nil, "")
	b.demand.Share.Own = []int32{1}
	b.takes("y", nil, "a-1")

	b.add(redriven("b", 2))
	b.demand.Share = offsets.Share{Partitions: 1} // the topic was created again
	b.takes("x", nil, "b-2")
}

func olderRedrivePasses(b *table) {
	b.retry(redriven("a", 2))
	b.add(redriven("a", 1), redriven("a", 3))
	b.takes("x", b.takes("x", nil, "a-1"), "")
	b.makeDue("a-2")
	b.takes("x", nil, "a-2 a-3")
}
