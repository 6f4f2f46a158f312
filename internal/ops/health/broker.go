package health

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// countedOnce asks about each queue once, although several tables and consumers can name it. It serves one Health.
type countedOnce struct {
	dlq.Broker

	memory         *Memory  // can be nil
	depths, counts sync.Map // by name: functions that return the answer
}

func countOnce(s *system.System, memory *Memory) dlq.Broker {
	if s.Broker == nil {
		return nil
	}

	return &countedOnce{Broker: s.TimedBroker(), memory: memory}
}

// probeBroker finds out whether the broker is unavailable, too, if a database is. Only the databases know the names of
// the queues, so without them nothing else asks the broker.
func (h *Health) probeBroker(ctx context.Context, s *system.System) {
	counted := slices.ContainsFunc(h.Queues, func(q queues.Queue) bool { return q.Broker != nil })
	if s.ProbeBroker == nil || len(h.Unknown) == 0 || counted || h.Lacks(system.TheBroker, "") {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	// A service's transport also reports the faults of its database, which say nothing about the broker.
	if err := s.ProbeBroker(ctx); err != nil && !history.IsInDatabase(err) {
		h.Unknown = append(h.Unknown, system.Unknown{Kind: system.TheBroker, Err: err})
	}
}

func once[T any](answers *sync.Map, name string, ask func() (T, error)) (T, error) {
	answer, _ := answers.LoadOrStore(name, sync.OnceValues(ask))
	return answer.(func() (T, error))() //nolint:forcetypeassert // each map has one type
}

func (b *countedOnce) Depth(ctx context.Context, queue string) (dlq.Depth, error) {
	d, err := once(&b.depths, queue, func() (dlq.Depth, error) { return b.Broker.Depth(ctx, queue) })
	d.RetryQueues = slices.Clip(d.RetryQueues) // callers append

	return d, err
}

func (b *countedOnce) Count(ctx context.Context, queue string) (broker.Count, error) {
	return once(&b.counts, queue, func() (broker.Count, error) {
		if b.memory.lacks(queue) || b.memory.lacksRetryQueues(queue) {
			return broker.Count{Missing: true}, nil
		}

		n, err := port.Count(ctx, b.Broker, queue)
		if err == nil && n.Missing && strings.HasSuffix(queue, wire.Unstorable) {
			b.memory.noteAbsent(queue)
		}
		if (n.Missing || errors.Is(err, fs.ErrPermission)) && isLongestRetryQueue(queue) {
			b.memory.noteNoRetryQueues(queue)
		}
		return n, err
	})
}

// isLongestRetryQueue recognises the queue by which package dlq finds out whether a consumer with stored retries still has
// retry queues. For other consumers, Depth counts that queue.
func isLongestRetryQueue(name string) bool {
	return strings.HasSuffix(name, wire.RetryQueue("", slices.Max(settle.DefaultDelays())))
}
