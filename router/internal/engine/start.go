package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// start prepares every consumer, and gives it to the Receiver. No consumer has subscribed when it returns.
func (e *Engine) start(ctx context.Context) error {
	if len(e.consumers) == 0 && !e.attaches {
		return errors.New("run: there is no handler: call Handle first")
	}
	if err := context.Cause(ctx); err != nil {
		return fmt.Errorf("run: %w", err)
	}
	if err := port.CheckQueues(e.broker); err != nil {
		return fmt.Errorf("run: %w", err)
	}

	return e.options.Patience.Do(ctx, Step{
		Broker: e.broker, Limit: e.config.StartTimeout,
		Try: func() error { return e.prepareAll(ctx) },
		BeforeWait: func() error {
			e.history.Watch(e, e.stalls) // operators see why the service waits
			return e.checkWithoutBroker(ctx)
		},
	})
}

// prepareAll prepares the consumers that an earlier try has not prepared.
func (e *Engine) prepareAll(ctx context.Context) error {
	defer inboxlink.Of(e.inbox).Registry.Share()()

	var errs []error
	for _, c := range e.consumers {
		if c.stopped != nil {
			continue
		}

		if err := e.prepareInTime(ctx, c); err != nil {
			errs = append(errs, fmt.Errorf("run: handler of %q: %w", c.Topic, err))
			if !errors.Is(err, identity.ErrOtherQueue) { // queues move together, so one start names them all
				break
			}
		}
	}
	if len(errs) > 0 {
		return errors.Join(errs...)
	}
	if err := e.recheckTableOwners(ctx); err != nil {
		return err
	}

	return e.reportRegistered(ctx)
}

// reportRegistered calls Options.Registered, with a StartTimeout of its own.
func (e *Engine) reportRegistered(ctx context.Context) error {
	if e.options.Registered == nil {
		return nil
	}

	limited, cancel := context.WithTimeout(ctx, e.config.StartTimeout)
	defer cancel()

	return e.options.Registered(limited)
}

// prepareInTime has a StartTimeout of its own, so that a start does not fail for its number of handlers.
func (e *Engine) prepareInTime(ctx context.Context, c *consumer) error {
	tooSlow := fmt.Errorf("not ready within the StartTimeout of %s", e.config.StartTimeout)
	limited, cancel := context.WithTimeoutCause(ctx, e.config.StartTimeout, tooSlow)
	defer cancel()

	e.reportDeleted(limited, c.Topic)
	if err := e.declare(ctx, c); err != nil {
		return err
	}

	return e.prepare(limited, c)
}

// declare creates the queue of a consumer, or looks for it, if the broker can.
func (e *Engine) declare(ctx context.Context, c *consumer) error {
	if binder, ok := broker.As[port.Binder](e.broker); ok && c.Bound != nil {
		binder.Bind(c.Topic, c.Bound)
	}

	d, ok := broker.As[broker.Declarer](e.broker)
	if !ok {
		return nil
	}

	if noter, ok := broker.As[port.SelectorNoter](e.broker); ok && c.Config.Selector != "" {
		noter.NoteSelector(c.queue)
	}

	limited, cancel := context.WithTimeout(ctx, e.config.StartTimeout)
	defer cancel()
	if err := d.Declare(limited, c.Topic, c.queue); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	return nil
}

// prepare gives a consumer with its stack to the Receiver.
func (e *Engine) prepare(ctx context.Context, c *consumer) error {
	if c.Batch != nil && e.isOrdered(c) {
		return settle.ErrOrderedBatch
	}
	s, err := e.register(ctx, c)
	if err != nil {
		return err
	}

	c.stopped = e.options.Receiver.Add(Subscription{
		Queue: c.queue, Topic: c.Topic, Subscriber: c.subscriber, Handle: c.handler(s),
		PublishTo: c.PublishTo, Outbox: e.config.Outbox,
	})

	return nil
}

// register finds everything that a message of a consumer may need, records the consumer, and returns its stack.
func (e *Engine) register(ctx context.Context, c *consumer) (*stack.Stack, error) {
	o := e.stackOptions(c)
	if o.DeadLetterTopic == nil {
		o.DeadLetterTopic = func(queue string) string { return cmp.Or(e.broker.DeadLetterQueues(queue)...) }
	}
	if err := e.delay(ctx, c.queue, &o); err != nil {
		return nil, err
	}
	s, err := stack.New(c.inbox, port.SelectedQueues(e.broker, c.queue, c.Config.Selector), o)
	if err != nil {
		return nil, err
	}

	if table := tablequeue.Of(e.broker); table != nil {
		if err := table.StartLaneLocks(ctx, c.inbox); err != nil {
			return nil, err
		}
	}
	if err := s.Register(ctx, c.queue); err != nil {
		return nil, err
	}
	if err := e.prepareTable(ctx, c, o); err != nil {
		return nil, err
	}

	name := e.nameOf(c.queue)
	c.inbox.SetConcurrency(name, e.concurrency(c))
	if err := s.StartOrder(e.lifetime, c.queue); err != nil {
		return nil, err
	}
	if err := e.declareTopics(ctx, c); err != nil {
		return nil, err
	}
	if setter, ok := broker.As[port.ConsumerSetter](e.broker); ok { // so that a paused consumer takes no delivery
		setter.SetConsumer(c.queue, s.Consumer(name))
	}

	return s, nil
}

// declareTopics records the subscriptions before the first message, which a lost broker may never deliver.
func (e *Engine) declareTopics(ctx context.Context, c *consumer) error {
	topics := c.Bound
	if topics == nil {
		topics = port.TopicsOf(e.broker, c.Topic)
	}

	for i, topic := range topics {
		replacesAll := i == 0 && e.config.Stack.Queue == ""
		if err := e.link.Subscribe(ctx, e.nameOf(c.queue), e.broker.Name(), topic, replacesAll); err != nil {
			return err
		}
	}
	e.link.NoteQueueName(e.nameOf(c.queue), port.TopicsOf(e.broker, c.Topic)[0])

	return nil
}

// delay chooses where retries wait, unless the user has: in the broker if it can delay, or else in the outbox.
func (e *Engine) delay(ctx context.Context, queue string, c *stack.Options) (err error) {
	d, delays := broker.As[broker.Delayer](e.broker)
	if table := tablequeue.Of(e.broker); table != nil {
		if !delays {
			d = table
		}
		if _, outbox := c.Delayer.(middleware.Outbox); outbox || c.Delayer == nil { // the outbox knows no lanes
			c.Delayer = tablequeue.Delayer{Broker: table, Via: d, Queue: queue}
		}
	}
	if c.Delayer != nil {
		return nil
	}

	if !delays {
		c.Delayer, _ = e.config.Outbox.(middleware.Delayer)
		return nil
	}

	if c.Delays, err = d.Delays(ctx, queue, c.Delays); len(c.Delays) > 0 {
		c.Delayer = port.Delayer{Broker: d, Queue: queue, Delays: c.Delays}
	}
	return err
}
