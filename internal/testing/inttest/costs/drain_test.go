//go:build !race

package costs

import (
	"database/sql"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
)

func TestLooksAtTheClockDoNotReadABacklog(t *testing.T) {
	t.Parallel()
	const few, many = 2000, 20_000

	measure := func(t *testing.T, driver string, rows int) map[string]counts {
		s := newShop(t, driver, 1)
		s.open()
		s.start()
		analysed(s, rows)
		s.reopen()

		db, err := queued.Open(t.Context(), s.pool)
		s.must(err)
		queue := queued.NewQueue(db, "watermill", "handler0")
		cost := func(look func() error) counts {
			return lowest(2, func() counts { return s.measure(func() { s.must(look()) }) })
		}

		costs := make(map[string]counts)
		costs["the count of ready rows"] = cost(func() error {
			_, err := queue.Ready(t.Context())
			return err
		})
		costs["the check for room"] = cost(func() error {
			_, err := queue.CheckRoom(t.Context())
			return err
		})

		// Under the old name, the index still has the entries of the old due times.
		s.exec("UPDATE sekali_queued SET topic = 'draining', due_at = created_at")
		queue = queued.NewQueue(db, "watermill", "draining")
		costs["the search for probes while all rows are due"] = cost(func() error {
			_, _, err := queue.FindProbes(t.Context(), "", 0, 1)
			return err
		})

		return costs
	}

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			small := measure(t, driver, few)
			for look, cost := range measure(t, driver, many) {
				growsAtMost(t, look, flat, small[look], cost)
			}
		})
	}
}

// MySQL is left out, because its counters do not include deleted rows.
func TestABacklogDrainsInLinearTimeDuringABackup(t *testing.T) {
	t.Parallel()
	const finished, left = 10_000, 200

	step := func(finished int) counts {
		s := newShop(t, postgres, 1)
		s.open()
		s.start()
		analysed(s, finished+left)
		s.reopen()

		s.exec("UPDATE sekali_queued SET due_at = created_at")
		backup, err := s.admin.BeginTx(t.Context(), &sql.TxOptions{Isolation: sql.LevelRepeatableRead})
		s.must(err)
		s.must(backup.QueryRow("SELECT count(*) FROM sekali_queued").Scan(new(int)))
		_, err = s.admin.Exec("DELETE FROM sekali_queued WHERE id <= $1", finished)
		s.must(err)

		db, err := queued.Open(t.Context(), s.pool)
		s.must(err)
		holder := queued.Holder{Queue: queued.NewQueue(db, "watermill", "handler0"), Name: "holder"}
		demand := queued.Demand{Pages: 2, Cursor: new(queued.Cursor)}

		return s.fewest(piece{do: func(s *shop) {
			pages, err := holder.Exchange(t.Context(), nil, demand)
			if len(pages) != demand.Pages {
				s.Fatalf("took %d retries: %v", len(pages), err)
			}
		}})
	}

	growsAtMost(t, "taking the next retries", flat, step(finished/10), step(finished))
}
