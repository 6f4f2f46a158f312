package transport

import (
	"context"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Broker is the connection of one service.
type Broker struct {
	server  *Server
	service string
	closed  atomic.Bool
}

var (
	_ broker.Broker   = (*Broker)(nil)
	_ broker.Declarer = (*Broker)(nil)
	_ broker.Counter  = (*Broker)(nil)
)

// Connect returns a new connection.
func (s *Server) Connect(service string) *Broker { return &Broker{server: s, service: service} }

func (b *Broker) Name() string                           { return "memory:test" }
func (b *Broker) Queue(topic string) string              { return b.service + ":" + topic }
func (b *Broker) DeadLetterQueues(queue string) []string { return []string{"dead:" + queue} }
func (b *Broker) Ready() error                           { return nil }
func (b *Broker) Close() error                           { b.closed.Store(true); return nil }

func (b *Broker) Declare(_ context.Context, topic, queue string) error {
	b.server.create(queue, topic)
	if topic != "" {
		b.server.create(b.DeadLetterQueues(queue)[0], "")
	}

	return nil
}

func (b *Broker) Count(_ context.Context, name string) (broker.Count, error) {
	count := broker.Count{Missing: true}
	b.server.with(name, func(q *queue) { count = broker.Count{Waiting: len(q.waiting), Consumers: q.consumers} })

	return count, nil
}

func (b *Broker) ToTopics() broker.Publisher { return publisher{b, b.server.bound} }

func (b *Broker) ToQueues() broker.Publisher {
	return publisher{b, func(queue string) []string { return []string{queue} }}
}

type publisher struct {
	broker *Broker
	route  func(topic string) (queues []string)
}

func (p publisher) PublishEach(_ context.Context, topic string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		if p.broker.closed.Load() {
			errs[i] = broker.NotSent.Errorf("publish to %q: %w", topic, broker.ErrClosed)
			continue
		}

		errs[i] = broker.Refused.Errorf("%q leads to no queue", topic)
		for _, queue := range p.route(topic) {
			if p.broker.server.put(queue, stored{msg: msg.Copy(), topic: topic}) {
				errs[i] = nil
			}
		}
	}

	return errs
}
