package engine

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// firstHeartbeat writes the first heartbeat before the first message, which may kill the process. A slow database holds
// the messages up for a second at most. The result is closed when the database has answered, or the write has timed out.
func (e *Engine) firstHeartbeat(ctx context.Context) (finished <-chan struct{}) {
	_ = e.sampleQueues(ctx, nil, nil) // for the limits; only a counter can fail
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()

	written := make(chan struct{})
	go func() {
		defer close(written)
		for _, box := range e.inboxes() {
			inboxlink.Of(box).Heartbeat()
		}
	}()
	select {
	case <-written:
	case <-ctx.Done():
	}

	return written
}

// depthsJob records the depths of the handlers' queues.
func (e *Engine) depthsJob() jobs.Job {
	counter, _ := broker.As[broker.Counter](e.Broker)
	behind := make(map[string]*tablequeue.BehindCounter)

	differsByHandler := port.TraitsOf(e.Broker).OpaquePubSubs
	return jobs.Job{Kind: jobs.QueueDepths, Step: func(ctx context.Context) jobs.Result {
		for _, c := range e.all() {
			if table := tablequeue.Of(e.Broker); table != nil && behind[c.queue] == nil {
				behind[c.queue] = table.BehindCounter(c.queue)
			}
		}
		if err := e.sampleQueues(ctx, counter, behind); errors.Is(err, errors.ErrUnsupported) && !differsByHandler {
			counter = nil
		}
		return jobs.Result{}
	}}
}

// sampleQueues returns the last error of the counter, which may be nil.
func (e *Engine) sampleQueues(
	ctx context.Context, counter broker.Counter, behind map[string]*tablequeue.BehindCounter,
) (last error) {
	ctx, cancel := context.WithTimeout(ctx, history.Every)
	defer cancel()

	var empty map[string]bool // in the table
	var transport broker.Counter
	if table := tablequeue.Of(e.Broker); table != nil {
		empty = table.EmptyQueues(ctx, slices.Sorted(maps.Keys(behind)))
		if counter == broker.Counter(table) { // and not a wrapper's own count
			transport, _ = broker.As[broker.Counter](table.Broker)
		}
	}

	for _, h := range e.all() {
		queue := h.queue
		s := history.Sample{Waiting: -1, MaxDelay: h.Config.MaxDelay}
		if counter != nil {
			count := counter.Count
			if empty[queue] && transport != nil {
				count = transport.Count
			}
			n, err := count(ctx, queue)
			if last = err; err == nil {
				s.Waiting = int64(n.Waiting)
				s.Unsubscribed = n.Consumers == 0
				s.Consumers = n.Consumers
			}
		}
		if stored := behind[queue]; empty[queue] {
			stored.Reset()
		} else if stored != nil {
			s.Behind = stored.Count(ctx)
		}

		s.At = time.Now()
		if s.Waiting >= 0 || s.Behind > 0 || s.MaxDelay != 0 {
			e.history.Sample(h.Name, s)
		}
	}

	return last
}

// unacked describes the messages of a consumer that this instance has received, and has not settled.
func (e *Engine) unacked(c *consumer) (u history.Unacked, known bool) {
	var arrivals []time.Time
	var uncounted bool
	if transport, ok := broker.As[port.UncountedLister](e.Broker); ok {
		arrivals, uncounted = transport.Uncounted(c.queue)
	}

	known = uncounted
	if subscriber, ok := c.subscriber.(pump.UnackedLister); ok && !known {
		arrivals, known = subscriber.Unacked(c.Topic)
	}

	u = history.UnackedOf(arrivals, int(c.running.Load()), time.Now())
	u.Uncounted = uncounted && u.Count > 0

	return u, known
}

// hasBacklog reports whether many messages wait in the broker's queue of a consumer, or any while no instance reads it. So does a
// broker that does not answer. A transport that cannot count has no backlog.
func (e *Engine) hasBacklog(ctx context.Context, c *consumer) bool {
	const many = 100 // under steady traffic, a few are always on their way

	transport := e.Broker
	if table := tablequeue.Of(e.Broker); table != nil { // its count includes the pending messages themselves
		transport = table.Broker
	}
	counter, counts := broker.As[broker.Counter](transport)
	if !counts || c.Config.Selector != "" { // with a selector, the depth includes the messages of other readers
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, history.Every)
	defer cancel()
	n, err := counter.Count(ctx, c.queue)
	if err != nil {
		return !errors.Is(err, errors.ErrUnsupported)
	}

	return n.Waiting > many || n.Waiting > 0 && n.Consumers == 0
}
