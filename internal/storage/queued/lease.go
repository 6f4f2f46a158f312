package queued

import (
	"context"
	"time"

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

// Page is a leased front row, and the next rows of its lane. Only the front row records the lease: no other holder
// reaches the rows behind it.
type Page struct {
	// Row is the front row.
	Row
	// Next are the rows that follow it, in order.
	Next []Row
	// Blocks reports that rows waited behind the front row when it was taken, whether or not Next has them.
	Blocks bool
	// Abandoned reports that the lease of an earlier holder has run out.
	Abandoned bool
	// Due is the end of a probe's backoff, by the clock of this process. It is zero if the row was due.
	Due time.Time
}

func frontIDs(pages []Page) []int64 {
	ids := make([]int64, len(pages))
	for i, p := range pages {
		ids[i] = p.ID
	}

	return ids
}

// Exchange deletes the rows of finished pages, advances their lanes, and leases further pages, in one transaction.
func (h Holder) Exchange(ctx context.Context, finished []Page, d Demand) (taken []Page, err error) {
	if len(finished) == 0 && d.Pages <= 0 {
		return nil, nil
	}

	err = h.db.Write(ctx, func(q *sqldb.Tx) error {
		forceIndexes(q)
		h.finish(q, finished)
		taken = h.take(q, d)

		return nil
	})
	if err != nil {
		return nil, err
	}

	return taken, nil
}

// finish leaves a page that another holder has taken: after a failover, that can be a new row with the same ID.
func (h Holder) finish(q *sqldb.Tx, pages []Page) {
	deleteHeld := q.DeleteByID(Table) + "id IN ? AND holder = ?"

	var alone []Page
	for _, p := range pages {
		if !p.Blocks {
			alone = append(alone, p)
			continue
		}

		if q.Affected(deleteHeld, []int64{p.ID}, h.Name) == 1 && len(p.Next) > 0 {
			q.Exec(q.DeleteByID(Table)+"id IN ?", idsOf(p.Next))
		}
		h.advance(q, p.LaneID())
	}

	// Each new row behind a front row raises its version. So these lanes are empty, unless a row is left.
	ids := frontIDs(alone)
	if len(ids) == 0 || q.Affected(deleteHeld+" AND version = 0", ids, h.Name) == int64(len(ids)) {
		return
	}

	q.Exec(deleteHeld, ids, h.Name)
	for _, p := range alone {
		if p.Lane != "" {
			h.advance(q, p.LaneID())
		}
	}
}

// Renew extends the lease of the front rows that no other holder has taken.
func (h Holder) Renew(ctx context.Context, ids []int64) error {
	if len(ids) == 0 {
		return nil
	}

	return h.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("UPDATE "+Table+" SET due_at = ? WHERE id IN ? AND holder = ?", Lease, ids, h.Name)
		return nil
	})
}

// Release makes unfinished pages due again. A probe goes on with its backoff.
func (h Holder) Release(ctx context.Context, pages []Page) error {
	if len(pages) == 0 {
		return nil
	}

	const release = "UPDATE " + Table + " SET holder = '', due_at = ? WHERE id IN ? AND holder = ?"

	return h.db.Write(ctx, func(q *sqldb.Tx) error {
		for _, p := range pages {
			if !p.Due.IsZero() {
				q.Exec(release, time.Until(p.Due), []int64{p.ID}, h.Name)
			}
		}
		q.Exec(release, time.Duration(0), frontIDs(pages), h.Name)

		return nil
	})
}
