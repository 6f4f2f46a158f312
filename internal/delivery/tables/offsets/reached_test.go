package offsets_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestAnAcceptedStopKeepsWhatIsStillTrueOfTheLog(t *testing.T) {
	for name, c := range map[string]struct {
		found offsets.Found
		want  offsets.Reached
	}{
		"group ahead":            {found("a", 85, 0, 90), offsets.Reached{Epoch: 3, Until: 80}},
		"cut below the position": {found("a", 50, 0, 40), offsets.Reached{Epoch: 3, Until: 40}},
		"cut above the position": {found("a", 50, 0, 79), offsets.Reached{Epoch: 3, Until: 50}},
		"created again":          {found("b", -1, 0, 9), offsets.Reached{}},
	} {
		p := offsets.Position{TopicID: "a", Next: 50, Reached: offsets.Reached{Epoch: 3, Until: 80}}
		p, stopped := p.Compare(c.found).Adopt()
		if !stopped || p.Reached != c.want || p.Compare(c.found).Stopped != "" {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

func TestAnOlderReleasesWriteVoidsTheEpoch(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		pool, _ := testinbox.New(t, database)
		testkit.Must(t, queued.Tables.Migrate(t.Context(), pool))
		db, err := queued.Open(t.Context(), pool)
		testkit.Must(t, err)

		reached := offsets.Reached{Epoch: 3, Until: 1 << 40}
		testkit.Must(t, db.Write(t.Context(), func(q *sqldb.Tx) error {
			offsets.Save(q, offsets.Position{Broker: "kafka", Queue: "t.s", Reached: reached})
			for _, want := range []offsets.Reached{reached, {}} {
				if got := offsets.OfBroker(q, "kafka")[0].Reached; got != want {
					t.Errorf("the row has %+v, want %+v", got, want)
				}
				q.Exec("UPDATE sekali_offsets SET version = version + 1")
			}

			return nil
		}))
	})
}
