package procedure

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// maxPeekedRetries limits how many messages of one retry queue are read.
const maxPeekedRetries = 2000

// peekReturn limits the wait for peeked messages to be counted again. The broker takes them back in the background.
const peekReturn = 30 * time.Second

// retryQueue is a queue of the broker that may have a lost event for a restored consumer.
type retryQueue struct {
	name, consumer string
	// counted says that the broker can count its messages.
	counted bool
	// clearAt is when all messages from before the replay have returned to the consumer, by the clock of this process.
	clearAt time.Time
	// hiddenUntil is how long a count may lack the messages of our own peek. It is zero once a count has shown them.
	hiddenUntil time.Time
}

// isEmpty reports whether a count proves that the queue has no messages.
func (q *retryQueue) isEmpty(ctx context.Context, in incident) bool {
	n, err := port.Count(ctx, in.system.TimedBroker(), q.name)
	if err != nil {
		return false
	}
	if n.Waiting > 0 {
		q.hiddenUntil = time.Time{}
		return false
	}
	return time.Now().After(q.hiddenUntil)
}

// awaitRetries is the step retries. A restore does not reach the broker's retry queues, so a lost event may wait there.
// If it returns while its consumer is on hold, the step compare withholds it. If it returned later, it would run beside
// its repeat, which may have another ID. So this step waits until each such queue is empty, or its delay has passed.
//
// It writes to no database. An error of a database or a timeout stops the recovery, with the services on hold. An error
// of the broker does not: a queue that cannot be counted or read is waited for.
func awaitRetries(ctx context.Context, s step, in incident) error {
	suspects, err := suspectRetryQueues(ctx, in)
	if err != nil {
		return err
	}

	const risk = "a lost event takes effect twice if it was repeated under another ID"
	return s.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
		var pending []advice.Text
		for _, q := range suspects {
			if time.Now().After(q.clearAt) {
				continue
			}

			sooner := "you give the URL of a broker that can count it"
			if q.counted {
				if q.isEmpty(ctx, in) {
					continue
				}
				sooner = "you move its messages to the consumer's queue"
			}
			pending = append(pending, advice.Textf("The retry queue %q of %s may have events of the lost period. "+
				"Wait until %s, unless %s.", q.name, q.consumer, times.Stamp(times.RoundUp(q.clearAt)), sooner))
		}
		return advice.Join(pending, " "), nil
	})
}

// suspectRetryQueues returns the retry queues that are not proven to be free of lost events.
func suspectRetryQueues(ctx context.Context, in incident) ([]*retryQueue, error) {
	if len(in.restored.replaying()) == 0 {
		return nil, nil
	}
	receivers, err := findReceivers(ctx, in)
	if err != nil {
		return nil, err
	}

	var suspects []*retryQueue
	for _, r := range receivers {
		if !r.defersLostEvents(in.restored) {
			continue
		}
		if err := r.ReadQueue(ctx); err != nil {
			return nil, err
		}
		depth := r.QueueStatus().Depth
		counted := depth != nil && !depth.RetriesUnknown
		brokerDelays := counted || hasRetryQueues(in.system.Transport, r.Topology)

		replayBegan := r.Site.Restore.Changed
		for _, delay := range delaysInBroker(r.Topology, r.Subscription, brokerDelays) {
			left := replayBegan.Add(delay + quietCounted).Sub(r.Clock())
			q := &retryQueue{
				name: wire.RetryQueue(r.Queue, delay), consumer: r.Consumer, counted: counted, clearAt: time.Now().Add(left),
			}
			if !counted || mayHaveLostEvent(ctx, in, q.name) {
				q.hiddenUntil = time.Now().Add(peekReturn)
				suspects = append(suspects, q)
			}
		}
	}

	return suspects, nil
}

// hasRetryQueues reports whether the given broker, which may be nil, is a consumer's broker, and can have retry queues that
// an earlier release has filled.
func hasRetryQueues(given broker.Broker, topology driver.Topology) bool {
	return given != nil && given.Name() == topology.Broker && port.TraitsOf(given).RetryQueues
}

// delaysInBroker returns the delay of each of a consumer's retry queues, or nil if its retries wait in its database.
// brokerDelays says that the given broker has shown such queues. Otherwise the consumer's registration decides.
func delaysInBroker(topology driver.Topology, sub *recovery.Subscription, brokerDelays bool) []time.Duration {
	// An older row of a transport without a name has the same traits, but its subscription names no virtual host.
	set := traits.Recorded(topology)
	registered := set.RetryQueues && sub != nil && sub.Broker != ""

	switch {
	case !brokerDelays && !registered:
		return nil
	case set.VirtualHosts && set.DatabaseQueues: // its retry queues are from an earlier release, and most are missing
		return slices.Compact(slices.Sorted(slices.Values(slices.Concat(topology.RetrySteps, settle.DefaultDelays()))))
	case len(topology.DeadLetterQueues) == 0: // a consumer with the default queues records none
		return settle.DefaultDelays()
	default:
		return topology.RetrySteps
	}
}

// mayHaveLostEvent is false only if it has read the whole queue, and found no lost event. Any error here, also of a
// database, only costs a wait. The messages stay in the queue, but the read counts as one delivery.
func mayHaveLostEvent(ctx context.Context, in incident, queue string) bool {
	n, err := port.Count(ctx, in.system.TimedBroker(), queue)
	if err == nil && n.Waiting == 0 {
		return false
	}
	if err != nil || n.Waiting > maxPeekedRetries || in.system.Transport == nil {
		return true
	}

	isLost, err := lostEventTest(ctx, in)
	headers, peekErr := port.Peek(ctx, in.system.Transport, queue, n.Waiting)
	if err != nil || peekErr != nil || len(headers) < n.Waiting {
		return true
	}

	return slices.ContainsFunc(headers, isLost)
}
