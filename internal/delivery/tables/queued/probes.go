package queued

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// One search for probes reads at most probeSteps times probeRows entries of the index, however large the table is.
// The next search goes on where it has ended.
const (
	probeSteps = 8
	probeRows  = 256
)

// lanesAfter returns the next lanes that have rows with a value of the column behind. It reads at most probeRows entries.
func (u Queue) lanesAfter(q *sqldb.Tx, behind string, after LaneID) []LaneID {
	lanes := sqldb.Column[LaneID](q,
		"SELECT lane"+u.rows(byLane)+" AND behind = "+behind+" AND lane > ? ORDER BY lane LIMIT ?", after, probeRows)

	return slices.DeleteFunc(slices.Compact(lanes), func(lane LaneID) bool { return !isLiteral(string(lane)) })
}

// hasLaterRetry reports whether a retry waits for its due time. Without one, all blocked lanes are draining or wait for
// dead letters, so a search for probes would read them in vain.
func (u Queue) hasLaterRetry(q *sqldb.Tx) bool {
	return q.One([]any{new(int64)}, "SELECT id"+u.rows(byDue)+" AND due_at > "+indexBound(q, "now()")+
		" AND due_at < "+Never(q.Dialect)+" AND holder = '' ORDER BY due_at LIMIT 1")
}

// FindProbes returns at most limit retries that may run early, block other rows, and have waited for rest. It begins
// after a lane, and returns the lane after which the next search must begin, so that all lanes take turns.
func (u Queue) FindProbes(ctx context.Context, after LaneID, rest time.Duration, limit int) ([]int64, LaneID, error) {
	var ids []int64
	err := u.db.Poll(ctx, func(q *sqldb.Tx) {
		q.PreferIndexes()
		if !u.hasLaterRetry(q) {
			return
		}

		fromStart := after == ""
		for step := 0; step < probeSteps && len(ids) < limit; step++ {
			blocked := u.lanesAfter(q, "1", after)
			if len(blocked) == 0 {
				after = ""
				if fromStart || len(ids) > 0 {
					return
				}
				fromStart = true

				continue
			}

			fronts := u.frontsOf(blocked, "id, lane, may_probe, holder, due_at, created_at")
			q.Each(func(scan func(...any)) {
				var id int64
				scan(&id, &after)
				ids = append(ids, id)
			}, "SELECT id, lane"+fronts+" AND may_probe = 1 AND holder = ''"+
				" AND due_at > now() AND created_at < ? ORDER BY lane LIMIT ?", -rest, limit-len(ids))
			if len(ids) < limit {
				after = blocked[len(blocked)-1]
			}
		}
	})

	return ids, after, err
}
