// Package inprocess is the broker of service.InProcess.
package inprocess

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// local stores nothing, so it confirms only what a handler has acknowledged. It has
// no name, and a topic is its queue.
type local struct {
	routes    Routes
	logger    *slog.Logger
	unhandled once.Set[string] // topics that the log has
	lanes     sync.Map         // port.KeyLanes, by queue
	bindings  sync.Map         // see Bind, by queue

	mu     sync.Mutex
	queues map[string]*localQueue
	closed bool
}

type localQueue struct {
	offers  chan offer
	readers int
	topic   bool          // it is bound to the topic of its name
	left    chan struct{} // closed when the last reader has left; open before the first one comes
}

// offer is a message whose publisher waits for the result.
type offer struct {
	msg    *message.Message
	route  string
	result chan error
}

// New returns a broker without queues.
func New() broker.Broker { return NewRouted(Routes{}, secret.Logger(nil)) }

// NewRouted is New with exchanges. The logger is told of topics without a handler.
func NewRouted(r Routes, logger *slog.Logger) broker.Broker {
	return &local{routes: r, logger: logger, queues: make(map[string]*localQueue)}
}

func (l *local) Name() string                           { return "" }
func (l *local) Queue(topic string) string              { return topic }
func (l *local) DeadLetterQueues(queue string) []string { return []string{queue + ".dlq"} }
func (l *local) ToTopics() broker.Publisher             { return topics{l} }
func (l *local) ToQueues() broker.Publisher             { return l }
func (l *local) Ready() error                           { return nil }

// Capabilities implements broker.Capable. Nothing waits here, so nothing is delivered late, and any name is a queue.
func (l *local) Capabilities() broker.Capabilities {
	return broker.Capabilities{Expiration: true, Replies: true, DatabaseQueues: true, LaneMetadata: wire.HeaderLane}
}

// SetKeyLanes implements port.KeyLaner. A queue has one reader here, so it needs no turn.
func (l *local) SetKeyLanes(queue string, lanes port.KeyLanes) { l.lanes.Store(queue, lanes) }

// Bind implements port.Binder.
func (l *local) Bind(subscription string, topics []string) { l.bindings.Store(subscription, topics) }

func (l *local) boundTo(queue string) []string {
	found, _ := l.bindings.Load(queue)
	if topics, ok := found.([]string); ok {
		return topics
	}

	return []string{queue}
}

var _ port.ReplayRouter = (*local)(nil)

// WithFirstRoute implements port.ReplayRouter. Unless the replay has named an exchange, the message has its topic in place
// of a routing key.
func (l *local) WithFirstRoute(queue string, msg *message.Message) *message.Message {
	key := msg.Metadata[wire.HeaderRoutingKey]
	exchange, routed := msg.Metadata[wire.HeaderExchange]
	if !routed {
		return cmp.Or(l.routes.Route(l.boundTo(queue), key, msg), msg)
	}
	msg.Metadata[wire.MetadataExchange] = exchange
	msg.Metadata[wire.MetadataRoutingKey] = key

	return msg
}

func (l *local) laneOf(queue string, msg *message.Message) string {
	found, _ := l.lanes.Load(queue)
	if lanes, ok := found.(port.KeyLanes); ok {
		return lanes.Of(msg)
	}

	return ""
}

func (l *local) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true

	return nil
}

// Declare makes publishers wait for the first readers, instead of refusing their messages.
func (l *local) Declare(_ context.Context, topic, queue string) error {
	if topic == "" {
		return errNoHandler(queue)
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	for _, name := range append(l.DeadLetterQueues(queue), queue) {
		l.queue(name)
	}
	l.queue(queue).topic = true

	return nil
}

func errNoHandler(topic string) error {
	return broker.Refused.Errorf("topic %q has no handler in this process", topic)
}

// queue creates a queue if it is missing. The caller holds l.mu.
func (l *local) queue(name string) *localQueue {
	if l.queues[name] == nil {
		l.queues[name] = &localQueue{offers: make(chan offer), left: make(chan struct{})}
	}

	return l.queues[name]
}

// join adds a reader to a queue.
func (l *local) join(name string, topic bool) (offers <-chan offer, leave func()) {
	l.mu.Lock()
	defer l.mu.Unlock()

	q := l.queue(name)
	select {
	case <-q.left:
		q.left = make(chan struct{})
	default:
	}
	q.readers++
	q.topic = q.topic || topic

	return q.offers, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if q.readers--; q.readers == 0 {
			close(q.left)
		}
	}
}

func (l *local) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		o := offer{msg: msg.Copy(), route: topic}
		if msg.Metadata[wire.HeaderReplay] != "" { // it gets the route of its first delivery
			o.msg = l.WithFirstRoute(topic, o.msg)
		}
		errs[i] = l.publish(ctx, topic, o)
	}

	return errs
}

func (l *local) publish(ctx context.Context, topic string, o offer) error {
	var q localQueue
	l.mu.Lock()
	found, closed := l.queues[topic], l.closed
	if found != nil {
		q = *found
	}
	l.mu.Unlock()

	switch {
	case closed:
		return errClosed
	case found == nil:
		return errNoHandler(topic)
	case ctx.Err() != nil:
		return fmt.Errorf("%w: %w", letter.ErrNotBegun, context.Cause(ctx))
	}

	o.result = make(chan error, 1)
	select {
	case q.offers <- o:
	case <-q.left:
		return errStopped(topic)
	case <-ctx.Done():
		return broker.NotSent.Errorf("the handler of %q is busy: %w", topic, context.Cause(ctx))
	}

	select {
	case err := <-o.result:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

var errClosed = broker.NotSent.Errorf("the service was %w", broker.ErrClosed)

func errStopped(topic string) error {
	return broker.NotSent.Errorf("the handler of %q has stopped", topic)
}
