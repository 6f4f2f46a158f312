package queues

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Reads reports whether a printed name with a broker or virtual host is the name of a consumer's queue.
func Reads(c inbox.Consumer, printed string) bool {
	queue, hasHost := wire.ParsePrintedQueue(printed)
	return hasHost && wire.ParseQueueID(c.Queue) == queue
}

// ResolveNames lets a filter have a printed name as its Queue or Consumer. A queue or consumer that really has such a
// name goes first.
func ResolveNames(ctx context.Context, s *system.System, f dlq.Filter) (dlq.Filter, error) {
	queue, queuePrinted := wire.ParsePrintedQueue(f.Queue)
	_, consumerPrinted := wire.ParsePrintedQueue(f.Consumer)
	if !queuePrinted && !consumerPrinted {
		return f, nil
	}

	statuses, err := private.Of(s.Letters).Queues(ctx, nil)
	if err != nil {
		return f, err
	}

	var readers []string
	for _, q := range statuses {
		if q.Consumer == f.Consumer {
			readers = []string{f.Consumer}
			break
		}
		if Reads(inbox.Consumer{Queue: q.Queue}, f.Consumer) {
			readers = append(readers, q.Consumer)
		}
	}
	if len(readers) == 1 {
		f.Consumer = readers[0]
	}

	registered := slices.ContainsFunc(statuses, func(q dlq.Status) bool {
		return wire.ParseQueueID(q.Queue).Name == f.Queue
	})
	if !queuePrinted || registered {
		return f, nil
	}

	n, unread := s.Count(ctx, dlq.Filter{Queue: f.Queue, States: dlq.States()})
	if n == 0 {
		f.Queue = queue.Name
		f.VirtualHost = queue.Host
	}

	return f, system.Incomplete(unread)
}
