package queued

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// fronts continues a SELECT of the front rows of all lanes.
func (u Queue) fronts() string { return u.rows(byLane) + " AND behind = 0 AND lane > '' ORDER BY lane" }

// inLane continues a SELECT of the rows on one side of a lane, the oldest first. lane is an SQL expression.
func (u Queue) inLane(behind, lane string) string {
	from := u.rows(byLane) + " AND behind = " + behind
	if u.db.Dialect == sqldb.Postgres { // the range keeps it from walking the primary key through the rows of all lanes
		return from + " AND lane BETWEEN " + lane + " AND " + lane + " ORDER BY lane, id"
	}

	return from + " AND lane = " + lane + " ORDER BY id"
}

// behind continues a SELECT of the rows that wait in a lane.
func (u Queue) behind(lane string) string { return u.inLane("1", lane) }

// hasBehind is the condition that rows wait in a lane. lane is a column of an outer query.
func (u Queue) hasBehind(lane string) string { return u.hasRow("1", lane) }

// hasRow is the condition that a lane has a row with this value in the column behind. Further conditions can follow the value.
func (u Queue) hasRow(behind, lane string) string {
	from := u.rows(byLane) + " AND behind = " + behind + " AND lane = " + lane
	if u.db.Dialect == sqldb.Postgres {
		from = u.inLane(behind, lane)
	}

	return "(SELECT id" + from + " LIMIT 1) IS NOT NULL"
}

// front selects the ID of the oldest front row of a lane.
func (u Queue) front(lane LaneID) string {
	return "SELECT id" + u.inLane("0", lane.literal()) + " LIMIT 1"
}

// occupied returns the lanes among the given ones that have rows, in the order of their front rows' IDs. A holder locks them
// in that order, too.
func (u Queue) occupied(q *sqldb.Tx, lanes []LaneID) []LaneID {
	if len(lanes) == 0 {
		return nil
	}

	return sqldb.Column[LaneID](q, "SELECT lane"+u.frontsOf(lanes, "id, lane")+" ORDER BY id")
}

// frontsOf continues a SELECT of the front rows of some lanes, and ends inside its condition. columns lists all that
// the statement uses.
func (u Queue) frontsOf(lanes []LaneID, columns string) string {
	literals := make([]string, len(lanes))
	for i, lane := range lanes {
		literals[i] = lane.literal()
	}
	list := strings.Join(literals, ", ")

	if u.db.Dialect == sqldb.Postgres { // with IN, it can read the front rows of all lanes
		fronts := "SELECT " + columns + u.inLane("0", "wanted")
		return " FROM unnest(ARRAY[" + list + "]) AS wanted, LATERAL (" + fronts + ") AS f WHERE true"
	}

	return u.rows(byLane) + " AND behind = 0 AND lane IN (" + list + ")"
}

// IsEmpty reports whether a lane has no rows. It takes one round trip, and is false after an error.
func (u Queue) IsEmpty(ctx context.Context, lane LaneID) bool {
	return u.db.Confirms(ctx, "("+u.front(lane)+") IS NULL")
}

// HasNoLanes takes one round trip. It is false after an error.
func (u Queue) HasNoLanes(ctx context.Context) bool {
	return u.db.Confirms(ctx, "(SELECT id"+u.fronts()+" LIMIT 1) IS NULL")
}

// Lanes returns the lane of each front row, but at most limit.
func (u Queue) Lanes(ctx context.Context, limit int) (lanes []LaneID, err error) {
	err = u.db.Poll(ctx, func(q *sqldb.Tx) {
		q.PreferIndexes()
		lanes = sqldb.Column[LaneID](q, "SELECT lane"+u.fronts()+" LIMIT ?", limit)
	})

	return lanes, err
}

// Head is the beginning of a lane.
type Head struct {
	// Front is the ID of the front row, or 0 if the lane is empty.
	Front int64
	// Due reports that the front row waits for a holder, and Running that it has one.
	Due, Running bool
	// Pending reports that the front row is pending, so the next row may be due as soon as it is stored.
	Pending bool
	// Next has the IDs of the first rows behind a running front row that the caller did not know.
	Next []int64
}

// Head reads at most limit IDs for Head.Next. Without a known front row, an empty lane takes one round trip.
func (u Queue) Head(ctx context.Context, lane LaneID, knownFront int64, limit int) (h Head, err error) {
	if knownFront == 0 && u.IsEmpty(ctx, lane) {
		return h, nil
	}

	err = u.db.Poll(ctx, func(q *sqldb.Tx) {
		var held bool
		q.One([]any{&h.Front, &h.Due, &held, &h.Pending},
			"SELECT id, due_at <= now(), holder <> '', "+isPending+u.inLane("0", lane.literal())+" LIMIT 1")

		h.Running = held && !h.Due
		if h.Running && h.Front != knownFront {
			q.PreferIndexes()
			h.Next = sqldb.Column[int64](q, "SELECT id"+u.behind(lane.literal())+" LIMIT ?", limit)
		}
	})

	return h, err
}

// Draining returns the lanes among the given ones whose front row is due or runs. The others are empty, or wait for a
// retry or a dead letter.
func (u Queue) Draining(ctx context.Context, lanes []LaneID) (map[LaneID]bool, error) {
	draining := make(map[LaneID]bool)
	err := u.db.Poll(ctx, func(q *sqldb.Tx) {
		q.PreferIndexes()
		for some := range slices.Chunk(lanes, listedLanes) {
			query := "SELECT lane" + u.frontsOf(some, "lane, due_at, holder") + " AND (due_at <= now() OR holder <> '')"
			for _, lane := range sqldb.Column[LaneID](q, query) {
				draining[lane] = true
			}
		}
	})

	return draining, err
}

// IsHeld reports whether a row exists and has a holder. It takes one round trip, and is false after an error.
func (u Queue) IsHeld(ctx context.Context, id int64) bool {
	return u.db.Confirms(ctx,
		"EXISTS (SELECT id FROM "+u.table(byID)+" WHERE holder <> '' AND id = "+strconv.FormatInt(id, 10)+")")
}

// lockFront keeps one front row of a lane from being deleted, and returns its ID, or 0. A locking read could miss
// the row that replaces a deleted one, and would lock nothing on other nodes of a Galera cluster.
func (u Queue) lockFront(q *sqldb.Tx, lane LaneID) int64 {
	for id := int64(0); q.One([]any{&id}, u.front(lane)); {
		if q.Affected("UPDATE "+Table+" SET version = version + 1 WHERE id = ? AND behind = 0", id) == 1 {
			return id
		}
	}

	return 0
}

// advance gives a lane a front row, unless it has one or is empty. Its pending rows run again.
func (u Queue) advance(q *sqldb.Tx, lane LaneID) { u.advanceRound(q, lane, newRound) }

// advanceRound is advance for a lane whose pending rows have run up to round.
func (u Queue) advanceRound(q *sqldb.Tx, lane LaneID, round time.Time) {
	for q.Err == nil {
		if front := u.lockFront(q, lane); front != 0 {
			if !u.stepAside(q, front) {
				return
			}
			continue
		}

		var waiting int64
		q.One([]any{&waiting}, "SELECT id"+u.behind(lane.literal())+" LIMIT 1")
		id, wait := u.nextFront(q, lane, waiting, round)

		const wake = " SET behind = 0, due_at = ? WHERE id = ? AND behind = 2"
		switch {
		case id == 0:
			return
		case id == waiting && u.promote(q, id):
			return
		case id != waiting && q.Affected("UPDATE "+u.table(byID)+wake, wait, id) == 1:
			return
		}
	}
}

// advanceAll advances the lanes of finished pages. In the usual case, it takes two statements.
func (u Queue) advanceAll(q *sqldb.Tx, lanes []LaneID, rounds map[LaneID]time.Time) {
	selects := make([]string, len(lanes))
	for i, lane := range lanes {
		next := "SELECT id" + u.behind(lane.literal()) + " LIMIT 1"
		selects[i] = fmt.Sprintf("SELECT %d, coalesce((%s), 0), (%s) IS NOT NULL, %s",
			i, next, u.front(lane), u.hasPending(lane.literal()))
	}

	var promoted []int64
	var oneByOne []LaneID
	q.Each(func(scan func(...any)) {
		var index int
		var next int64
		var hasFront, hasPending bool
		scan(&index, &next, &hasFront, &hasPending)

		switch {
		case hasPending:
			oneByOne = append(oneByOne, lanes[index])
		case next == 0:
		case hasFront: // another transaction may be deleting that row
			oneByOne = append(oneByOne, lanes[index])
		default:
			promoted = append(promoted, next)
		}
	}, strings.Join(selects, " UNION ALL "))

	if !u.promote(q, promoted...) {
		oneByOne = lanes
	}
	for _, lane := range oneByOne {
		u.advanceRound(q, lane, rounds[lane])
	}
}

// promote moves rows to the front, and reports whether all of them were still behind.
func (u Queue) promote(q *sqldb.Tx, ids ...int64) bool {
	const due = "CASE WHEN holder = '' THEN now() ELSE created_at END" // see returned.go
	update := "UPDATE " + u.table(byID) + " SET behind = 0, due_at = " + due + " WHERE id IN ? AND behind = 1"
	return len(ids) == 0 || q.Affected(update, ids) == int64(len(ids))
}
