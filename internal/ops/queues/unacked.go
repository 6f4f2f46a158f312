package queues

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Unacked is the sum of the messages that the instances of a consumer have received, and have not settled.
//
// Kafka, ActiveMQ and Artemis count such messages in the depth of a queue. RabbitMQ does not: a queue whose 120 messages
// are all prefetched has the depth 0. So each instance reports its own with its heartbeat.
type Unacked struct {
	// Unacked has the sums, and the highest Age. It is Uncounted only if all reported messages are.
	history.Unacked

	// Partial says that clients may have messages which neither the depth nor Count includes.
	Partial bool
}

// AddTo returns the number of messages in a depth and in the instances. None counts twice.
func (u Unacked) AddTo(depth int64) int64 {
	if u.Uncounted {
		return depth + u.Count
	}

	return max(depth, u.Count)
}

// Unacked sums up the reports of the queue's instances.
func (q Queue) Unacked() Unacked {
	set := TraitsOf(q.Status)
	allReturned := set.ExactQueues && q.Broker != nil && q.Broker.Consumers == 0
	if q.Consumer == "" || allReturned {
		return Unacked{}
	}

	var sum Unacked
	allUncounted := true
	for _, report := range q.Backlog.Unacked {
		sum.Count += report.Count
		sum.Waiting += report.Waiting
		sum.Age = max(sum.Age, report.Age)
		allUncounted = allUncounted && (report.Uncounted || report.Count == 0)
	}

	sampledBeforeDelivery := q.Broker == nil && q.Backlog.Unsubscribed // so the sample has the same messages
	sum.Uncounted = allUncounted && !sampledBeforeDelivery
	sum.Partial = !set.CountsUnacked() && (!allUncounted || q.lacksReports())

	return sum
}

// lacksReports is true if a client of the queue has no recent report: it is silent, has an older release, or is another
// program.
func (q Queue) lacksReports() bool {
	clients := q.Backlog.Consumers
	if q.Broker != nil {
		clients = q.Broker.Consumers
	}
	isMissing := func(in Instance) bool {
		return !slices.ContainsFunc(q.Backlog.Unacked, func(r history.UnackedReport) bool { return r.Process == in.Process })
	}

	return clients > len(q.Backlog.Unacked) || len(q.SilentHolders) > 0 || slices.ContainsFunc(q.Instances, isMissing)
}
