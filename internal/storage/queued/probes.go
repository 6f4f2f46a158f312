package queued

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// One search for probes reads at most probeSteps times probeRows entries of the index, however large the table is.
const (
	probeSteps = 64
	probeRows  = 256
)

// NoneBehind returns the condition that no row of the queues waits for its lane.
func NoneBehind(queues []Queue) string {
	parts := make([]string, len(queues))
	for i, u := range queues {
		parts[i] = "(SELECT id" + u.rows(byLane) + " AND behind = 1 ORDER BY lane LIMIT 1) IS NULL"
	}

	return strings.Join(parts, " AND ")
}

// FindProbes returns at most limit retries that may run early, block other rows, and have waited for rest. It begins
// after a lane, and returns the lane after which the next search must begin, so that all lanes take turns.
func (u Queue) FindProbes(ctx context.Context, after LaneID, rest time.Duration, limit int) ([]int64, LaneID, error) {
	if !u.HasVersion3() {
		return nil, "", nil
	}

	var ids []int64
	err := u.db.Poll(ctx, func(q *sqldb.Tx) {
		forceIndexes(q)

		fromStart := after == ""
		for step := 0; step < probeSteps && len(ids) < limit; step++ {
			blocked := slices.Compact(column[LaneID](q,
				"SELECT lane"+u.rows(byLane)+" AND behind = 1 AND lane > ? ORDER BY lane LIMIT ?", after, probeRows))
			if len(blocked) == 0 {
				after = ""
				if fromStart || len(ids) > 0 {
					return
				}
				fromStart = true

				continue
			}

			q.Each(func(scan func(...any)) {
				var id int64
				scan(&id, &after)
				ids = append(ids, id)
			}, "SELECT id, lane"+u.rows(byLane)+" AND behind = 0 AND lane IN ? AND may_probe = 1 AND holder = ''"+
				" AND due_at > now() AND created_at < ? ORDER BY lane LIMIT ?", blocked, -rest, limit-len(ids))
			if len(ids) < limit {
				after = blocked[len(blocked)-1]
			}
		}
	})

	return ids, after, err
}
