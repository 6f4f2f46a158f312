package offsets_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func found(id string, group, start, end int64) offsets.Found {
	return offsets.Found{TopicID: id, Group: group, Start: start, End: end}
}

func TestWhatStopsAPartitionAndWhereItGoesOn(t *testing.T) {
	type answers = []offsets.Found
	for name, c := range map[string]struct {
		answers answers
		stopped offsets.Reason
		next    int64
	}{
		"in step":              {answers{found("a", 50, 50, 50)}, "", 50},
		"group behind":         {answers{found("a", 20, 0, 90)}, "", 50},
		"no offsets, no ID":    {answers{found("", -1, 0, 90)}, "", 50},
		"group ahead":          {answers{found("a", 51, 0, 90)}, offsets.GroupAhead, 51},
		"ahead, and moves":     {answers{found("a", 60, 0, 90), found("a", 70, 0, 90)}, offsets.GroupAhead, 70},
		"ahead, and expires":   {answers{found("a", 60, 0, 90), found("a", -1, 0, 90)}, offsets.GroupAhead, 60},
		"deleted":              {answers{found("a", 50, 51, 90), found("a", 50, 60, 90)}, offsets.Deleted, 60},
		"truncated, and grows": {answers{found("a", 50, 0, 40), found("a", 50, 0, 90)}, offsets.BeyondEnd, 40},
		"created again":        {answers{found("a", 50, 0, 0), found("b", -1, 0, 90)}, offsets.Recreated, 0},
		"a wrong URL, undone":  {answers{found("b", -1, 0, 0), found("a", 50, 0, 90)}, "", 50},
	} {
		p := offsets.Position{TopicID: "a", Next: 50}
		for _, f := range c.answers {
			p = p.Compare(f)
		}

		adopted, _ := p.Adopt()
		adopted = adopted.Compare(c.answers[len(c.answers)-1])
		if p.Stopped != c.stopped || adopted.Next != c.next || adopted.Stopped != "" {
			t.Errorf("%s: %+v, and after Adopt %+v", name, p, adopted)
		}
	}
}

func TestOnlyTheLatestVersionIsSaved(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		pool, _ := testinbox.New(t, database)
		testkit.Must(t, queued.Tables.Migrate(t.Context(), pool))
		db, err := queued.Open(t.Context(), pool)
		testkit.Must(t, err)

		testkit.Must(t, db.Write(t.Context(), func(q *sqldb.Tx) error {
			p := offsets.Position{Broker: "kafka:eu", Queue: "t.s", Partition: 2, Topic: "t", TopicID: "a", First: 1}
			offsets.Save(q, p)
			p.Version, p.Next = 1, 1<<40
			if p = p.Compare(found("b", -1, 3, 4)); !offsets.Save(q, p) || offsets.Save(q, p) {
				t.Fatal("exactly the first of two changes must succeed:", q.Err)
			}

			got := offsets.OfQueue(q, p.Broker, p.Queue)[0]
			if p.Version, p.Updated = 2, got.Updated; got != p {
				t.Errorf("read %+v, want %+v", got, p)
			}
			return nil
		}))
	})
}

func TestSettledRecordsStayOnlyWithTheirLog(t *testing.T) {
	for name, c := range map[string]struct {
		found offsets.Found
		next  int64
		kept  bool
	}{
		"in step":                 {found("a", 50, 0, 80), 50, true},
		"group ahead":             {found("a", 60, 0, 90), 60, true},
		"deleted":                 {found("a", 50, 60, 90), 60, true},
		"cut below the position":  {found("a", 50, 0, 40), 40, false},
		"cut above the position":  {found("a", 50, 0, 79), 50, false},
		"created again, and full": {found("b", -1, 0, 90), 0, false},
	} {
		p := offsets.Position{TopicID: "a", Next: 50, Settled: &offsets.Settled{Until: 80, Open: []int64{50}}}
		p, _ = p.Compare(c.found).Adopt()
		if p.Next != c.next || p.Settled.Has(70, "", offsets.Stamp{}) != c.kept || p.Compare(c.found).Stopped != "" {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

func TestSettledNeedsAWriterThatKnowsIt(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		pool, _ := testinbox.New(t, database)
		testkit.Must(t, queued.Tables.Migrate(t.Context(), pool))
		db, err := queued.Open(t.Context(), pool)
		testkit.Must(t, err)

		p := offsets.Position{Broker: "kafka", Queue: "t.s", Topic: "t", Next: 5}
		settled := &offsets.Settled{Until: 9, Open: []int64{5, 7}}
		save := func(when string, want *offsets.Settled) {
			t.Helper()
			p.Settled = settled
			testkit.Must(t, db.Write(t.Context(), func(q *sqldb.Tx) error {
				if !offsets.Save(q, p) {
					t.Fatalf("%s, the row was not saved: %v", when, q.Err)
				}
				p = offsets.OfQueue(q, p.Broker, p.Queue)[0]
				return nil
			}))
			if !p.Settled.Equal(want) {
				t.Errorf("%s, the row has %+v, want %+v", when, p.Settled, want)
			}
		}

		save("at the first start", settled)
		save("after a change", settled)

		p.Queue = "t.renamed"
		p.Version = 0
		save("under a new name", settled)

		testkit.Exec(t, pool, "UPDATE sekali_offsets SET version = version + 1")
		testkit.Must(t, db.Read(t.Context(), func(q *sqldb.Tx) { p = offsets.OfQueue(q, p.Broker, p.Queue)[0] }))
		if p.Settled != nil {
			t.Errorf("after an older release's write, the row has %+v", p.Settled)
		}
	})
}
