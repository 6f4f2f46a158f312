package queues

import (
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
)

// Stored describes the messages of a queue that wait in table sekali_queued. Retries.Behind counts the messages behind
// the fronts of lanes.
type Stored struct {
	// Ready counts the messages that are due or running, unless the broker's depth includes them.
	Ready int64
	// Age is the longest time that a message has been due, or behind the front of its lane.
	Age time.Duration
	// Unread says that the table could not be read.
	Unread bool
	// Partial says that only the first rows of the queue were read.
	Partial bool
	// NoLetters says that the table was read, and has no uncollected dead letter of the queue.
	NoLetters bool
}

// Counted reports whether all rows of the queue were counted.
func (s Stored) Counted() bool { return !s.Unread && !s.Partial }

// AtLeast is advice.Plural for a count that is a lower bound if it is partial.
func AtLeast(n int64, noun string, partial bool) string {
	if partial {
		return "at least " + advice.Plural(n, noun)
	}

	return advice.Plural(n, noun)
}

// Waiting counts the messages in the broker, in the instances and in the table, except retries that are not due. More may
// wait unless the count is complete, and also if Unacked is Partial.
func (q Queue) Waiting() (n int64, complete bool) {
	n = q.Retries.Behind + q.Stored.Ready
	unacked := q.Unacked()
	if q.Sampled() { // the sample has the rows that are due
		return max(n+unacked.Count, unacked.AddTo(q.Backlog.Waiting)+q.Retries.Behind), q.Stored.Counted()
	}
	if q.Broker == nil {
		return n + unacked.Count, false
	}

	return n + unacked.AddTo(int64(q.Broker.Waiting)), q.Stored.Counted()
}

// Sampled reports that an instance counts a queue which only its application can reach.
func (q Queue) Sampled() bool {
	return q.Broker == nil && q.Backlog.Current && q.Processes > 0 && TraitsOf(q.Status).OpaquePubSubs
}

// HoldsPrefetched reports that instances which are paused or silent may still have unacknowledged messages.
// A broker does not purge those. A log such as Kafka counts from the stored position, and so misses none.
func (q Queue) HoldsPrefetched() bool {
	switch {
	case q.Queue == "", TraitsOf(q.Status).Log:
		return false
	case q.State != dlq.PausedByOperator:
		return len(q.SilentHolders) > 0
	case q.Broker != nil:
		return q.Broker.Consumers > 0
	default:
		return q.Processes > 0 && !q.Backlog.Unsubscribed
	}
}

// PrefetchedAdvice is the caution for a queue that HoldsPrefetched.
const PrefetchedAdvice = "instances may hold prefetched messages: " +
	"stop them before you purge or replace the queue"

// HeldFront describes the leased front row of a lane. A lease outlasts a process that has died.
func (q Queue) HeldFront() string {
	if q.Down() || q.Unheard {
		return "which waits for its consumer"
	}

	return "which runs now"
}

// LacksOnlyBacklog reports that no URL leads to the queue's broker, and that all its dead letters are collected. Only
// queues in the database can show the latter.
func (q Queue) LacksOnlyBacklog() bool {
	set := TraitsOf(q.Status)
	return q.Stored.NoLetters && set.DatabaseQueues && set.Scheme == ""
}
