package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// start prepares every consumer. No consumer has subscribed when it returns.
func (e *Engine) start(ctx context.Context) error {
	if err := context.Cause(ctx); err != nil {
		return fmt.Errorf("run: %w", err)
	}

	return e.options.Patience.Do(ctx, Step{
		Broker: e.Broker, Limit: e.config.StartTimeout,
		Try: func() error { return e.prepareAll(ctx) },
		BeforeWait: func() error {
			e.history.Watch(e, e.stalls) // operators see why the service waits
			return e.checkWithoutBroker(ctx)
		},
	})
}

// prepareAll prepares the consumers that an earlier try has not prepared.
func (e *Engine) prepareAll(ctx context.Context) error {
	defer inboxlink.Of(e.Inbox).Registry.Share()()

	var errs []error
	for _, c := range e.all() {
		if c.handle != nil {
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
	limited, cancel := context.WithTimeout(ctx, e.config.StartTimeout)
	defer cancel()

	return e.options.Registered(limited)
}

// prepareInTime has a StartTimeout of its own, so that a start does not fail for its number of handlers.
func (e *Engine) prepareInTime(ctx context.Context, c *consumer) error {
	limit := port.BindingTimeout(e.config.StartTimeout, len(c.Bound))
	tooSlow := fmt.Errorf("not ready within the StartTimeout of %s", e.config.StartTimeout)
	limited, cancel := context.WithTimeoutCause(ctx, limit, tooSlow)
	defer cancel()

	e.reportDeleted(limited, c)
	if err := e.declare(ctx, c, limit); err != nil {
		return err
	}

	return e.prepare(limited, c)
}

// declare creates the queue of a consumer, or looks for it, if the broker can.
func (e *Engine) declare(ctx context.Context, c *consumer, limit time.Duration) error {
	if binder, ok := broker.As[port.Binder](e.Broker); ok && c.Bound != nil {
		binder.Bind(c.Topic, c.Bound)
	}

	d, ok := broker.As[broker.Declarer](e.Broker)
	if !ok {
		return nil
	}

	if noter, ok := broker.As[port.SelectorNoter](e.Broker); ok && c.Config.Selector != "" {
		noter.NoteSelector(c.queue)
	}

	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if err := d.Declare(limited, c.Topic, c.queue); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	return nil
}

// prepare registers a consumer, and puts its stack around its func.
func (e *Engine) prepare(ctx context.Context, c *consumer) error {
	if c.Batch != nil && e.isOrdered(c) {
		return settle.ErrOrderedBatch
	}
	s, err := e.register(ctx, c)
	if err != nil {
		return err
	}
	c.handle = c.handler(s)
	e.history.WatchUnacked(c.Name, func() (history.Unacked, bool) { return e.unacked(c) })

	return nil
}

// register finds everything that a message of a consumer may need, records the consumer, and returns its stack.
func (e *Engine) register(ctx context.Context, c *consumer) (*stack.Stack, error) {
	o := e.stackOptions(c)
	e.addDelayer(&o, c.queue)
	o.HasBacklog = func(ctx context.Context) bool { return e.hasBacklog(ctx, c) }
	s, err := stack.New(c.inbox, port.SelectedQueues(e.Broker, c.queue, c.Config.Selector), o)
	if err != nil {
		return nil, err
	}

	if table := tablequeue.Of(e.Broker); table != nil {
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

	private.Of(c.inbox).SetConcurrency(c.Name, e.concurrency(c))
	if err := s.StartOrder(e.lifetime, c.queue); err != nil {
		return nil, err
	}
	if err := e.declareTopics(ctx, c); err != nil {
		return nil, err
	}
	if setter, ok := broker.As[port.ConsumerSetter](e.Broker); ok { // so that a paused consumer takes no delivery
		setter.SetConsumer(c.queue, s.Consumer(c.Name))
	}

	return s, nil
}

// declareTopics records the subscriptions before the first message, which a lost broker may never deliver.
func (e *Engine) declareTopics(ctx context.Context, c *consumer) error {
	topics := c.Bound
	if topics == nil {
		topics = port.TopicsOf(e.Broker, c.Topic)
	}

	replacesAll := e.config.Stack.Queue == ""
	if err := e.link.Subscribe(ctx, c.Name, e.Broker.Name(), replacesAll, topics...); err != nil {
		return err
	}
	e.link.NoteQueueName(c.Name, port.TopicsOf(e.Broker, c.Topic)[0])

	return nil
}

// addDelayer says where the retries of a queue wait.
func (e *Engine) addDelayer(o *stack.Options, queue string) {
	delayer, isDelayer := broker.As[broker.Delayer](e.Broker)
	if table := tablequeue.Of(e.Broker); table != nil {
		o.KeepsLanes = func() bool { return table.KeepsLanes(queue) }
		if !isDelayer { // a wrapper without Unwrap hides it
			delayer = table
		}
	}

	o.Delayer = func(ctx context.Context, msg *message.Message, d time.Duration) error {
		return delayer.Delay(ctx, queue, msg, d)
	}
}
