package ops

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// limitedBroker gives up in time, because a connection reconnects forever. Its errors are of type Unknown.
type limitedBroker struct {
	dlq.Broker

	timeout time.Duration
}

func (b limitedBroker) Depth(ctx context.Context, queue string) (dlq.Depth, error) {
	ctx, cancel := context.WithTimeout(ctx, b.timeout)
	defer cancel()

	depth, err := b.Broker.Depth(ctx, queue)

	return depth, unreachable(err)
}

func (b limitedBroker) Count(ctx context.Context, queue string) (broker.Count, error) {
	ctx, cancel := context.WithTimeout(ctx, b.timeout)
	defer cancel()

	count, err := port.Count(ctx, b.Broker, queue)

	return count, unreachable(err)
}

// unreachable leaves the error of a broker that answers, but cannot count.
func unreachable(err error) error {
	if err == nil || errors.Is(err, errors.ErrUnsupported) {
		return err
	}

	return Unknown{Kind: TheBroker, Err: err}
}

func (s *System) broker() dlq.Broker {
	if s.Broker == nil {
		return nil
	}

	return limitedBroker{s.Broker, s.Timeout}
}

// countedOnce asks about each queue once, although several tables and consumers can name it. It serves one Health.
type countedOnce struct {
	dlq.Broker

	memory         *Memory  // can be nil
	depths, counts sync.Map // by name: functions that return the answer
}

func (s *System) countOnce(memory *Memory) dlq.Broker {
	if s.Broker == nil {
		return nil
	}

	return &countedOnce{Broker: s.broker(), memory: memory}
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
		if b.memory.lacks(queue) {
			return broker.Count{Missing: true}, nil
		}

		n, err := port.Count(ctx, b.Broker, queue)
		if err == nil && n.Missing && strings.HasSuffix(queue, wire.Unstorable) {
			b.memory.noteAbsent(queue)
		}
		return n, err
	})
}

func (s *System) host() string {
	if s.Broker != nil {
		return s.Broker.VirtualHost()
	}

	return s.Host
}

// registryName returns the name of one of the broker's queues in the registry of consumers.
func (s *System) registryName(queue string) string {
	host := s.host()
	if host == "" || host == port.Unnamed {
		return queue
	}

	return wire.QueueName(host, queue)
}

// Backlog is the dead letters that are still in the broker. A queue that consumers share counts once.
type Backlog struct {
	// Uncollected has one entry for each dead letter queue with messages: Broker names and counts only that one.
	Uncollected []dlq.Status
	// Unstorable letters, by queue.
	Unstorable map[string]int
	// Blind lists the consumers whose dead letter queue was not found.
	Blind []Queue
	// Unasked are the queues of which nothing was counted.
	Unasked Unasked
}

// Count returns the number of letters.
func (b Backlog) Count() (n int64) {
	for _, s := range b.Uncollected {
		n += int64(s.Uncollected())
	}
	for _, letters := range b.Unstorable {
		n += int64(letters)
	}

	return n
}

func backlogOf(queues []Queue) Backlog {
	b, seen := Backlog{Unstorable: make(map[string]int)}, make(map[string]bool)
	for _, q := range queues {
		if q.Broker == nil {
			if q.Queue != "" && q.Name != Nameless {
				b.Unasked = append(b.Unasked, q)
			}
			continue
		}
		if q.Blind() {
			b.Blind = append(b.Blind, q)
		}
		maps.Copy(b.Unstorable, q.Broker.UnstorableIn)

		for _, name := range slices.Sorted(maps.Keys(q.Broker.DeadIn)) {
			if !seen[name] {
				one, n := q.Status, q.Broker.DeadIn[name]
				one.Broker = &dlq.Depth{Dead: n, DeadLetterQueue: name, DeadIn: map[string]int{name: n}}
				b.Uncollected, seen[name] = append(b.Uncollected, one), true
			}
		}
	}

	return b
}

// Backlog asks the broker. Only the queue, the consumer and the kind of f count.
func (s *System) Backlog(ctx context.Context, f dlq.Filter) (Backlog, error) {
	if f.Queue == "" && f.Kind != "" {
		kinds, unread := s.Kinds(ctx, dlq.Filter{Kind: f.Kind})
		if len(kinds) == 0 {
			return Backlog{}, Incomplete(unread)
		}
		f.Queue = kinds[0].Queue
	}

	queues, err := s.queues(ctx)

	return backlogOf(slices.DeleteFunc(queues, func(q Queue) bool { return !q.matches(f) })), err
}

// matches looks only at the queue and the consumer of f.
func (q Queue) matches(f dlq.Filter) bool {
	return (f.Consumer == "" || q.Consumer == f.Consumer) && (f.Queue == "" || q.Queue == f.Queue || q.Name == f.Queue)
}

// Uncollected is that part of Backlog.
func (s *System) Uncollected(ctx context.Context, f dlq.Filter) ([]dlq.Status, error) {
	b, err := s.Backlog(ctx, f)
	return b.Uncollected, err
}

// Nameless is the Name of the row for letters that do not say where they died.
const Nameless = "(unknown queue)"

func (s *System) named(all []dlq.Status) (queues []Queue) {
	for _, status := range all {
		name := strings.TrimPrefix(status.Queue, s.registryName(""))
		if status.BrokerName != "" {
			name = strings.TrimPrefix(status.Queue, wire.QueueName(status.BrokerName, ""))
		}
		if status.Top != nil && status.Top.Queue == "" {
			name = ""
		}
		queues = append(queues, Queue{Status: status, Name: cmp.Or(name, status.Consumer, Nameless)})
	}

	return queues
}

// Empty returns the test by which a collector knows that it is done with a queue.
func (s *System) Empty(queue string) func(context.Context) (bool, error) {
	return func(ctx context.Context) (bool, error) {
		count, err := port.Count(ctx, s.broker(), queue)
		return count.Waiting == 0, err
	}
}
