package queued

// A pending message waits for something that a later message of its lane may bring, as a payment waits for its order. So
// its row must let the others pass, and run again after each of them.
//
// The lane still has one front row, which is its lock. Pending rows that are not in front stand aside: the column behind
// is 2, and they have no due time. Whenever the front is free, nextFront chooses a row for it. The pending rows run in
// rounds, the oldest first, and a round begins when a message has left the lane. When no other row is left, the oldest
// pending row sleeps in front until the first of them is due. That sends each arrival through the table, where it takes
// the sleeper's place. Each run gives a row a new ID, so its created_at is the start of its wait, for SQL to sort by.
//
// For example, "shipped" and then "paid" are pending, and "shipped" sleeps in front. "placed" arrives, takes the front,
// and commits. The round runs "shipped" in vain, and "paid" commits. The next round commits "shipped".

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// isPending is the condition for the row of a pending message.
const isPending = "instr(metadata, '" + wire.HeaderPendingDue + "=') > 0"

// roundRows limits the rows of a round that run before they are due. A lane can be a whole queue, and each of its commits
// would otherwise cost a run of all pending messages.
const roundRows = 32

// ageStep is the least difference between the ages of a lane's pending rows, because SQLite stores no finer times.
const ageStep = time.Millisecond

// A round's progress is the wire.Pending.Since of the row that has run last, or one of these values.
var (
	newRound = time.Time{}
	endRound = time.Date(2200, time.January, 1, 0, 0, 0, 0, time.UTC)
)

// pendingRow is a row that stands aside.
type pendingRow struct {
	wire.Pending

	id  int64
	key string // in its stored form
}

func (r Row) pending() wire.Pending { return wire.PendingOf(r.Message.Metadata.Get) }

// RoundAfter returns Page.Round for a page whose last row is still pending after its run.
func RoundAfter(last Row) time.Time {
	if since := last.pending().Since; !since.IsZero() {
		return since
	}

	return endRound // it has joined the pending rows as the youngest
}

// nextFront returns the row that goes to the front, and the time until it is due. waiting is the oldest row behind the
// front, or 0. The ID is 0 if the lane is empty. A lane can have thousands of pending rows, so only the step that ends a
// round, or that lets the lane sleep, fetches them all.
func (u Queue) nextFront(q *sqldb.Tx, lane LaneID, waiting int64, round time.Time) (id int64, wait time.Duration) {
	if waiting != 0 && round.Equal(endRound) {
		return waiting, 0
	}

	const oldest = " ORDER BY created_at LIMIT ?"
	pending := u.standingAside(q, lane, oldest, roundRows)
	hasMore := len(pending) == roundRows
	if hasMore && nextInRound(pending, round) == 0 { // rows that poll fall due in the order of their age
		pending = append(pending, u.standingAside(q, lane, " AND created_at >= ?"+oldest, round, roundRows)...)
	}
	if hasMore && nextInRound(pending, round) == 0 {
		pending = u.standingAside(q, lane, "")
	}

	if id := nextInRound(pending, round); id != 0 {
		return id, 0
	}
	if waiting != 0 || len(pending) == 0 {
		return waiting, 0
	}

	first := slices.MinFunc(pending, func(a, b pendingRow) int { return a.Due.Compare(b.Due) })

	return pending[0].id, max(0, time.Until(first.Due))
}

// nextInRound returns the row with which a round goes on, or 0. pending begins with the lane's oldest rows.
func nextInRound(pending []pendingRow, round time.Time) int64 {
	now := time.Now()
	for i, p := range pending {
		inRound := i < roundRows || !p.Due.After(now)
		if inRound && (round.IsZero() || p.Since.After(round)) {
			return p.id
		}
	}

	return 0
}

// hasPending is the condition that a lane has pending rows. lane is an SQL expression.
func (u Queue) hasPending(lane string) string {
	return "(" + u.hasRow("2", lane) + " OR " + u.hasRow("0 AND "+isPending, lane) + ")"
}

// standingAside returns the rows that stand aside in a lane, the oldest first. filter continues the condition.
func (u Queue) standingAside(q *sqldb.Tx, lane LaneID, filter string, args ...any) (rows []pendingRow) {
	q.Each(func(scan func(...any)) {
		var id int64
		var metadata string
		scan(&id, &metadata)
		rows = append(rows, readPending(id, metadata))
	}, "SELECT id, metadata"+u.rows(byLane)+" AND behind = 2 AND lane = "+lane.literal()+filter, args...)
	slices.SortStableFunc(rows, func(a, b pendingRow) int { return a.Since.Compare(b.Since) })

	return rows
}

func readPending(id int64, metadata string) pendingRow {
	stored, _ := url.ParseQuery(metadata)
	return pendingRow{Pending: wire.PendingOf(stored.Get), id: id, key: stored.Get(outboxrow.RetryKey)}
}

// stepAside frees the front if a pending row sleeps there, and reports whether it has.
func (u Queue) stepAside(q *sqldb.Tx, front int64) bool {
	const sleeps = "behind = 0 AND holder = '' AND due_at > now() AND " + isPending
	return q.Affected("UPDATE "+u.table(byID)+" SET behind = 2, due_at = NULL WHERE id = ? AND "+sleeps, front) == 1
}

// putPending adds a pending row to a lane. A copy of a row that stands aside counts as stored, so resends add no polls.
func (u Queue) putPending(q *sqldb.Tx, row Row, wait time.Duration) {
	lane := row.LaneID()
	own := row.pending()
	row.since = own.Since
	frontID := u.lockFront(q, lane)
	if frontID == 0 {
		u.insert(q, []Row{row}, inFrontLater, wait)
		return
	}

	front := readPending(frontID, metadataOf(q, frontID))
	ranInFront := own.Since.Equal(front.Since)
	youngerFrom := own.Since.Add(-ageStep)
	if ranInFront { // it keeps its place, so only its copies matter
		youngerFrom = endRound
	}

	youngest := front.Since
	key := outboxrow.RetryKey + "=" + url.QueryEscape(wire.StoredKey(row.Key))
	for _, other := range u.standingAside(q, lane, " AND (created_at >= ? OR instr(metadata, ?) > 0)", youngerFrom, key) {
		if other.key == wire.StoredKey(row.Key) && u.copyTest(q, other.id, metadataOf(q, other.id))(row) {
			return
		}
		youngest = times.Later(youngest, other.Since)
	}

	if !ranInFront && own.Since.Sub(youngest) < ageStep { // the clocks of instances differ
		own.Since = youngest.Add(ageStep)
		own.Write(row.Message.Metadata)
		row.since = own.Since
	}
	u.insert(q, []Row{row}, aside)

	if front.Waits() && !ranInFront { // it may sleep for longer than the new row wants to wait
		u.advanceRound(q, lane, endRound)
	}
}

// PutPending is Put for a pending message.
func (u Queue) PutPending(ctx context.Context, wait time.Duration, row Row) error {
	if row.Lane == "" {
		return u.Put(ctx, wait, row)
	}

	return u.write(ctx, []Row{row}, func(q *sqldb.Tx) { u.putPending(q, row, wait) })
}

// PendingRedrives returns the IDs of the dead letters whose redrives are pending in the queues of one name. db may belong to
// another component, and may lack the table.
func PendingRedrives(ctx context.Context, db *sqldb.DB, queue string) (letters []int64, err error) {
	beside, err := db.Beside(ctx, Table)
	if errors.Is(err, sqldb.ErrNoTable) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	err = db.Read(ctx, func(q *sqldb.Tx) {
		letters = nil
		q.Each(func(scan func(...any)) {
			var metadata string
			scan(&metadata)

			stored, _ := url.ParseQuery(metadata)
			if id, err := strconv.ParseInt(stored.Get(wire.HeaderRedrive), 10, 64); err == nil {
				letters = append(letters, id)
			}
		}, "SELECT metadata FROM "+beside.Schema+Table+" WHERE topic = ? AND behind IN (0, 2) AND "+isPending+
			" AND instr(metadata, '"+wire.HeaderRedrive+"=') > 0", url.QueryEscape(queue))
	})

	return letters, err
}
