package queued

// A replay to a queue with key lanes uses the live lanes, and its rows have the mark wire.Reread. So a replayed message
// that fails holds up its key as a live one does.
//
// During a recovery, a lane also has live rows, which are mostly newer and must not run yet. The recovery sends one message
// of each lane at a time, which passes them. If that message keeps failing, the rest of its lane's replay goes to the end of
// the lane, and PutReplayFirst corrects the order before live rows may run.

import (
	"context"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	hasRereadMark = "instr(metadata, '" + wire.HeaderReplay + "=" + wire.Reread + "') > 0"
	hasFailed     = "instr(metadata, '" + wire.HeaderLastError + "=') > 0"
)

// Leader is a row that the live rows of its lane must wait for: a hold, or a replayed message.
type Leader struct {
	// Lane is the name of its lane.
	Lane string
	// EventID is empty for a hold.
	EventID string
	IsHold  bool
}

// isLeader is the condition for a Leader. It is never NULL.
func isLeader(d *sqldb.Dialect) string {
	return "(behind = 0 AND " + IsHold(d) + " OR " + hasRereadMark + ")"
}

// Leaders reads in one statement, so it cannot miss both a message and the hold that replaces it.
func (u Queue) Leaders(ctx context.Context) (all []Leader, err error) {
	err = u.db.Read(ctx, func(q *sqldb.Tx) {
		all = nil
		q.Each(func(scan func(...any)) {
			var lane, eventID string
			var isReplayed bool
			scan(&lane, &eventID, &isReplayed)
			all = append(all, Leader{Lane: outboxrow.Decode(lane), EventID: outboxrow.Decode(eventID), IsHold: !isReplayed})
		}, "SELECT lane_name, event_id, "+hasRereadMark+u.rows(byLane)+" AND lane > '' AND "+isLeader(q.Dialect))
	})

	return all, err
}

// PutReplayFirst moves the live rows of each lane with a Leader to the end of that lane. They keep their order, and lose
// their due times. Pending rows stay, because they are older than the replay, and block none of it. Call it only while no
// live row may run.
func (u Queue) PutReplayFirst(ctx context.Context) error {
	var lanes []LaneID
	err := u.db.Read(ctx, func(q *sqldb.Tx) {
		lanes = sqldb.Column[LaneID](q, "SELECT DISTINCT lane"+u.rows(byLane)+" AND lane > '' AND "+isLeader(q.Dialect))
	})

	for _, lane := range lanes {
		if err == nil && isLiteral(string(lane)) {
			err = u.db.Write(ctx, func(q *sqldb.Tx) error {
				u.moveLiveRowsLast(q, lane)
				return nil
			})
		}
	}

	return err
}

// moveLiveRowsLast inserts the rows again, because their IDs are their order.
func (u Queue) moveLiveRowsLast(q *sqldb.Tx, lane LaneID) {
	const kept = "broker, topic, lane, lane_name, event_id, uuid, metadata, payload, created_at"

	u.lockFront(q, lane) // new live rows wait for this transaction
	live := u.rows(byLane) + " AND lane = " + lane.literal() + " AND NOT " + isLeader(q.Dialect) + " AND NOT " + isPending
	for _, id := range sqldb.Column[int64](q, "SELECT id"+live+" ORDER BY behind, id FOR UPDATE") {
		last := q.Insert("INSERT INTO "+Table+" (behind, "+kept+") SELECT 1, "+kept+" FROM "+Table+" WHERE id = ?", id)
		payloadParts.Move(q, id, last)
		q.Exec("DELETE FROM "+Table+" WHERE id = ?", id)
	}
	u.advance(q, lane)
}

// BlockedEvents returns the IDs of the events that wait behind a retry or a hold. With recovering, it adds the replayed
// events behind any row, because a live row stays until the recovery ends.
func (u Queue) BlockedEvents(ctx context.Context, recovering bool) (ids map[string]bool, err error) {
	err = u.db.Read(ctx, func(q *sqldb.Tx) {
		blocked := "lane IN (SELECT lane" + u.rows(byLane) + " AND behind = 0 AND (" + hasFailed + " OR " + IsHold(q.Dialect) + "))"
		if recovering {
			blocked += " OR " + hasRereadMark
		}

		ids = make(map[string]bool)
		for _, id := range sqldb.Column[string](q, "SELECT event_id"+u.rows(byLane)+" AND behind = 1 AND event_id <> '' AND ("+blocked+")") {
			ids[outboxrow.Decode(id)] = true
		}
	})

	return ids, err
}
