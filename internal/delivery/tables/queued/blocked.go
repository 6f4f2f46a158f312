package queued

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Blocked is a group whose messages wait behind a front row.
type Blocked struct {
	Group string `json:"group"`
	// Behind counts the waiting messages.
	Behind int64 `json:"behind"`
	// Key is the stored key of the front row, or its ID if it is no retry.
	Key string `json:"key"`
	// Due is when the front row runs. It is zero while a process has a lease on the row, and for a hold.
	Due time.Time `json:"due,omitzero"`
	// Letter is the ID of the dead letter that holds the group, or 0. Key is then the letter's key.
	Letter int64 `json:"letter,omitempty"`
}

// behindByName continues a SELECT of the rows behind fronts, in the queues of this name on all brokers. The index has no
// broker, so the database need not read the rows themselves.
func (u Queue) behindByName() string {
	return " FROM " + u.db.Schema + Table + " WHERE topic = '" + u.topic + "' AND behind = 1"
}

// BehindCursor is a place among the rows behind fronts. The zero value is before the first of them.
type BehindCursor struct {
	lane LaneID
	id   int64
}

// CountBehind counts at most limit rows behind fronts in the queues of this name. It begins after a cursor, and returns
// the cursor of the last row that it has counted.
func (u Queue) CountBehind(ctx context.Context, after BehindCursor, limit int64) (n int64, last BehindCursor, err error) {
	err = u.db.Poll(ctx, func(q *sqldb.Tx) {
		countRange := func(orderedRange string, args ...any) {
			var found int64
			q.One([]any{&found, &last.lane, &last.id}, "SELECT sum(count(*)) OVER (), lane, max(id) FROM (SELECT lane, id FROM "+
				u.table(byLane)+" WHERE topic = '"+u.topic+"' AND behind = 1 AND "+orderedRange+" LIMIT ?) AS found "+
				"GROUP BY lane ORDER BY lane DESC LIMIT 1", append(args, limit-n)...)
			n += found
		}

		q.PreferIndexes()
		if q.Dialect == sqldb.Postgres { // only there does a comparison of rows begin within a lane
			countRange("(lane, id) > (?, ?) ORDER BY lane, id", after.lane, after.id)
			return
		}
		if after.lane != "" {
			countRange("lane = ? AND id > ? ORDER BY id", after.lane, after.id)
		}
		countRange("lane > ? ORDER BY lane, id", after.lane)
	})

	return n, last, err
}

// MostBlocked returns the lanes with the most rows behind, the largest first. sharesName says that the table has a queue
// of this name on another broker.
func (u Queue) MostBlocked(q *sqldb.Tx, limit int, sharesName bool) []Blocked {
	rows := u.behindByName()
	if sharesName {
		rows += " AND " + u.Condition()
	}

	return mostBlocked(q, limit, rows)
}

// MostBlockedAmong is MostBlocked for the rows that have waited longest. It reads so many of them.
func (u Queue) MostBlockedAmong(q *sqldb.Tx, limit, oldest int) []Blocked {
	q.PreferIndexes()

	return mostBlocked(q, limit, fmt.Sprintf(" FROM (SELECT id, broker, lane, behind FROM %s WHERE topic = '%s' AND %s "+
		"LIMIT %d) AS found WHERE behind = 1 AND %s", hinted(q, byDue), u.topic, behindByAge(q), oldest, u.ofBroker(q.Dialect)))
}

func mostBlocked(q *sqldb.Tx, limit int, rows string) (blocked []Blocked) {
	var ids, counts []int64
	q.Each(func(scan func(...any)) {
		var id, behind int64
		scan(&id, &behind)
		ids, counts = append(ids, id), append(counts, behind)
	}, "SELECT max(id), count(*)"+rows+" GROUP BY lane ORDER BY count(*) DESC, lane LIMIT ?", limit)

	for i, id := range ids {
		if b := Blocker(q, id); b.Group != "" { // unless the lane has emptied meanwhile
			b.Behind = counts[i]
			blocked = append(blocked, b)
		}
	}

	return blocked
}

// Blocker describes the front row that a row waits for. It does not count Behind.
func Blocker(q *sqldb.Tx, id int64) (b Blocked) {
	var front int64
	var isHold bool
	var eventID, uuid, metadata string
	q.One([]any{&front, &isHold, &b.Group, &eventID, &uuid, &metadata, sqldb.Micros{Into: &b.Due}},
		"SELECT f.id, f."+IsHold(q.Dialect)+", f.lane_name, f.event_id, f.uuid, f.metadata, "+
			q.Time("CASE WHEN f.holder = '' OR f.due_at <= now() THEN f.due_at END")+
			" FROM "+Table+" w JOIN "+Table+" f ON f.topic = w.topic AND f.lane = w.lane"+
			" AND "+withoutMark("f.broker")+" = "+withoutMark("w.broker")+
			" WHERE w.id = ? AND f.behind = 0 ORDER BY f.due_at DESC LIMIT 1", id)

	stored, _ := url.ParseQuery(metadata)
	b.Group = outboxrow.Decode(b.Group)
	b.Key = cmp.Or(stored.Get(outboxrow.RetryKey), outboxrow.Decode(cmp.Or(eventID, uuid)))
	if isHold {
		q.One([]any{&b.Letter, &b.Key}, "SELECT held_for, held_key FROM "+Table+" WHERE id = ?", front)
		b.Key = outboxrow.Decode(b.Key)
		b.Due = time.Time{}
	}

	return b
}

// MakeDue ends the wait of the front rows that meet a condition. The due time of a held row is its lease, and stays.
func (u Queue) MakeDue(q *sqldb.Tx, condition string) int64 {
	return q.Affected("UPDATE " + Table + " SET due_at = now()" + u.whereNotDue() + condition)
}

func (u Queue) whereNotDue() string {
	return " WHERE " + u.Condition() + " AND due_at > now() AND holder = '' AND "
}

// CountNotDue returns the number and the highest ID of the rows that MakeDue would change.
func (u Queue) CountNotDue(q *sqldb.Tx, condition string) (n, lastID int64) {
	q.One([]any{&n, &lastID}, "SELECT count(*), coalesce(MAX(id), 0) FROM "+Table+u.whereNotDue()+condition)

	return n, lastID
}
