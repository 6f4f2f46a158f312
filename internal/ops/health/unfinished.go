package health

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Unfinished names the messages that a consumer has yet to handle, apart from the dead letters in a table.
type Unfinished struct {
	// Counted has a number and a noun for each kind that has messages, as in "3 messages in its queue".
	Counted []string
	// Uncounted names the kinds that may have more.
	Uncounted []string
	// Unknown has the errors of the reading.
	Unknown []system.Unknown
}

// ReadUnfinished counts in the broker and in the databases.
func ReadUnfinished(ctx context.Context, s *system.System, database, consumer string) Unfinished {
	h := look(ctx, s, nil, history.Hour, 0)
	u := Unfinished{Unknown: h.Unknown}

	i := slices.IndexFunc(h.Queues, func(q queues.Queue) bool { return q.Inbox == database && q.Consumer == consumer })
	if i < 0 {
		if len(h.Unknown) > 0 { // otherwise it is an endpoint, which has no queue
			u.Uncounted = []string{"the messages that wait for it"}
		}
		return u
	}
	q := h.Queues[i]

	add := func(n int64, complete bool, noun, where string) {
		if n > 0 {
			u.Counted = append(u.Counted, advice.Plural(n, noun)+" "+where)
		}
		if !complete {
			u.Uncounted = append(u.Uncounted, "the "+noun+"s "+where)
		}
	}

	var held int64
	for _, w := range h.Order {
		if w.Database == database && w.Consumer == consumer {
			held += w.Held
		}
	}
	waiting, complete := q.Waiting()

	add(waiting, complete, "message", "in its queue")
	add(q.Retries.Count, q.Retries.Known, "message", "waiting for a retry")
	add(q.Retries.Pending, true, "message", "pending")
	add(held, !h.Lacks(system.PartOrdering, database), "message", "held for ordering")
	add(int64(q.Uncollected()), true, "dead letter", "in the broker")

	return u
}
