package status

import (
	"context"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// markLeftQueues sets Status.MoveTo. It gives no advice for a queue that several consumers have left, or if an audit
// log cannot be read: the verdicts on the letters then say more.
func markLeftQueues(ctx context.Context, statuses []Status, all []dead.Registered) {
	moves := verdict.NewQueueMoves()
	for i := range statuses {
		s := &statuses[i]
		if s.Consumer != "" {
			continue
		}

		var readers []*dead.Registered
		for n := range all {
			if moves.HasLeft(ctx, &all[n], s.Queue) {
				readers = append(readers, &all[n])
			}
		}
		if len(readers) != 1 || moves.Err != nil {
			continue
		}

		host := wire.ParseQueueID(s.Queue).Host
		if s.Top != nil {
			host = s.Top.virtualHost
		}
		s.MoveTo = verdict.QueueFor(readers[0], &dead.Letter{VirtualHost: host})
	}
}
