package queued_test

import (
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestRowsAreCountedByTheirPlaceInTheLane(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		pool, _ := testinbox.New(t, database)
		testkit.Must(t, queued.Tables.Migrate(t.Context(), pool))
		db, err := queued.Open(t.Context(), pool)
		testkit.Must(t, err)

		row := func(lane rune) queued.Row {
			return queued.Row{Message: message.NewMessage("1", nil), Lane: string(lane)}
		}
		fill := func(u queued.Queue, lanes string) {
			testkit.Must(t, db.Write(t.Context(), func(q *sqldb.Tx) error {
				for _, lane := range lanes {
					u.Append(q, row(lane))
				}
				return nil
			}))
		}
		orders := queued.NewQueue(db, "artemis", "orders")
		testkit.Must(t, orders.Put(t.Context(), time.Hour, row('a')))
		fill(orders, "aaabb")
		fill(queued.NewQueue(db, "artemis", "refunds"), "aa")

		for limit, steps := range map[int64][]int64{1: {1, 1, 1, 1, 0}, 2: {2, 2, 0}, 3: {3, 1, 0}, 9: {4, 0}} {
			var after queued.BehindCursor
			for _, want := range steps {
				var n int64
				if n, after, err = orders.CountBehind(t.Context(), after, limit); n != want || err != nil {
					t.Errorf("with the limit %d, counted %d of the steps %v: %v", limit, n, steps, err)
				}
			}
		}

		fill(queued.NewQueue(db, "kafka", "orders"), "aa")
		testkit.Must(t, db.Read(t.Context(), func(q *sqldb.Tx) {
			all := queued.Summarize(q)
			if len(all) != 3 || all[0].Ready != 1 || all[0].Behind != 4 || all[2].Rows != 2 || all[2].Behind != 1 {
				t.Errorf("the summary is %+v", all)
			}
			if most := orders.MostBlocked(q, 1, true); len(most) != 1 || most[0].Behind != 3 {
				t.Errorf("the most blocked are %+v", most)
			}
		}))
	})
}

func TestTheOldestRowCountsFromTheDayOfItsRecord(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		pool, _ := testinbox.New(t, database)
		testkit.Must(t, queued.Tables.Migrate(t.Context(), pool))
		db, err := queued.Open(t.Context(), pool)
		testkit.Must(t, err)
		orders := queued.NewQueue(db, "kafka", "orders")

		oldestAfter := func(timestamps ...string) (oldest time.Time) {
			for _, at := range timestamps {
				msg := message.NewMessage("1", nil)
				msg.Metadata.Set(wire.RecordTime, at)
				testkit.Must(t, orders.Put(t.Context(), time.Hour, queued.Row{Message: msg}))
			}
			testkit.Must(t, db.Read(t.Context(), func(q *sqldb.Tx) { oldest = orders.Oldest(q) }))
			return oldest
		}

		for _, got := range []time.Time{oldestAfter(), oldestAfter("", "1969-12-31T23:59:59Z", "2999-01-01T00:00:00Z")} {
			if time.Since(got).Abs() > time.Hour {
				t.Errorf("without an old record, the oldest is from %s", got)
			}
		}
		if got := oldestAfter("2021-03-04T05:06:07Z", "2020-03-04T05:06:07Z"); got.Format(time.DateOnly) != "2020-03-04" {
			t.Errorf("the oldest is from %s, want 2020-03-04", got)
		}
	})
}

func TestABlockedLaneNamesItsFrontByItsEventID(t *testing.T) {
	t.Parallel()
	u := newFaultyQueue(t)
	lane := rows("a1", "a2")
	lane[0].Message.Metadata.Set("event_id", "order-17")
	testkit.Must(t, u.PutLast(t.Context(), lane...))

	var blocked []queued.Blocked
	testkit.Must(t, u.db.Read(t.Context(), func(q *sqldb.Tx) { blocked = u.MostBlocked(q, 1, false) }))
	if len(blocked) != 1 || blocked[0].Key != "order-17" {
		t.Errorf("the blocked lanes are %+v", blocked)
	}
}
