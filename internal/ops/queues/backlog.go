package queues

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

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

// BacklogOf sums up the dead letters that the broker has counted for queues.
func BacklogOf(queues []Queue) Backlog {
	b, seen := Backlog{Unstorable: make(map[string]int)}, make(map[string]bool)
	for _, q := range queues {
		if q.Broker == nil {
			if q.Queue != "" && q.Name != Nameless && q.State != dlq.Retired {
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

// ReadBacklog asks the broker. Only the queue, the consumer and the kind of f count.
func ReadBacklog(ctx context.Context, s *system.System, f dlq.Filter) (Backlog, error) {
	if f.Queue == "" && f.Kind != "" {
		kinds, unread := s.Kinds(ctx, dlq.Filter{Kind: f.Kind})
		if len(kinds) == 0 {
			return Backlog{}, system.Incomplete(unread)
		}
		f.Queue = kinds[0].Queue
	}

	queues, err := Read(ctx, s)

	return BacklogOf(slices.DeleteFunc(queues, func(q Queue) bool { return !q.Matches(f) })), err
}

// Matches looks only at the queue, the virtual host and the consumer of f.
func (q Queue) Matches(f dlq.Filter) bool {
	id := q.ID()
	named := f.Queue == "" || slices.Contains([]string{id.Name, q.Queue, q.Name}, f.Queue)

	// Letters of a queue without a consumer may not know their host.
	hostMatters := f.Queue != "" && f.VirtualHost != "" && f.VirtualHost != port.Unnamed && q.Consumer != ""
	inHost := !hostMatters || id.Host == f.VirtualHost

	return named && inHost && (f.Consumer == "" || q.Consumer == f.Consumer)
}

// Uncollected is that part of ReadBacklog.
func Uncollected(ctx context.Context, s *system.System, f dlq.Filter) ([]dlq.Status, error) {
	b, err := ReadBacklog(ctx, s, f)
	return b.Uncollected, err
}

// Nameless is the Name of the row for letters that do not say where they died.
const Nameless = "(unknown queue)"

// Named returns a Queue for each status, with the name that operators know.
func Named(s *system.System, all []dlq.Status) (queues []Queue) {
	for _, status := range all {
		name := shownName(s.VirtualHost(), status, all)
		if status.Top != nil && status.Top.Queue == "" {
			name = ""
		}
		queues = append(queues, Queue{Status: status, Name: cmp.Or(name, status.Consumer, Nameless)})
	}

	return queues
}

// shownName leaves out the host where that is unambiguous. host is the virtual host to which the tool is connected.
func shownName(host string, status dlq.Status, all []dlq.Status) string {
	id := wire.ParseQueueID(status.Queue)
	if id.Host == cmp.Or(status.BrokerName, host) {
		return id.Name
	}

	ownsBareName := func(other dlq.Status) bool {
		return TraitsOf(other).VirtualHosts && other.Queue == wire.QueueName(host, id.Name)
	}
	if TraitsOf(status).VirtualHosts && slices.ContainsFunc(all, ownsBareName) {
		return id.Hosted()
	}

	return status.Queue
}

// Unstorable is the problem of a queue with n letters that the database refused.
func Unstorable(queue string, n int) problem.Problem {
	return problem.Problem{
		Area: problem.InLetters, Kind: problem.KindUnstorable, Queue: queue,
		Text: advice.Textf("%s: the database refused %s: fix the error in the collector's log, then %s",
			queue, advice.Plural(n, "dead letter"), advice.CollectAll.With(queue)),
	}
}

// Problems are those that collecting does not solve.
func (b Backlog) Problems() []problem.Problem {
	var p problem.List
	for _, queue := range slices.Sorted(maps.Keys(b.Unstorable)) {
		p = append(p, Unstorable(queue, b.Unstorable[queue]))
	}
	for _, q := range b.Blind {
		p.Addf(q.Problem(problem.InLetters, problem.KindUncounted), "%s: dead letters are not counted, because there is no queue %s: "+
			"create it; if it has another name, restart the service, or collect from it once",
			q.Name, q.Broker.DeadLetterQueue)
	}

	return p
}
