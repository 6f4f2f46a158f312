package faults

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// Broker delivers only what its test tells it to. A service on it must not relay its outbox.
type Broker interface {
	broker.Broker

	// Consumes announces the consumer of a topic, before it subscribes.
	Consumes(c Subscription)
}

// Subscription describes the queue of one topic.
type Subscription struct {
	// Topic can be a pattern.
	Topic string
	// Reads has the topics of a consumer of a Watermill router, whose Topic is its name. It is nil for other consumers.
	Reads []string
	// Route returns a published message as this consumer would get it, or nil.
	Route func(topic string, msg *message.Message) *message.Message
	// Handlers are named as in Observer.Reached. The names of failure handlers end with FailureSuffix.
	Handlers []string
	// RetryWindow is how long a message may be pending in production.
	RetryWindow time.Duration
	// Lane returns the lane of a message, or "" if it has none. It is nil for a consumer without service.Options.Lane.
	Lane func(msg *message.Message) string
	// HostLane is service.Config.Lane, or nil. It only names the lanes of claims, because it keeps no order between instances.
	HostLane func(msg *message.Message) string
	// Batch reports that they take batches.
	Batch bool
	// Calls is nil unless the handler makes calls. The Broker may change it.
	Calls *calls.Config
}

// deliveryLane returns the lane that a transport would give a message.
func (s Subscription) deliveryLane(msg *message.Message) string {
	switch {
	case s.Lane != nil:
		return s.Lane(msg)
	case s.HostLane != nil:
		return pump.LaneOf(msg, s.HostLane, slog.New(slog.DiscardHandler))
	}
	return ""
}

// hosted reports whether the handlers are on the application's Watermill router.
func (s Subscription) hosted() bool { return s.Reads != nil }

// queues is the broker of one instance. It keeps nothing: a turn hands it each message, and gets back the retries and
// dead letters. A topic is its queue.
type queues struct {
	mu        sync.Mutex
	consumers map[string]*consumer // by topic; complete when the service is ready
	released  []post               // by the sweep of an ordered consumer
}

// consumer is a Subscription with its subscriber.
type consumer struct {
	Subscription

	ctx     context.Context
	out     chan *message.Message
	orderBy func(msg *message.Message) string // nil without OrderBy
}

// post is a message in a queue.
type post struct {
	queue, route string
	msg          *message.Message
	wait         wait
}

var (
	_ Broker          = (*queues)(nil)
	_ broker.Delayer  = (*queues)(nil)
	_ port.TopicNamer = (*queues)(nil)
)

func newQueues() *queues { return &queues{consumers: map[string]*consumer{}} }

func (q *queues) Name() string                           { return "" }
func (q *queues) Queue(topic string) string              { return topic }
func (q *queues) DeadLetterQueues(queue string) []string { return []string{queue + ".dlq"} }
func (q *queues) ToTopics() broker.Publisher             { return q }
func (q *queues) ToQueues() broker.Publisher             { return q }
func (q *queues) Ready() error                           { return nil }
func (q *queues) Close() error                           { return nil }

// Consumes implements Broker.
func (q *queues) Consumes(c Subscription) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if c.Calls != nil {
		configured := *c.Calls
		*c.Calls, c.Calls = shortened(configured), &configured
	}
	q.consumers[c.Topic] = &consumer{Subscription: c}
}

// TopicsOf implements port.TopicNamer.
func (q *queues) TopicsOf(subscription string) []string {
	q.mu.Lock()
	defer q.mu.Unlock()

	if c := q.consumers[subscription]; c != nil && c.hosted() {
		return c.Reads
	}

	return []string{subscription}
}

// Delay implements broker.Delayer. A retry does not wait.
func (q *queues) Delay(ctx context.Context, queue string, msg *message.Message, _ time.Duration) error {
	return q.PublishEach(ctx, queue, msg)[0]
}

// PublishEach takes retries, dead letters and released messages.
func (q *queues) PublishEach(ctx context.Context, queue string, msgs ...*message.Message) []error {
	q.mu.Lock()
	defer q.mu.Unlock()

	errs := make([]error, len(msgs))
	t, inTurn := ObserverOf(ctx).(*turn)
	for i, msg := range msgs {
		p := post{queue: queue, route: queue, msg: msg.Copy()}
		consumed := q.consumers[queue] != nil
		switch {
		case inTurn && consumed:
			t.retry(p)
		case inTurn:
			t.deadLetter(p.msg)
		case consumed:
			q.released = append(q.released, p)
		default:
			errs[i] = errors.New("only the test publishes to its topics")
		}
	}

	return errs
}

// takeReleased returns the messages that came back by themselves.
func (q *queues) takeReleased() (posts []post) {
	q.mu.Lock()
	defer q.mu.Unlock()
	posts, q.released = q.released, nil

	return posts
}

// Subscriber implements broker.Broker.
func (q *queues) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	s := &subscriber{queues: q, config: c}
	s.open, s.close = context.WithCancel(context.Background())

	return s, nil
}

type subscriber struct {
	queues *queues
	config broker.SubscriberConfig
	open   context.Context
	close  context.CancelFunc
}

// Subscribe implements message.Subscriber. An instance ends only while no turn runs.
func (s *subscriber) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	out := make(chan *message.Message)
	end := sync.OnceFunc(func() { close(out) })
	context.AfterFunc(ctx, end)
	context.AfterFunc(s.open, end)

	s.queues.mu.Lock()
	defer s.queues.mu.Unlock()
	if c := s.queues.consumers[topic]; c != nil && !s.config.Queues {
		c.ctx, c.out, c.orderBy = ctx, out, s.config.OrderBy
	}

	return out, nil
}

// Close implements message.Subscriber.
func (s *subscriber) Close() error {
	s.close()
	return nil
}
