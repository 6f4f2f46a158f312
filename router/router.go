package router

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/internal/engine"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Router is one service: its consumers, its connection to the broker, and a publisher.
type Router struct {
	engine   *engine.Engine
	receiver *receiver
}

// Handle sets the handler for the queue of a topic. The consumer has the name of the queue,
// unless Config.Stack names it. Call Handle before Run. A second handler for a queue is an
// error, because each would get only a part of the messages.
func (r *Router) Handle(topic string, h message.NoPublishHandlerFunc) error {
	c := engine.Consumer{Topic: topic}
	if h != nil {
		c.Single = func(msg *message.Message) ([]*message.Message, error) { return nil, h(msg) }
	}

	return r.engine.Add(c)
}

// HandleAndPublish is Handle for a handler that returns messages. They are written to the outbox in the
// transaction of the handler, and sent to publishTo after its commit.
func (r *Router) HandleAndPublish(topic, publishTo string, h message.HandlerFunc) error {
	if publishTo == "" {
		return fmt.Errorf("handle %q: publishTo is empty: say where the messages that the handler returns go", topic)
	}

	return r.engine.Add(engine.Consumer{Topic: topic, Single: h, PublishTo: publishTo})
}

// HandleBatch is Handle for a handler that takes many messages at once, in one transaction with all
// their claims. It is several times as fast. Config.Concurrency and OrderBy do not apply: the batches of
// a queue run one after the other.
func (r *Router) HandleBatch(topic string, h middleware.BatchHandler) error {
	return r.engine.Add(engine.Consumer{Topic: topic, Batch: h})
}

// HandleCall is HandleAndPublish for a handler that calls another service, and does nothing else. The call takes
// effect once, see package calls. No transaction is open while the handler runs. What it returns is written
// to the outbox afterwards, and an empty publishTo means that it returns nothing.
func (r *Router) HandleCall(topic, publishTo string, c calls.Config, h message.HandlerFunc) error {
	return r.engine.Add(engine.Consumer{Topic: topic, Call: h, CallConfig: c, PublishTo: publishTo})
}

// Run checks the queues, registers the consumers, and handles messages until ctx ends. Then
// running handlers can finish within CloseTimeout, and all other messages return to their
// queues. In the rest of that time, the relay sends what is committed and due, or a warning counts it. If a
// server has fallen silent, Run returns about a second after CloseTimeout, and leaves the rest to other instances.
//
// It returns nil when ctx has ended, even if that was before the first message. It returns an
// error if it could not start, if all consumers have ended before ctx,
// or if handlers were still running after CloseTimeout. Their
// messages are delivered again, and skipped if the handler has committed by then. A Router
// runs once.
func (r *Router) Run(ctx context.Context) error {
	return r.engine.Run(ctx, engine.Options{Receiver: r.receiver})
}

// Ready returns nil while the service handles messages, and otherwise what is wrong. Use it for a readiness
// probe: a rollout then stops if the new version has a configuration error. Do not use it for a liveness
// probe, because a restart does not bring a database back. It reports handlers, queues and a relay that have made no
// progress for 12 s, see the Ready methods of the inbox, the outbox and the connection. Each such stall is logged when
// it begins and when it ends.
func (r *Router) Ready() error { return r.engine.Ready() }

// Publisher publishes confirmed messages to the same topics. It works until Run returns. After NewOn it is nil: use
// the broker's.
func (r *Router) Publisher() *rabbit.Publisher { return r.engine.Publisher() }

// Watermill returns Watermill's router. Use it to add middleware around ours (metrics,
// tracing), and handlers of other transports. Do not add middleware that retries or has a
// poison queue, because our middleware settles every message.
func (r *Router) Watermill() *message.Router { return r.receiver.router }

// Subscriber returns a subscriber for handlers that are added to Watermill(), as event and command
// processors do. Their messages are handled like those of Handle: each one takes effect once.
//
// If several handlers get the same event, each needs a queue of its own. Name the queue after the handler:
//
//	SubscriberConstructor: func(p cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
//		return svc.Subscriber(rabbit.PubSub(p.HandlerName))
//	}
//
// Config.Topics must publish to the same exchanges, for instance with rabbit.PubSub(service). Add the handlers before Run.
// The repository's internal/testing/inttest/brokers/cqrs/example_test.go has commands in queues beside such events.
func (r *Router) Subscriber(t rabbit.Topics) (message.Subscriber, error) {
	sub, err := r.engine.RabbitSubscriber(t)
	if err != nil {
		return nil, err
	}
	r.receiver.attaches = true

	return &subscriber{Subscriber: sub, topics: t, receiver: r.receiver}, nil
}
