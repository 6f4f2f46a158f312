package engine

import (
	"errors"
	"fmt"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Consumer reads the queue of one topic. Exactly one of Single, Batch and Call is set, and runs inside the claim.
type Consumer struct {
	Topic  string
	Config ConsumerConfig
	// Bound are the topics that its queue is bound to, in place of Topic. It needs a port.Binder. Defaults to none.
	Bound []string

	// Single handles one message in a transaction.
	Single message.HandlerFunc
	// Batch handles many messages in one transaction.
	Batch middleware.BatchHandler
	// Call makes a request to another service, without a transaction.
	Call       message.HandlerFunc
	CallConfig calls.Config

	// PublishTo is the topic for the messages that Single or Call returns. Defaults to none: they return no messages.
	PublishTo string
	// PublishAnswer publishes the answers that a search or an operator has found for a Call. Defaults to nil: they go to
	// PublishTo.
	PublishAnswer func(answer *message.Message) error

	// FingerprintSetting is named by the letter of a conflict. Defaults to the field of package router.
	FingerprintSetting settle.FingerprintSetting
	// Dispatcher says which messages only another release of the service may handle. Defaults to nil: none.
	Dispatcher settle.Dispatcher
	// Processor says that the handler is one of Watermill's CQRS processors.
	Processor bool
	// Guarded says that the handler keeps its own middleware from repeating it, or hiding its error.
	Guarded bool
}

// consumer is a Consumer that an engine has accepted.
type consumer struct {
	Consumer

	queue      string
	inbox      *inbox.Inbox // the engine's, except for a Call
	subscriber message.Subscriber
	stopped    func() <-chan struct{} // see Receiver.Add; nil until the start has prepared the consumer
}

// Add checks a consumer, which Run then starts. It does not connect.
func (e *Engine) Add(c Consumer) error {
	added := &consumer{Consumer: c, queue: e.broker.Queue(c.Topic), inbox: e.inbox, subscriber: e.singles}
	added.Config = ConsumerConfig{} // configure compares it with the new settings

	err := e.checkConsumer(added)
	switch {
	case err != nil:
	case c.Batch != nil:
		err = e.setUpBatch(added)
	case c.Call != nil:
		err = e.setUpCall(added)
	}
	if err != nil {
		return fmt.Errorf("handle %q: %w", c.Topic, err)
	}
	e.consumers = append(e.consumers, added)

	return e.Configure(c.Topic, c.Config)
}

func (e *Engine) checkConsumer(c *consumer) error {
	switch {
	case e.ran.Load():
		return errors.New("Run was called already: add all handlers before")
	case c.PublishTo != "" && e.config.Outbox == nil:
		return errors.New("there is no outbox for the messages that the handler returns: open one with outbox.Open, and " +
			"set Config.Outbox")
	case c.Single == nil && c.Batch == nil && c.Call == nil:
		return errors.New("the handler is nil")
	case c.queue != "" && e.reads(c.queue):
		return fmt.Errorf("queue %q already has a handler, so each would get only a part of the messages: "+
			"use one handler for each queue; in package service, one topic can have a handler for each routing key, "+
			`with Type and TypeFrom: "header:amqp-routing-key"`, c.queue)
	case e.lacksDeadLetterQueue(c.queue):
		return fmt.Errorf("Topology.DeadLetterQueue returns no name for queue %q, but dead letters need a place: "+
			"return a name", c.queue)
	}

	return nil
}

// reads reports whether a consumer of Add has the queue.
func (e *Engine) reads(queue string) bool {
	return slices.ContainsFunc(e.consumers, func(c *consumer) bool { return c.queue == queue })
}

// lacksDeadLetterQueue reports whether the Topology leaves out the dead letter queue, and no other setting names one.
func (e *Engine) lacksDeadLetterQueue(queue string) bool {
	t := e.config.Topology
	if t == nil || t.DeadLetterQueue == nil || e.config.Stack.DeadLetterTopic != nil {
		return false
	}

	return t.DeadLetterQueue(queue) == ""
}

func (e *Engine) setUpBatch(c *consumer) (err error) {
	if e.batches == nil {
		e.batches, err = e.subscriber(rabbit.BatchPrefetch, 0, nil)
	}
	c.subscriber = e.batches

	return err
}

// handler returns the consumer's func inside its stack.
func (c *consumer) handler(s *stack.Stack) message.HandlerFunc {
	switch {
	case c.Batch != nil:
		batched := s.Batch(c.Batch)
		return func(msg *message.Message) ([]*message.Message, error) { return nil, batched(msg) }
	case c.Call != nil:
		return s.Middleware(c.Call)
	default:
		return s.Middleware(c.Single)
	}
}
