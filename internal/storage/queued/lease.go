package queued

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Lease is how long the rows of a killed process wait for another holder.
const Lease = 10 * time.Second

// Holder is one subscription to a queue.
type Holder struct {
	Queue

	// Name is random, with at most 32 bytes.
	Name string
}

// Demand says which rows to take.
type Demand struct {
	// Rows is the most.
	Rows int
	// Held are the IDs that the holder has already. Their lease can run out during an outage.
	Held []int64
	// ReplayedOnly leaves live messages in the table during a recovery.
	ReplayedOnly bool
}

// Take leases the rows that have been due for longest.
func (h Holder) Take(ctx context.Context, d Demand) (rows []Row, err error) {
	due := h.rows(byDue) + " AND due_at <= now() AND id NOT IN ?"
	if d.ReplayedOnly {
		due += " AND instr(metadata, '" + wire.HeaderReplay + "=') > 0"
	}

	err = h.db.Write(ctx, func(q *sqldb.Tx) error {
		var ids []int64
		rows = nil
		q.Each(func(scan func(...any)) {
			var r Row
			var holder, eventID, uuid, metadata string
			var payload []byte
			scan(&r.ID, &r.Lane, &holder, &eventID, &uuid, &metadata, &payload)

			r.Message, _ = outboxrow.Message(eventID, uuid, metadata, payload)
			r.Lane, r.Abandoned = outboxrow.Decode(r.Lane), holder != ""
			rows, ids = append(rows, r), append(ids, r.ID)
		}, "SELECT id, lane_name, holder, event_id, uuid, metadata, payload"+due+
			" ORDER BY due_at, id LIMIT ? FOR UPDATE SKIP LOCKED", append([]int64{0}, d.Held...), d.Rows)

		if len(ids) > 0 {
			q.Exec("UPDATE "+Table+" SET holder = ?, due_at = ? WHERE id IN ?", h.Name, Lease, ids)
		}

		return nil
	})
	if err != nil {
		return nil, err
	}

	return rows, nil
}

// Renew extends the lease of the rows that no other holder has taken.
func (h Holder) Renew(ctx context.Context, ids []int64) error { return h.hand(ctx, ids, h.Name, Lease) }

// Release makes unfinished rows due again.
func (h Holder) Release(ctx context.Context, ids []int64) error { return h.hand(ctx, ids, "", 0) }

func (h Holder) hand(ctx context.Context, ids []int64, to string, due time.Duration) error {
	if len(ids) == 0 {
		return nil
	}

	return h.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("UPDATE "+Table+" SET holder = ?, due_at = ? WHERE id IN ? AND holder = ?", to, due, ids, h.Name)
		return nil
	})
}

// Finish deletes rows, and advances their lanes. It leaves a row that another holder has taken: after a failover, that
// can be a new row with the same ID.
func (h Holder) Finish(ctx context.Context, rows []Row) error {
	ids := make([]int64, len(rows))
	for i, r := range rows {
		ids[i] = r.ID
	}

	return h.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec(q.DeleteByID(Table)+"id IN ? AND holder = ?", ids, h.Name)
		for _, r := range rows {
			if r.Lane != "" {
				h.advance(q, r.LaneID())
			}
		}

		return nil
	})
}
