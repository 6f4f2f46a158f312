package queued

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/memory"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Lease is how long the rows of a killed process wait for another holder.
const Lease = 10 * time.Second

// The limits of one statement. From 1,000 values on, MariaDB turns a list into a join.
const (
	deleteRows   = 500
	listedLanes  = 500
	advanceLanes = 64
)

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
	// HasPending reports that its lane had pending rows when it was taken.
	HasPending bool
	// Abandoned reports that the lease of an earlier holder has run out, or that the row has a returned message.
	Abandoned bool
	// Due is the end of a probe's backoff, by the clock of this process. It is zero if the row was due.
	Due time.Time
	// Size is the length of the front row's payload, which Demand.Memory has counted.
	Size int
	// Round is set by the holder before Exchange: to the result of RoundAfter if the last row is pending, or else to zero.
	Round time.Time

	place   place
	inParts bool
	// wakesLive says that it has redrives, and that its key's live lane had rows. Pending ones may wait for the redrives.
	wakesLive bool
}

// WithoutPayload returns a page that is enough for Exchange and Release, and does not keep a large payload in memory.
func (p Page) WithoutPayload() Page {
	if p.Size > memory.Small {
		p.Message = &message.Message{UUID: p.Message.UUID, Metadata: p.Message.Metadata}
		p.AMQP = nil
	}

	return p
}

// hasOthers reports whether further rows may have to move when the page is finished.
func (p Page) hasOthers() bool { return p.Blocks || p.HasPending || p.wakesLive }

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

	forget := func() { // the pages of a transaction that has failed
		if d.Memory != nil {
			for _, p := range taken {
				d.Memory.Release(p.Size)
			}
		}
		taken = nil
	}

	err = h.db.Write(ctx, func(q *sqldb.Tx) error {
		forget()
		q.PreferIndexes()
		h.finish(q, finished)
		if slices.ContainsFunc(finished, func(p Page) bool { return p.inParts }) {
			payloadParts.DeleteOrphans(q)
		}
		taken = h.take(q, d)

		return nil
	})
	if err != nil {
		forget()
		return nil, err
	}

	return taken, nil
}

// finish leaves a page that another holder has taken: after a failover, that can be a new row with the same ID.
func (h Holder) finish(q *sqldb.Tx, pages []Page) {
	// Each new row behind a front row raises its version. So these lanes are empty, unless a row is left.
	alone := frontIDs(slices.DeleteFunc(slices.Clone(pages), Page.hasOthers))
	deleteUnchanged := q.DeleteByID(Table) + "id IN ? AND holder = ? AND version = 0"
	if len(alone) > 0 && q.Affected(deleteUnchanged, alone, h.Name) == int64(len(alone)) {
		pages = slices.DeleteFunc(slices.Clone(pages), func(p Page) bool { return !p.hasOthers() })
	}
	if len(pages) == 0 {
		return
	}

	held := sqldb.Column[int64](q, "SELECT id FROM "+h.table(byID)+" WHERE id IN ? AND holder = ? FOR UPDATE", frontIDs(pages), h.Name)
	ids := slices.Clone(held)
	var fronts []Row
	rounds := make(map[LaneID]time.Time)
	for _, p := range pages {
		fronts = append(fronts, p.Row)
		rounds[p.LaneID()] = p.Round
		if p.wakesLive && p.Round.IsZero() {
			fronts = append(fronts, Row{Message: new(message.Message), Lane: p.LiveLane()})
		}
		if slices.Contains(held, p.ID) {
			ids = append(ids, idsOf(p.Next)...)
		}
	}

	for some := range slices.Chunk(ids, deleteRows) {
		q.Exec(q.DeleteByID(Table)+"id IN ?", some)
	}
	for some := range slices.Chunk(lanesOf(fronts), advanceLanes) {
		h.advanceAll(q, some, rounds)
	}
}

// Renew extends the lease of the front rows that no other holder has taken.
func (h Holder) Renew(ctx context.Context, ids []int64) error {
	if len(ids) == 0 {
		return nil
	}

	return h.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("UPDATE "+Table+" SET due_at = "+leaseEnd(q)+" WHERE id IN ? AND holder = ?", Lease, ids, h.Name)
		return nil
	})
}

// leaseEnd returns the due_at of leased rows, whose argument is Lease. All rows of a statement get the same time, so after
// a kill they come again in the order of their IDs.
func leaseEnd(q *sqldb.Tx) string { return indexBound(q, "?") }

// Release gives unfinished pages the due times that they had before their lease. So they keep their places in the queue, in
// whatever order they are released, and a probe goes on with its backoff. An abandoned page stays abandoned.
func (h Holder) Release(ctx context.Context, pages []Page) error {
	if len(pages) == 0 {
		return nil
	}

	var holders, dueTimes []any
	for _, p := range pages {
		holder := ""
		if p.Abandoned {
			holder = noOne
		}
		holders = append(holders, p.ID, holder)
		dueTimes = append(dueTimes, p.ID, p.place.due)
	}
	byPage := "CASE id" + strings.Repeat(" WHEN ? THEN ?", len(pages)) + " END"
	args := slices.Concat(holders, dueTimes, []any{frontIDs(pages), h.Name})

	return h.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("UPDATE "+h.table(byID)+" SET holder = "+byPage+", due_at = "+byPage+" WHERE id IN ? AND holder = ?", args...)
		return nil
	})
}
