package procedure

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// A restore does not reach the broker's retry queues. A lost event that returns from there after the service has
// resumed would run beside its repeat. One that returns earlier is deferred, and withholdOriginals finds it.

// maxPeekedRetries limits how many messages of one retry queue are read.
const maxPeekedRetries = 2000

// retryQueue may have a lost event for a restored consumer.
type retryQueue struct {
	name, consumer string
	counted        bool
	// clearAt is when all messages from before the replay have returned.
	clearAt time.Time
}

// getsRepeats reports whether restored handlers may publish events for the consumer again.
func (w *witness) getsRepeats() bool { return !w.guessed && len(topicsOf(w.sources)) > 0 }

// awaitRetries keeps the services on hold until no retry queue can have a lost event.
func (r *recoverer) awaitRetries(ctx context.Context) error {
	queues, err := r.suspectRetryQueues(ctx)
	if err != nil {
		return err
	}

	const risk = "a lost event takes effect twice if it was repeated under another ID"
	return r.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
		var pending []advice.Text
		for _, q := range queues {
			if time.Now().After(q.clearAt) {
				continue
			}

			sooner := "you give the URL of a broker that can count it"
			if q.counted {
				n, err := port.Count(ctx, r.TimedBroker(), q.name)
				if err == nil && n.Waiting == 0 {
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

func (r *recoverer) suspectRetryQueues(ctx context.Context) (all []retryQueue, err error) {
	if len(r.consuming()) == 0 {
		return nil, nil
	}
	witnesses, err := r.witnesses(ctx)
	if err != nil {
		return nil, err
	}

	for _, w := range witnesses {
		if !r.isDeferring(w) {
			continue
		}
		state, err := w.ReadQueue(ctx)
		if err != nil {
			return nil, err
		}

		counted := state.Depth != nil && !state.Depth.RetriesUnknown
		for _, step := range w.brokerDelays(counted) {
			q := retryQueue{
				name: wire.RetryQueue(w.Queue, step), consumer: w.Consumer, counted: counted,
				clearAt: time.Now().Add(w.Site.Restore.Changed.Add(step + quietCounted).Sub(w.Clock())),
			}
			if !q.counted || r.mayHaveLostEvent(ctx, q.name) {
				all = append(all, q)
			}
		}
	}

	return all, nil
}

// isDeferring reports whether a consumer gets repeats, and is still on hold, so that its lost events can be withheld.
func (r *recoverer) isDeferring(w *witness) bool {
	return w.getsRepeats() && slices.ContainsFunc(r.consuming(), func(d *restored) bool { return d.Name == w.Database })
}

// brokerDelays returns the delays for which the consumer's retries wait in the broker, and not in its database.
func (w *witness) brokerDelays(counted bool) []time.Duration {
	transport := w.Sys.Transport
	_, delays := transport.(broker.Delayer)
	ownTransport := delays && transport.Name() == w.Topology.Broker && !port.CapabilitiesOf(transport).DatabaseQueues
	onRabbitMQ := w.Topology.Broker == "" && w.Subscription != nil && w.Subscription.Broker != ""

	switch {
	case !counted && !onRabbitMQ && !ownTransport:
		return nil
	case len(w.Topology.DeadLetterQueues) == 0: // the defaults are not recorded
		return settle.DefaultDelays()
	default:
		return w.Topology.RetrySteps
	}
}

// mayHaveLostEvent is false only if it has read the whole queue, and found none. An error only costs a wait.
func (r *recoverer) mayHaveLostEvent(ctx context.Context, queue string) bool {
	n, err := port.Count(ctx, r.TimedBroker(), queue)
	if err == nil && n.Waiting == 0 {
		return false
	}
	if err != nil || n.Waiting > maxPeekedRetries || r.Transport == nil {
		return true
	}

	isLost, err := r.lostEvents(ctx)
	head, peekErr := port.Peek(ctx, r.Transport, queue, n.Waiting)

	return cmp.Or(err, peekErr) != nil || len(head) < n.Waiting || slices.ContainsFunc(head, isLost)
}
