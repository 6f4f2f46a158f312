package queued

import (
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// fronts continues a SELECT of the front rows of all lanes.
func (u Queue) fronts() string { return u.rows(byLane) + " AND behind = 0 AND lane > '' ORDER BY lane" }

// front selects the ID of one front row of a lane.
func (u Queue) front(lane LaneID) string {
	return "SELECT id" + u.rows(byLane) + " AND behind = 0 AND lane = '" + string(lane) + "' LIMIT 1"
}

// HasNoLanes takes one round trip. It is false after an error.
func (u Queue) HasNoLanes(ctx context.Context) bool {
	return u.db.Confirms(ctx, "(SELECT id"+u.fronts()+" LIMIT 1) IS NULL")
}

// Lanes returns the lane of each front row, but at most limit.
func (u Queue) Lanes(ctx context.Context, limit int) (lanes []LaneID, err error) {
	err = u.db.Poll(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var lane LaneID
			scan(&lane)
			lanes = append(lanes, lane)
		}, "SELECT lane"+u.fronts()+" LIMIT ?", limit)
	})

	return lanes, err
}

// PutBehind adds a row to the end of its lane. If the lane is empty, it adds nothing. A copy of the retry in front
// counts as stored: it would block the lane for all its attempts again.
func (u Queue) PutBehind(ctx context.Context, r Row) (stored bool, err error) {
	lane := r.LaneID()
	if u.db.Confirms(ctx, "("+u.front(lane)+") IS NULL") {
		return false, nil
	}

	err = u.db.Write(ctx, func(q *sqldb.Tx) error {
		front := u.lockFront(q, lane)
		if stored = front != 0; stored && !isCopyOf(q, front, r) {
			u.insert(q, r, "1, NULL")
		}
		return nil
	})

	return stored, err
}

// isCopyOf reports whether a stored row has the key and the payload of r.
func isCopyOf(q *sqldb.Tx, id int64, r Row) bool {
	var metadata string
	if r.Key == "" || !q.One([]any{&metadata}, "SELECT metadata FROM "+Table+" WHERE id = ? AND payload = ?",
		id, []byte(r.Message.Payload)) {
		return false
	}
	stored, _ := url.ParseQuery(metadata)

	return stored.Get(outboxrow.RetryKey) == wire.StoredKey(r.Key)
}

// lockFront keeps one front row of a lane from being deleted, and returns its ID, or 0. A locking read could miss
// the row that replaces a deleted one, and would lock nothing on other nodes of a Galera cluster.
func (u Queue) lockFront(q *sqldb.Tx, lane LaneID) int64 {
	for id := int64(0); q.One([]any{&id}, u.front(lane)); {
		if q.Affected("UPDATE "+Table+" SET version = version + 1 WHERE id = ?", id) == 1 {
			return id
		}
	}

	return 0
}

// advance gives a lane a front row, unless it has one or is empty.
func (u Queue) advance(q *sqldb.Tx, lane LaneID) {
	oldest := "lane = '%s' ORDER BY id"
	if u.db.Dialect == sqldb.Postgres { // the range keeps it from walking the primary key through the rows of all lanes
		oldest = "lane BETWEEN '%[1]s' AND '%[1]s' ORDER BY lane, id"
	}
	next := "SELECT id" + u.rows(byLane) + " AND behind = 1 AND " + fmt.Sprintf(oldest, lane) + " LIMIT 1"

	for id := int64(0); q.One([]any{&id}, next) && u.lockFront(q, lane) == 0; {
		if q.Affected("UPDATE "+Table+" SET behind = 0, due_at = now() WHERE id = ? AND behind = 1", id) == 1 {
			return
		}
	}
}

// Repair advances the lanes of all queues whose front rows were deleted without Finish, as by an erase.
func Repair(db *sqldb.DB, q *sqldb.Tx) {
	type orphan struct {
		queue Queue
		lane  LaneID
	}

	var all []orphan
	q.Each(func(scan func(...any)) {
		o := orphan{queue: Queue{db: db}}
		scan(&o.queue.broker, &o.queue.topic, &o.lane)
		all = append(all, o)
	}, "SELECT broker, topic, lane FROM "+Table+" GROUP BY broker, topic, lane HAVING min(behind) = 1")

	for _, o := range all {
		if !strings.ContainsAny(o.queue.broker+o.queue.topic+string(o.lane), `'\?`) { // unless written by hand
			o.queue.advance(q, o.lane)
		}
	}
}
