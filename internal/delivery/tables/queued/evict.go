package queued

import (
	"context"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Evict passes the rows that the queue has now to keep, each with its Key, and deletes each row that keep has accepted.
// A lane's front row comes before the rows behind it. A row that a process holds may also run.
func (u Queue) Evict(ctx context.Context, keep func(Row) error) (evicted int64, err error) {
	var ids []int64
	err = u.db.Write(ctx, func(q *sqldb.Tx) error {
		u.dropHolds(q)
		ids = sqldb.Column[int64](q, "SELECT id"+u.rows(byLane)+" ORDER BY behind, id")

		return nil
	})
	if err != nil {
		return 0, err
	}

	for _, id := range ids {
		found, err := u.evict(ctx, id, keep)
		if err != nil {
			return evicted, err
		}
		if found {
			evicted++
		}
	}

	return evicted, u.db.Write(ctx, func(q *sqldb.Tx) error {
		Repair(u.db, q)
		return nil
	})
}

func (u Queue) evict(ctx context.Context, id int64, keep func(Row) error) (found bool, err error) {
	var eventID, uuid, metadata string
	var payload []byte
	err = u.db.Read(ctx, func(q *sqldb.Tx) {
		q.One([]any{&eventID, &uuid, &metadata}, "SELECT event_id, uuid, metadata FROM "+Table+" WHERE id = ?", id)
		payload, found = Payload(q, id)
	})
	if err != nil || !found {
		return false, err
	}

	row := Row{ID: id}
	stored := row.setContent(eventID, uuid, metadata, payload)
	row.Key = stored.Get(outboxrow.RetryKey)
	if err := keep(row); err != nil {
		return false, err
	}

	return true, u.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("DELETE FROM "+Table+" WHERE id = ?", id)
		payloadParts.DeleteOrphans(q)

		return nil
	})
}
