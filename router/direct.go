package router

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/direct"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// shortcut returns a subscriber that calls the stack itself, if that is allowed, and otherwise that of h. Watermill's
// router then only starts and stops the subscription.
func (r *Router) shortcut(h handler, queue string, stack *stack.Stack) message.Subscriber {
	s := directSubscriber{Subscriber: h.sub, handler: queue, topic: port.TopicsOf(r.broker, h.topic)[0], log: r.config.Logger}
	switch sub := h.sub.(type) { // a wrapper expects the messages in the channel
	case *rabbit.Subscriber:
		s.setHandler = func(topic string, h pump.Handler) { direct.Set(sub, topic, h) }
	case pump.Direct:
		s.setHandler = sub.SetHandler
	}
	if s.setHandler == nil || !r.plan.Direct || h.publish != nil {
		return h.sub
	}
	if h.batch != nil {
		s.fn = stack.Batch(h.batch)
		return s
	}

	claimed := stack.Middleware(func(msg *message.Message) ([]*message.Message, error) { return nil, h.fn(msg) })
	s.fn = func(msg *message.Message) error {
		_, err := claimed(msg)
		return err
	}
	return s
}

// showPauses lets a subscriber on RabbitMQ take no delivery while the stack's consumer is paused. Behind a wrapper, it
// learns that from the first delivery that waits.
func (r *Router) showPauses(sub message.Subscriber, topic, queue string, stack *stack.Stack) {
	consumer := stack.Consumer(cmp.Or(r.stackConfig(queue).Consumer, queue))
	if own, ok := sub.(*rabbit.Subscriber); ok {
		direct.SetConsumer(own, topic, consumer)
	}
	if setter, ok := broker.As[port.ConsumerSetter](r.broker); ok {
		setter.SetConsumer(topic, consumer)
	}
}

// directSubscriber does for one handler what Watermill's router would do for each message.
type directSubscriber struct {
	message.Subscriber

	setHandler func(topic string, h pump.Handler)
	handler    string
	topic      string // for message.SubscribeTopicFromCtx
	fn         message.NoPublishHandlerFunc
	log        *slog.Logger
}

func (s directSubscriber) String() string { return nameOf(s.Subscriber) }

// Subscribe gives the messages the values of message.HandlerNameFromCtx and its siblings. Only a router can set them,
// so one empty message passes through a router of its own.
func (s directSubscriber) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	mill, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return nil, err
	}

	named := message.NewMessageWithContext(ctx, "", nil)
	mill.AddConsumerHandler(s.handler, s.topic, oneMessage{s, named}, func(*message.Message) error { return nil })
	if err := mill.Run(ctx); err != nil { // it ends with its subscription
		return nil, err
	}

	s.setHandler(topic, s.handle)
	return s.Subscriber.Subscribe(named.Context(), topic)
}

func (s directSubscriber) handle(msg *message.Message) {
	defer func() {
		if v := recover(); v != nil {
			s.log.Error("panic while a message was handled, it goes back to the queue",
				"queue", s.handler, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
		}
		msg.Nack() // does nothing after an Ack
	}()

	if s.fn(msg) == nil {
		msg.Ack()
	}
}

// oneMessage is a subscriber with a name.
type oneMessage struct {
	fmt.Stringer

	msg *message.Message
}

func (s oneMessage) Subscribe(context.Context, string) (<-chan *message.Message, error) {
	out := make(chan *message.Message, 1)
	out <- s.msg
	close(out)
	return out, nil
}

func (oneMessage) Close() error { return nil }
