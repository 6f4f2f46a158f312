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
	if r.ran.Load() {
		return nil, errors.New("subscriber: Run was called already: add all handlers before")
	}
	if r.rabbit == nil {
		return nil, errors.New("subscriber: Topics work only on RabbitMQ: make the router with New, or use Handle")
	}

	c := r.config
	sub, err := rabbit.NewSubscriber(r.rabbit, rabbit.SubscriberConfig{
		Topics: t, Topology: c.Topology, Concurrency: c.Concurrency, Prefetch: c.Prefetch, OrderBy: c.OrderBy,
		StartTimeout: c.StartTimeout, CloseTimeout: c.CloseTimeout,
	})
	if err != nil {
		return nil, err
	}
	r.subscribers, r.others.expected = append(r.subscribers, sub), true

	return &subscriber{Subscriber: sub, topics: t, others: r.others}, nil
}

// others are the handlers that were not added with Handle.
type others struct {
	router   *Router
	expected bool     // Subscriber was called
	arrivals sync.Map // an arrival for each *message.Message at work

	mu     sync.Mutex
	stacks map[string]*stack.Stack // by queue
	failed error                   // why Run must end
	end    func() error            // ends it
}

func (o *others) fail(err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.failed = err
	go func() { _ = o.end() }() // Run waits for it, too
}

// subscriber prepares the queue of a handler when Watermill's router subscribes to it.
type subscriber struct {
	*rabbit.Subscriber

	topics rabbit.Topics
	others *others
}

// binding is in the context that Run gives Watermill's router, which passes nothing else to Subscribe and to
// middleware. In the messages of a Subscriber, it also has the stack of their queue.
type binding struct {
	router *Router
	stack  *stack.Stack
}

type bindingKey struct{}

func bindingOf(ctx context.Context) binding {
	b, _ := ctx.Value(bindingKey{}).(binding)
	return b
}

// Subscribe implements message.Subscriber.
func (s *subscriber) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	if bindingOf(ctx).router != s.others.router {
		return nil, fmt.Errorf("subscribe to %q: the handler would run without a claim: add it to the router that Watermill() returns, before Run", topic)
	}
	return s.others.subscribe(ctx, topic, s.start), nil
}

// subscribe ends Run if start fails. It returns no error: Watermill's router would then wait for handlers that it has
// not started.
func (o *others) subscribe(
	ctx context.Context, topic string, start func(context.Context, string) (<-chan *message.Message, error),
) <-chan *message.Message {
	if o.err() == nil { // all handlers before this one could start
		msgs, err := start(ctx, topic)
		if err == nil {
			return msgs
		}
		if ctx.Err() == nil {
			o.fail(fmt.Errorf("run: handler of %q: %w", topic, err))
		}
	}

	none := make(chan *message.Message)
	close(none)
	return none
}

func (s *subscriber) start(ctx context.Context, topic string) (<-chan *message.Message, error) {
	if err := initialize(ctx, s.Subscriber, topic); err != nil {
		return nil, err
	}
	if err := s.others.prepare(ctx, s.topics.Queue(topic)); err != nil {
		return nil, err
	}

	if err := s.others.router.declareTopics(ctx, s.topics.Queue(topic), topic); err != nil {
		return nil, err
	}

	queue := s.topics.Queue(topic)
	s.others.mu.Lock()
	stack := s.others.stacks[queue]
	s.others.mu.Unlock()

	s.others.router.showPauses(s.Subscriber, topic, queue, stack)
	ctx = context.WithValue(ctx, bindingKey{}, binding{s.others.router, stack})
	return s.Subscriber.Subscribe(ctx, topic)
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

func (o *others) prepare(ctx context.Context, queue string) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, h := range o.router.handlers {
		if o.router.broker.Queue(h.topic) == queue {
			return errShared(queue)
		}
	}
	if o.stacks[queue] != nil {
		return errShared(queue)
	}
	ctx, cancel := context.WithTimeout(ctx, o.router.config.StartTimeout)
	defer cancel()
	stack, err := o.router.stack(ctx, o.router.inbox, queue)
	if err == nil {
		o.stacks[queue] = stack
	}
	return err
}

func errShared(queue string) error {
	return fmt.Errorf("queue %q already has a handler, so each would get only a part of the messages: give each handler a queue of its own, for instance with Subscriber(rabbit.PubSub(handlerName))", queue)
}

// err returns why Run must end.
func (o *others) err() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.failed
}
