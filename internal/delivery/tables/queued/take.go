package queued

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/memory"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// The pages of a holder share heldRows rows behind their front rows, but each may have leastRows.
	heldRows  = 2048
	leastRows = 16
)

// isSmall is the condition for a payload that is read together with others. A larger one is read only for a front row.
var isSmall = fmt.Sprintf("length(payload) <= %d", memory.Small)

// Demand says which pages to take.
type Demand struct {
	// Pages is the most.
	Pages int
	// NextRows limits Page.Next. When all pages together have NextBytes there, further pages have only a front row.
	NextRows, NextBytes int
	// OneLoop gives an abandoned page no further rows, because an older message of another lane may come next.
	OneLoop bool
	// Probes are rows of FindProbes. They come before the rows that are due.
	Probes []int64
	// Held are the front rows that the holder has already. Their lease can run out during an outage.
	Held []int64
	// Share leaves the redrives of other processes' partitions in the table.
	Share offsets.Share
	// ReplayedOnly leaves live messages in the table during a recovery.
	ReplayedOnly bool
	// LastWithheld leaves the rows up to this ID in the table, on a copy of the database.
	LastWithheld int64
	// Guard must hold for rows to be taken.
	Guard sqldb.Guard
	// Cursor is read and advanced, unless it is nil.
	Cursor *Cursor
	// Memory counts the payload of each front row that is taken, and the caller releases it. Rows that do not fit stay in
	// the table. Nil means no limit.
	Memory *memory.Account
}

// take leases the probes, and the rows that have been due for longest.
func (h Holder) take(q *sqldb.Tx, d Demand) (pages []Page) {
	wanted := " AND id NOT IN ?" + h.inShare(d.Share)
	if d.ReplayedOnly {
		wanted += " AND instr(metadata, '" + wire.HeaderReplay + "=') > 0"
	}
	if d.LastWithheld > 0 {
		h.putOffWithheld(q, d.LastWithheld)
		wanted += fmt.Sprintf(" AND id > %d", d.LastWithheld)
	}
	held := append([]int64{0}, d.Held...)

	if len(d.Probes) > 0 && d.Pages > 0 { // it waits for locks: arrivals mostly hold the front row of a busy lane
		from := " FROM " + h.table(byID) + " WHERE id IN ? AND holder = '' AND behind = 0" + wanted
		pages = readFronts(q, d.Guard, from+" LIMIT ? FOR UPDATE", d.Probes, held, d.Pages)
		held = append(held, d.Probes...)
	}
	if room := d.Pages - len(pages); room > 0 {
		from := h.rows(byDue) + " AND due_at <= now()" + wanted
		cursor := cmp.Or(d.Cursor, new(Cursor))
		pages = append(pages, cursor.readDue(q, d.Guard, from, held, room)...)
	}

	if !d.ReplayedOnly {
		pages = d.readLarge(q, h.keepKeysApart(q, pages))
		h.fill(q, pages, d)
		endBeforeWithheld(pages, d.LastWithheld)
	} else {
		pages = d.readLarge(q, pages)
		h.markBlocking(q, pages)
	}
	if len(pages) > 0 {
		q.Exec("UPDATE "+h.table(byID)+" SET holder = ?, due_at = "+leaseEnd(q)+" WHERE id IN ?", h.Name, Lease, frontIDs(pages))
	}

	return pages
}

// readLarge gives the pages their large payloads. It returns the pages before the first one that does not fit into Memory.
// That row stays due and comes first in the next search, so smaller rows cannot overtake it.
func (d Demand) readLarge(q *sqldb.Tx, pages []Page) []Page {
	for i := range pages {
		p := &pages[i]
		if d.Memory != nil && !d.Memory.TryTake(p.Size) {
			if d.Cursor != nil {
				*d.Cursor = Cursor{}
			}
			return pages[:i]
		}

		if p.Size > memory.Small {
			payload, _ := Payload(q, p.ID) // the row is locked
			p.setPayload(payload)
		}
	}

	return pages
}

// readFronts returns pages that lack their payload if it is large.
func readFronts(q *sqldb.Tx, guard sqldb.Guard, from string, args ...any) (pages []Page) {
	q.Each(func(scan func(...any)) {
		var p Page
		var lane, holder, eventID, uuid, metadata string
		var payload []byte
		var due, now time.Time
		scan(&p.ID, &lane, &holder, &eventID, &uuid, &metadata, &payload, &p.Size, &p.inParts,
			sqldb.Micros{Into: &due}, sqldb.Micros{Into: &now}, guard.Check())

		if p.inParts {
			p.Size = max(p.Size, splitOf(metadata).size)
		}
		p.setContent(eventID, uuid, metadata, payload)
		p.Lane = outboxrow.Decode(lane)
		p.place = place{due, p.ID}
		p.Abandoned = holder != ""
		if due.After(now) {
			p.Due = time.Now().Add(due.Sub(now))
		}
		pages = append(pages, p)
	}, "SELECT id, lane_name, holder, event_id, uuid, metadata, CASE WHEN "+isSmall+" THEN payload END, length(payload), "+
		isSplit+", "+q.Time("due_at")+", "+q.Now()+", "+guard.Column()+from, args...)

	return pages
}

// markBlocking sets Page.Blocks and Page.HasPending.
func (u Queue) markBlocking(q *sqldb.Tx, pages []Page) {
	if !slices.ContainsFunc(pages, func(p Page) bool { return p.Lane != "" }) {
		return
	}

	ids := frontIDs(pages)
	q.Each(func(scan func(...any)) {
		var id int64
		var blocks, hasPending bool
		scan(&id, &blocks, &hasPending)

		if i := slices.Index(ids, id); i >= 0 {
			pages[i].Blocks = blocks
			pages[i].HasPending = hasPending
		}
	}, "SELECT f.id, "+u.hasBehind("f.lane")+", CASE WHEN f.lane = '' THEN 1 = 0 ELSE "+u.hasPending("f.lane")+" END"+
		" FROM "+Table+" f WHERE f.id IN ?", ids)
}

// fill sets Page.Blocks and Page.Next. A probe gets no further rows, because most probes fail. Nor does a lane
// with pending rows, which run next.
func (u Queue) fill(q *sqldb.Tx, pages []Page, d Demand) {
	u.markBlocking(q, pages)

	share := max(leastRows, heldRows/max(1, len(pages)+len(d.Held)))
	room := d.NextBytes
	for i, p := range pages {
		frontOnly := !p.Due.IsZero() || p.HasPending || p.Abandoned && d.OneLoop
		if p.Blocks && !frontOnly && room > 0 {
			pages[i].Next = u.readNext(q, p.Row, min(share, d.NextRows), room)
			room -= SizeOf(pages[i].Next...)
		}
	}
}

// readNext returns the rows that follow a front row. It returns none if the lane has a second front row: a process has
// then died after it stored a retry, which the rows must not pass.
func (u Queue) readNext(q *sqldb.Tx, front Row, limit, bytes int) (rows []Row) {
	lane := front.LaneID()
	usable := isSmall + " AND (" + u.front(lane) + " OFFSET 1) IS NULL"

	ended := false
	q.Each(func(scan func(...any)) {
		r := Row{Lane: front.Lane}
		var eventID, uuid, metadata string
		var payload []byte
		var ok bool
		scan(&r.ID, &eventID, &uuid, &metadata, &payload, &ok)

		ended = ended || !ok || bytes <= 0
		if !ended {
			r.setContent(eventID, uuid, metadata, payload)
			rows = append(rows, r)
			bytes -= SizeOf(r)
		}
	}, "SELECT id, event_id, uuid, metadata, CASE WHEN "+isSmall+" THEN payload END, "+usable+
		u.behind(lane.literal())+" LIMIT ?", limit)

	return rows
}
