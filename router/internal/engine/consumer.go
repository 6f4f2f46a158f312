package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Consumer reads the queue of one topic. Exactly one of Single, Batch and Call is set, and runs inside the claim.
type Consumer struct {
	Topic string
	// Name is the name of its claims. Defaults to Config.Stack.Consumer, or else to its queue.
	Name   string
	Config ConsumerConfig
	// Bound are the topics that its queue is bound to, in place of Topic. It needs a port.Binder. Defaults to none.
	Bound []string

	// Single handles one message in a transaction.
	Single message.HandlerFunc
	// Batch handles many messages in one transaction.
	Batch stack.BatchHandler
	// Call makes a request to another service, without a transaction.
	Call       message.HandlerFunc
	CallConfig calls.Config

	// PublishTo is the topic for the answers of a Call. Defaults to none.
	PublishTo string
	// PublishAnswer publishes the answers that a search or an operator has found for a Call. Defaults to nil: they go to
	// PublishTo.
	PublishAnswer func(answer *message.Message) error

	// FingerprintSetting is named by the letter of a conflict.
	FingerprintSetting settle.FingerprintSetting
	// Dispatcher says which messages only another release of the service may handle. Defaults to nil: none.
	Dispatcher settle.Dispatcher
	// Processor says that the handler is one of Watermill's CQRS processors.
	Processor bool
	// Guarded says that the handler keeps its own middleware from repeating it, or hiding its error.
	Guarded bool
	// These four are the fields of stack.Options.
	FailureHandlers stack.FailureHandlers
	Outside         stack.Outside
	AfterDuplicate  func(ctx context.Context, c inbox.Claim) error
	StoredTopic     string
	// IsStopping reports whether the application has stopped the handler, so that the end of its subscription is no fault.
	// Defaults to nil: it cannot.
	IsStopping func() bool
}

// consumer is a Consumer that an engine has accepted.
type consumer struct {
	Consumer

	queue      string
	inbox      *inbox.Inbox // the engine's, except for a Call
	subscriber message.Subscriber

	handle  message.HandlerFunc // the func inside its stack; nil until the start has prepared the consumer
	stopped chan struct{}       // closed when its subscription has ended
	running atomic.Int64        // the calls of handle
}

// Add checks a consumer, which Run then starts. It does not connect.
func (e *Engine) Add(c Consumer) error {
	added, err := e.accept(c)
	if err == nil {
		e.setConsumers(append(slices.Clone(e.all()), added))
	}

	return err
}

func (e *Engine) accept(c Consumer) (*consumer, error) {
	added := &consumer{
		Consumer: c, queue: e.Broker.Queue(c.Topic), inbox: e.Inbox, subscriber: e.singles, stopped: make(chan struct{}),
	}
	added.Name = cmp.Or(c.Name, e.config.Stack.Consumer, added.queue)

	if err := e.setUp(added); err != nil {
		return nil, fmt.Errorf("handle %q: %w", c.Topic, err)
	}

	return added, nil
}

func (e *Engine) setUp(c *consumer) error {
	if c.queue != "" && slices.Contains(e.queues(), c.queue) {
		return fmt.Errorf("queue %q already has a handler, so each would get only a part of the messages: "+
			"use one handler for each queue; one topic can have a handler for each routing key, "+
			`with Type and TypeFrom: "header:amqp-routing-key"`, c.queue)
	}

	var err error
	switch {
	case c.Batch != nil:
		err = e.setUpBatch(c)
	case c.Call != nil:
		err = e.setUpCall(c)
	}
	if err != nil {
		return err
	}

	return e.configure(c)
}

// batchPrefetch lets one batch be at work while the next one waits.
const batchPrefetch = 2 * settle.BatchMessages

func (e *Engine) setUpBatch(c *consumer) (err error) {
	if e.batches == nil {
		e.batches, err = e.subscriber(batchPrefetch, 0, nil)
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
