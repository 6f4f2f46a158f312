package calls

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// purgePage is how many rows one statement of Purge deletes.
const purgePage = 1000

// Purge forgets calls whose answer was committed longer ago than keep. All others stay. A call is made again
// if a copy of its message comes after both its row and its claim were purged.
func (l *Ledger) Purge(ctx context.Context, keep time.Duration) (deleted int64, err error) {
	cutoff, err := l.cutoff(ctx, keep)
	if err != nil {
		return 0, err
	}

	return l.purge(ctx, cutoff, func(*sqldb.Tx) {})
}

// PurgeBefore is Purge for an operator, with an entry in the audit log that commits with the first deleted rows. It takes
// a time by the database's clock, so that the calls which grow old while the operator reads a question stay.
func (l privateLedger) PurgeBefore(ctx context.Context, cutoff time.Time, n inbox.Note) (deleted int64, err error) {
	if strings.TrimSpace(n.Who) == "" || strings.TrimSpace(n.Why) == "" {
		return 0, driver.ConfigErrorf("purge calls", "the note is empty: say who makes this change, and why")
	}
	list, err := l.db.Beside(ctx, "sekali_actions")
	if err != nil {
		return 0, fmt.Errorf("purge calls: find the audit log: %w", err)
	}

	detail := "done before " + times.Stamp(cutoff)
	return l.purge(ctx, cutoff, func(q *sqldb.Tx) {
		q.Action(list.Schema, driver.Action{ID: n.ID, Who: n.Who, Why: n.Why, Action: "calls purge", Detail: detail})
	})
}

// cutoff returns the time that lies keep before the database's present.
func (l *Ledger) cutoff(ctx context.Context, keep time.Duration) (time.Time, error) {
	if keep <= 0 {
		return time.Time{}, driver.ConfigErrorf("purge calls", "keep is %s: must be positive", keep)
	}
	now, err := l.db.Clock(ctx)
	if err != nil {
		return time.Time{}, fmt.Errorf("purge calls: %w", err)
	}

	return now.Add(-keep), nil
}

func (l *Ledger) purge(ctx context.Context, cutoff time.Time, record func(*sqldb.Tx)) (deleted int64, err error) {
	for after := int64(0); ; {
		var ids []int64
		err := l.db.Write(ctx, func(q *sqldb.Tx) error {
			ids = sqldb.Column[int64](q,
				"SELECT id FROM sekali_calls WHERE id > ? AND state = 'done' AND until_at < ? ORDER BY id LIMIT ?",
				after, cutoff, purgePage)
			if len(ids) > 0 {
				q.Exec(q.DeleteByID("sekali_calls")+"id IN ?", ids)
				if after == 0 {
					record(q)
				}
			}
			return nil
		})
		if err != nil {
			return deleted, fmt.Errorf("purge calls: %w", err)
		}
		if deleted += int64(len(ids)); len(ids) < purgePage {
			return deleted, nil
		}
		after = ids[len(ids)-1]
	}
}
