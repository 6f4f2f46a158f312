package queued

// These statements list the rows for operators. They take the queues of one name on all brokers together, because no
// index has the broker. Each statement reads a bounded number of rows, after Tx.PreferIndexes.

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Names returns the names of the queues that have rows.
func Names(q *sqldb.Tx) (names []string) {
	for _, topic := range topics(q) {
		names = append(names, outboxrow.Decode(topic))
	}

	return names
}

// Listing reads the rows of the queues with one name.
type Listing struct {
	Name  string
	Sieve outboxrow.Sieve
}

func (l Listing) walk(q *sqldb.Tx, index, condition string, args ...any) []outboxrow.Entry {
	from := " FROM " + hinted(q, index) + " WHERE topic = '" + url.QueryEscape(l.Name) + "'"
	return l.Sieve.Walk(q, "due_at", from+condition, args...)
}

// Fronts reads the next front rows, by due time. It leaves out holds.
func (l Listing) Fronts(q *sqldb.Tx, after outboxrow.Place, limit int) []outboxrow.Entry {
	following, args := after.Following(q, "due_at")
	return l.walk(q, byDue, following+" AND due_at < "+Never(q.Dialect)+" ORDER BY due_at, id LIMIT ?", append(args, limit)...)
}

// Behind reads the next rows behind fronts, the oldest first.
func (l Listing) Behind(q *sqldb.Tx, afterID int64, limit int) []outboxrow.Entry {
	return l.walk(q, byDue, " AND id > ? AND "+behindByAge(q)+" LIMIT ?", afterID, limit)
}

// LanesNamed returns the lanes in which the messages of a broker's group wait: live, redriven and replayed.
func LanesNamed(group string) []LaneID {
	return []LaneID{
		hashLane(liveKind, group), hashLane(liveKind, RedriveLane(group)),
		hashLane(replayKind, group), hashLane(replayKind, RedriveLane(group)),
	}
}

// LaneFronts reads the front rows of a lane. Without any, the lane is empty. A hold is not Wanted.
func (l Listing) LaneFronts(q *sqldb.Tx, lane LaneID) []outboxrow.Entry {
	l.Sieve = l.Sieve.And("due_at < " + Never(q.Dialect))
	return l.walk(q, byLane, " AND behind = 0"+inLaneAfter(q, lane, 0))
}

// LaneAside reads the pending rows of a lane that are not in front.
func (l Listing) LaneAside(q *sqldb.Tx, lane LaneID, afterID int64, limit int) []outboxrow.Entry {
	return l.walk(q, byLane, " AND behind = 2"+inLaneAfter(q, lane, afterID)+" LIMIT ?", limit)
}

// LaneBehind reads the next rows behind the front of a lane, the oldest first.
func (l Listing) LaneBehind(q *sqldb.Tx, lane LaneID, afterID int64, limit int) []outboxrow.Entry {
	return l.walk(q, byLane, " AND behind = 1"+inLaneAfter(q, lane, afterID)+" LIMIT ?", limit)
}

// inLaneAfter ends a condition as Queue.inLane does, with the rows after an ID.
func inLaneAfter(q *sqldb.Tx, lane LaneID, id int64) string {
	if q.Dialect == sqldb.Postgres {
		return fmt.Sprintf(" AND (lane, id) > (%[1]s, %[2]d) AND lane <= %[1]s ORDER BY lane, id", lane.literal(), id)
	}

	return fmt.Sprintf(" AND lane = %s AND id > %d ORDER BY id", lane.literal(), id)
}

// Load visits the rows that still exist.
func Load(q *sqldb.Tx, ids []int64, bodyBytes int, visit func(outboxrow.Waiting)) {
	var holds, inParts []outboxrow.Waiting
	q.Each(func(scan func(...any)) {
		var w outboxrow.Waiting
		var hasHolder, isHold bool
		var column string
		scan(w.Targets(&column, &w.Lane, &w.LaneID, &w.Behind, &hasHolder, &isHold)...)

		encoded, marked := strings.CutSuffix(column, partsMark)
		w.Broker = outboxrow.Decode(encoded)
		w.Lane = outboxrow.Decode(w.Lane)
		w.Held = hasHolder && w.Due.After(w.Now)
		switch {
		case isHold:
			holds = append(holds, w)
		case marked:
			inParts = append(inParts, w)
		default:
			visit(w)
		}
	}, "SELECT "+outboxrow.WaitingColumns(q, "due_at", bodyBytes)+", broker, lane_name, lane, behind > 0, holder <> '', "+
		"("+IsHold(q.Dialect)+") IS TRUE FROM "+hinted(q, byID)+" WHERE id IN ?", ids)

	for _, w := range inParts {
		w.Size = int64(splitOf(w.Metadata).size)
		if bodyBytes > len(w.Body) {
			payload, _ := Payload(q, w.ID)
			w.Body = payload[:min(len(payload), bodyBytes)]
		}
		visit(w)
	}
	for _, w := range holds {
		w.Letter = LetterOf(q, w.ID)
		visit(w)
	}
}

// LaneState describes the lane of a row.
type LaneState struct {
	// Front is the ID of the lane's oldest front row, or 0.
	Front int64
	// Behind counts the rows behind the front, up to a limit. It is 0 for a row that is behind itself.
	Behind int64
}

// LaneStates returns the lane of each row, by the row's ID. It counts at most limit rows of a lane.
func LaneStates(q *sqldb.Tx, db *sqldb.DB, rows []outboxrow.Waiting, limit int) map[int64]LaneState {
	var selects []string
	for _, w := range rows {
		if w.LaneID == "" || !isLiteral(w.LaneID) {
			continue
		}

		u := NewQueue(db, w.Broker, outboxrow.Decode(w.Topic))
		lane := LaneID(w.LaneID)
		count := "0"
		if !w.Behind {
			count = fmt.Sprintf("SELECT count(*) FROM (SELECT id%s LIMIT %d) AS found", u.behind(lane.literal()), limit)
		}
		selects = append(selects, fmt.Sprintf("SELECT %d, coalesce((%s), 0), (%s)", w.ID, u.front(lane), count))
	}

	states := make(map[int64]LaneState)
	for some := range slices.Chunk(selects, advanceLanes) {
		q.Each(func(scan func(...any)) {
			var id int64
			var state LaneState
			scan(&id, &state.Front, &state.Behind)
			states[id] = state
		}, strings.Join(some, " UNION ALL "))
	}

	return states
}
