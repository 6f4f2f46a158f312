package queued

import (
	"context"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Repair advances the lanes of all queues whose front rows were deleted without Finish, as by an erase, and deletes the
// parts of deleted rows. It reads the whole table.
func Repair(db *sqldb.DB, q *sqldb.Tx) {
	type orphan struct {
		queue Queue
		lane  LaneID
	}

	payloadParts.DeleteOrphans(q)

	broker := withoutMark("broker")
	var all []orphan
	q.Each(func(scan func(...any)) {
		o := orphan{queue: Queue{db: db}}
		scan(&o.queue.broker, &o.queue.topic, &o.lane)
		all = append(all, o)
	}, "SELECT "+broker+", topic, lane FROM "+Table+" GROUP BY 1, 2, 3 HAVING min(behind) > 0")

	for _, o := range all {
		if isLiteral(o.queue.broker + o.queue.topic + string(o.lane)) {
			o.queue.advance(q, o.lane)
		}
	}
}

// isLiteral reports whether a stored text is safe between quotes. Only a row that was written by hand has another text.
func isLiteral(text string) bool { return !strings.ContainsAny(text, `'\?`) }

// RepairNext is Repair for the next few blocked lanes of one queue. It begins after a lane, and returns the lane after
// which the next call must begin.
func (u Queue) RepairNext(ctx context.Context, after LaneID) (next LaneID, err error) {
	var orphans []LaneID
	err = u.db.Poll(ctx, func(q *sqldb.Tx) {
		q.PreferIndexes()
		var blocked []LaneID
		for _, behind := range []string{"1", "2"} {
			lanes := u.lanesAfter(q, behind, after)
			if len(lanes) > 0 && (next == "" || lanes[len(lanes)-1] < next) {
				next = lanes[len(lanes)-1]
			}
			blocked = append(blocked, lanes...)
		}

		occupied := u.occupied(q, blocked)
		orphans = slices.DeleteFunc(blocked, func(lane LaneID) bool { return slices.Contains(occupied, lane) })
	})
	if err != nil {
		return after, err
	}
	if len(orphans) == 0 {
		return next, nil
	}

	return next, u.db.Write(ctx, func(q *sqldb.Tx) error {
		q.PreferIndexes()
		for _, lane := range orphans {
			u.advance(q, lane)
		}

		return nil
	})
}
