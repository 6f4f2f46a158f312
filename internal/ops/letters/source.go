package letters

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Source says from where a letter was collected. A service that keeps its retries in the database hands its own dead
// letters over there, too. Their dlq.Letter.Source is then the name of a queue that the broker need not have.
func Source(ctx context.Context, s *system.System, l *dlq.Letter) string {
	if l.Reason != dlq.Failed || l.Consumer == "" {
		return l.Source
	}

	statuses, _ := private.Of(s.Letters).Queues(ctx, nil) // without them, the stored name is the best answer
	inDatabase := slices.ContainsFunc(statuses, func(q dlq.Status) bool {
		return q.Consumer == l.Consumer && queues.TraitsOf(q).DatabaseQueues
	})
	if !inDatabase {
		return l.Source
	}

	return "its service, which keeps dead letters in the database, under the name " + l.Source
}
