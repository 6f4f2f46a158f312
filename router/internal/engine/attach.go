package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// A CQRS processor adds its handlers to Watermill's router itself. The engine learns their topics only when that router
// subscribes, so these consumers are attached after the start of the others.

// RabbitSubscriber returns a subscriber for consumers that will be attached. Run closes it.
func (e *Engine) RabbitSubscriber(t rabbit.Topics) (*rabbit.Subscriber, error) {
	if e.ran.Load() {
		return nil, errors.New("subscriber: Run was called already: add all handlers before")
	}
	if e.rabbit == nil {
		return nil, errors.New("subscriber: Topics work only on RabbitMQ: make the router with New, or use Handle")
	}

	c := e.config
	sub, err := rabbit.NewSubscriber(e.rabbit, rabbit.SubscriberConfig{
		Topics: t, Topology: c.Topology, Concurrency: c.Concurrency, Prefetch: c.Prefetch, OrderBy: c.OrderBy,
		StartTimeout: c.StartTimeout, CloseTimeout: c.CloseTimeout,
	})
	if err != nil {
		return nil, err
	}
	e.subscribers = append(e.subscribers, sub)
	e.attaches = true

	return sub, nil
}

// Attach registers the consumer of a queue that exists, and returns its stack. Call it inside of Subscribe.
func (e *Engine) Attach(ctx context.Context, topic, queue string) (*stack.Stack, error) {
	if slices.Contains(e.queues(), queue) {
		return nil, fmt.Errorf("queue %q already has a handler, so each would get only a part of the messages: "+
			"give each handler a queue of its own, for instance with Subscriber(rabbit.PubSub(handlerName))", queue)
	}

	ctx, cancel := context.WithTimeout(ctx, e.config.StartTimeout)
	defer cancel()
	s, err := e.register(ctx, &consumer{Topic: topic, queue: queue, inbox: e.inbox})
	if err != nil {
		return nil, err
	}

	e.mu.Lock()
	defer e.mu.Unlock()
	e.attached = append(e.attached, queue)

	return s, nil
}

func (e *Engine) attachedQueues() []string {
	e.mu.Lock()
	defer e.mu.Unlock()

	return slices.Sorted(slices.Values(e.attached))
}
