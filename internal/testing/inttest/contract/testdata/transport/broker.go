package transport

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Broker is the transport of one service. For brevity, each call has a connection of its own.
type Broker struct {
	address string
	service string
	closed  atomic.Bool
}

var (
	_ broker.Broker   = (*Broker)(nil)
	_ broker.Declarer = (*Broker)(nil)
	_ broker.Capable  = (*Broker)(nil)
	_ broker.Counter  = (*Broker)(nil)
)

// New returns the transport for the Server at address.
func New(address, service string) *Broker { return &Broker{address: address, service: service} }

func (b *Broker) Name() string                           { return "memory:test" }
func (b *Broker) Queue(topic string) string              { return b.service + ":" + topic }
func (b *Broker) DeadLetterQueues(queue string) []string { return []string{"dead:" + queue} }
func (b *Broker) Ready() error                           { return nil }
func (b *Broker) Close() error                           { b.closed.Store(true); return nil }

func (b *Broker) Capabilities() broker.Capabilities { return broker.Capabilities{Redeliveries: true} }

func (b *Broker) Declare(ctx context.Context, topic, queue string) error {
	_, err := call(ctx, b.address, request{Operation: declare, Topic: topic, Queue: queue})
	if err != nil || topic == "" {
		return err
	}

	return b.Declare(ctx, "", b.DeadLetterQueues(queue)[0])
}

func (b *Broker) Count(ctx context.Context, queue string) (broker.Count, error) {
	return call(ctx, b.address, request{Operation: count, Queue: queue})
}

func (b *Broker) ToTopics() broker.Publisher { return publisher{b, toTopic} }
func (b *Broker) ToQueues() broker.Publisher { return publisher{b, toQueue} }

type publisher struct {
	broker    *Broker
	operation operation
}

func (p publisher) PublishEach(ctx context.Context, name string, msgs ...*message.Message) []error {
	return slices.Repeat([]error{p.publishAll(ctx, name, msgs)}, len(msgs))
}

func (p publisher) publishAll(ctx context.Context, name string, msgs []*message.Message) error {
	if p.broker.closed.Load() {
		return broker.NotSent.Errorf("publish to %q: %w", name, broker.ErrClosed)
	}

	req := request{Operation: p.operation, Topic: name, Queue: name}
	for _, msg := range msgs {
		req.Records = append(req.Records, record{UUID: msg.UUID, Metadata: msg.Metadata, Payload: msg.Payload, Topic: name})
	}

	res, err := call(ctx, p.broker.address, req)
	if res.Missing {
		return broker.Refused.Errorf("publish to %q: %w", name, broker.ErrNoRoute)
	}

	return err
}
