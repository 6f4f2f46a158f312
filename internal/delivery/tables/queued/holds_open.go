package queued

import (
	"context"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// LettersTable has the letters for which holds wait.
const LettersTable = "sekali_dead_letters"

// Letters says where the dead letters of a queue are.
type Letters struct {
	// Schema qualifies LettersTable, which is in the queue's database.
	Schema string
	// Uncollected is the dead letter queue. An instance that holds no lanes puts a failed redrive there.
	Uncollected Queue
}

// hold is a row that may be due for deletion.
type hold struct {
	id     int64
	lane   string
	letter int64

	mergedInto int64 // the letter that has replaced the hold's letter, or 0
	sentTo     Queue // gets the letter's redrives; after an edit or a rename, it is not the hold's queue
}

func (h hold) laneID() LaneID { return LiveLaneID(h.lane) }

// OpenLanes deletes the holds whose letters have run, were discarded or are gone, and returns how many. The caller passes
// the same search each time.
func (u Queue) OpenLanes(ctx context.Context, letters Letters, search *HoldSearch) (opened int, err error) {
	holds, err := search.next(ctx, u, letters)
	if err != nil {
		return 0, err
	}

	return u.openEach(ctx, holds, func(q *sqldb.Tx, h hold) bool {
		if h.mergedInto != 0 {
			q.Exec("UPDATE "+Table+" SET held_for = ? WHERE id = ?", h.mergedInto, h.id)
			return false
		}
		if u.isPending(q, h, letters) {
			return false
		}
		u.dropCopies(q, h)

		return true
	})
}

// OpenAllLanes deletes all holds, and returns how many.
func (u Queue) OpenAllLanes(ctx context.Context) (opened int, err error) {
	var holds []hold
	err = u.db.Poll(ctx, func(q *sqldb.Tx) {
		holds = nil
		q.Each(func(scan func(...any)) {
			var h hold
			scan(&h.id, &h.lane)

			h.lane = outboxrow.Decode(h.lane)
			holds = append(holds, h)
		}, "SELECT id, lane_name"+u.holds())
	})
	if err != nil {
		return 0, err
	}

	return u.openEach(ctx, holds, func(*sqldb.Tx, hold) bool { return true })
}

// openEach deletes the holds that mayOpen accepts, and advances their lanes. Each has a transaction of its own, because
// arrivals lock the holds in any order.
func (u Queue) openEach(ctx context.Context, holds []hold, mayOpen func(*sqldb.Tx, hold) bool) (opened int, err error) {
	for _, h := range holds {
		var open bool
		err := u.db.Write(ctx, func(q *sqldb.Tx) error {
			q.PreferIndexes()
			locked := q.Affected("UPDATE "+Table+" SET version = version + 1 WHERE id = ? AND "+IsHold(q.Dialect), h.id) == 1
			open = locked && mayOpen(q, h)
			if open {
				q.Exec("DELETE FROM "+Table+" WHERE id = ?", h.id)
				u.advance(q, h.laneID())
			}

			return nil
		})
		if err != nil {
			return opened, err
		}
		if open {
			opened++
		}
	}

	return opened, nil
}

// isPending reports whether a hold's letter still waits, or its redrive has yet to end. A letter enters its next place
// before it leaves the last, so one statement cannot miss it.
func (u Queue) isPending(q *sqldb.Tx, h hold, letters Letters) (pending bool) {
	uncollected := "EXISTS (SELECT id" + letters.Uncollected.rows(byDue) + ")"
	places := []string{"EXISTS (SELECT id FROM " + letters.Schema + LettersTable + " WHERE id = ? AND " +
		"(state IN ('waiting', 'sending', 'parked') OR merged_into <> 0 OR state = 'sent' AND " + uncollected + "))"}

	for _, queue := range []Queue{u, h.sentTo} {
		for _, kind := range []string{liveKind, replayKind} {
			places = append(places, "("+queue.front(hashLane(kind, RedriveLane(h.lane)))+") IS NOT NULL")
		}
	}
	q.One([]any{&pending}, "SELECT "+strings.Join(places, " OR "), h.letter)

	return pending
}
