//go:build !race

package costs

import (
	"database/sql"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/queued"
)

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
