package offsets_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/offsets"
	"github.com/sekali-mq/sekali/internal/storage/queued"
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
		db, err := queued.Open(t.Context(), pool, new(testkit.Log).Logger())
		testkit.Must(t, err)
		testkit.Must(t, offsets.Check(t.Context(), db))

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
