package router

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// subscriber is the result of Router.Subscriber. Its handlers are added to Watermill() by the user, so they have no stack yet.
// When Watermill's router subscribes, it attaches the queue to the engine, and puts the queue's stack into the context of the
// messages. claimAttached finds it there.
type subscriber struct {
	*rabbit.Subscriber

	topics   rabbit.Topics
	receiver *receiver
}

// binding is in the context that Run gives Watermill's router, which passes nothing else to Subscribe and to
// middleware. In the messages of a Subscriber, it also has the stack of their queue.
type binding struct {
	receiver *receiver
	stack    *stack.Stack
}

type bindingKey struct{}

func bindingOf(ctx context.Context) binding {
	b, _ := ctx.Value(bindingKey{}).(binding)
	return b
}

// Subscribe implements message.Subscriber.
func (s *subscriber) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	if bindingOf(ctx).receiver != s.receiver {
		return nil, fmt.Errorf("subscribe to %q: the handler would run without a claim: add it to the router that "+
			"Watermill() returns, before Run", topic)
	}

	return s.receiver.engine.Subscribe(ctx, topic, s.attach), nil
}

func (s *subscriber) attach(ctx context.Context, topic string) (<-chan *message.Message, error) {
	if err := initialize(ctx, s.Subscriber, topic); err != nil {
		return nil, err
	}
	attached, err := s.receiver.engine.Attach(ctx, topic, s.topics.Queue(topic))
	if err != nil {
		return nil, err
	}

	return s.Subscriber.Subscribe(context.WithValue(ctx, bindingKey{}, binding{s.receiver, attached}), topic)
}

// initialize looks for the queue of a topic, or declares it. Watermill's method takes no
// context. If ctx ends first, Run closes the subscriber, which ends it.
func initialize(ctx context.Context, sub *rabbit.Subscriber, topic string) error {
	done := make(chan error, 1)
	go func() { done <- sub.SubscribeInitialize(topic) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// arrival is a message of a Subscriber as it was before the user's middleware.
type arrival struct {
	ctx  context.Context
	uuid string
}

// claimAttached puts the stack of an attached queue around its handler.
func (r *receiver) claimAttached(h message.HandlerFunc) message.HandlerFunc {
	var wrap sync.Once
	var claimed message.HandlerFunc

	return func(msg *message.Message) ([]*message.Message, error) {
		if err := r.restoreContext(msg); err != nil {
			return nil, err
		}

		bound := bindingOf(msg.Context()).stack
		if bound == nil {
			return h(msg)
		}
		wrap.Do(func() { claimed = bound.Middleware(h) })
		return claimed(msg)
	}
}

// restoreContext brings back the values that middleware dropped when it replaced the context.
func (r *receiver) restoreContext(msg *message.Message) error {
	if message.HandlerNameFromCtx(msg.Context()) != "" {
		return nil
	}

	found, _ := r.arrivals.Load(msg)
	if a, ok := found.(arrival); ok {
		msg.SetContext(restored{msg.Context(), context.WithoutCancel(a.ctx)})
		return nil
	}

	for _, found := range r.arrivals.Range {
		if a, _ := found.(arrival); a.uuid == msg.UUID {
			return errors.New("middleware copied the message without its context, " +
				"so the handler would run without a claim: use msg.CopyWithContext()")
		}
	}
	return nil
}

// restored is a context that also has the values of the one that it replaced.
type restored struct {
	context.Context

	original context.Context
}

// Value implements context.Context.
func (r restored) Value(key any) any {
	if v := r.Context.Value(key); v != nil {
		return v
	}
	return r.original.Value(key)
}
