package router

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/startup"
)

type linkedPlan = startup.Link //nolint:unused // package startup calls its method

func (r *Router) start(ctx context.Context) error {
	if len(r.handlers) == 0 && !r.others.expected {
		return errors.New("run: there is no handler: call Handle first")
	}
	if err := context.Cause(ctx); err != nil {
		return fmt.Errorf("run: %w", err)
	}
	if err := port.CheckQueues(r.broker); err != nil {
		return fmt.Errorf("run: %w", err)
	}
	if r.others.expected {
		r.router.AddMiddleware(r.others.middleware) // the last one is the innermost
	}

	return r.plan.Patience.Do(ctx, startup.Step{
		Broker: r.broker, Limit: r.config.StartTimeout,
		Try: func() error { return r.prepareAll(ctx) },
		BeforeWait: func() error {
			r.history.Watch(r, r.stalls) // operators see why the service waits
			return r.checkWithoutBroker(ctx)
		},
	})
}

// prepareAll adds the handlers that an earlier try has not added.
func (r *Router) prepareAll(ctx context.Context) error {
	defer inboxlink.Of(r.inbox).Registry.Share()()

	var errs []error
	for _, h := range r.handlers {
		if slices.ContainsFunc(r.running, func(c consumer) bool { return c.queue == r.broker.Queue(h.topic) }) {
			continue
		}

		if err := r.startHandler(ctx, h); err != nil {
			errs = append(errs, fmt.Errorf("run: handler of %q: %w", h.topic, err))
			if !errors.Is(err, identity.ErrOtherQueue) { // queues move together, so one start names them all
				break
			}
		}
	}
	if len(errs) > 0 {
		return errors.Join(errs...)
	}

	return r.recheckTableOwners(ctx)
}

// startHandler has a StartTimeout of its own, so that a start does not fail for its number of handlers.
func (r *Router) startHandler(ctx context.Context, h handler) error {
	tooSlow := fmt.Errorf("not ready within the StartTimeout of %s", r.config.StartTimeout)
	limited, cancel := context.WithTimeoutCause(ctx, r.config.StartTimeout, tooSlow)
	defer cancel()

	r.reportDeleted(limited, h.topic)
	if err := r.declare(ctx, h.topic); err != nil {
		return err
	}

	return r.prepare(limited, h)
}

// declare creates the queue of a topic, or looks for it, if the broker can.
func (r *Router) declare(ctx context.Context, topic string) error {
	d, ok := broker.As[broker.Declarer](r.broker)
	if !ok {
		return nil
	}

	queue := r.broker.Queue(topic)
	if noter, ok := broker.As[port.SelectorNoter](r.broker); ok && r.selector(queue) != "" {
		noter.NoteSelector(queue)
	}

	limited, cancel := context.WithTimeout(ctx, r.config.StartTimeout)
	defer cancel()
	if err := d.Declare(limited, topic, queue); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	return nil
}

// prepare finds everything that a message may need, and adds the handler.
func (r *Router) prepare(ctx context.Context, h handler) error {
	queue := r.broker.Queue(h.topic)
	if h.batch != nil && r.stackConfig(queue).Order != nil {
		return settle.ErrOrderedBatch
	}
	stack, err := r.stack(ctx, h.inbox, queue)
	if err != nil {
		return err
	}
	if err := r.declareTopics(ctx, queue, port.TopicsOf(r.broker, h.topic)...); err != nil {
		return err
	}
	r.showPauses(h.sub, h.topic, queue, stack)
	var added *message.Handler
	h.sub = failFast{r.shortcut(h, queue, stack), r.others}
	switch {
	case h.batch != nil:
		added = r.router.AddConsumerHandler(queue, h.topic, h.sub, stack.Batch(h.batch))
	case h.publish == nil:
		added = r.router.AddConsumerHandler(queue, h.topic, h.sub, h.fn)
		added.AddMiddleware(stack.Middleware)
	default:
		added = r.router.AddHandler(queue, h.topic, h.sub, h.publishTo, r.config.Outbox, h.publish)
		added.AddMiddleware(stack.Middleware)
	}
	r.running = append(r.running, consumer{queue, added})
	return nil
}

// declareTopics records the subscriptions before the first message, which a lost broker may never deliver.
func (r *Router) declareTopics(ctx context.Context, queue string, topics ...string) error {
	consumer := cmp.Or(r.config.Stack.Consumer, queue)
	for i, topic := range topics {
		replacesAll := i == 0 && r.config.Stack.Queue == ""
		if err := r.link.Subscribe(ctx, consumer, r.broker.Name(), topic, replacesAll); err != nil {
			return err
		}
	}

	return nil
}

// failFast is the subscriber of a handler. If it cannot subscribe, Run ends at once.
type failFast struct {
	message.Subscriber

	others *others
}

func (s failFast) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	return s.others.subscribe(ctx, topic, s.patiently), nil
}

func (s failFast) patiently(ctx context.Context, topic string) (msgs <-chan *message.Message, err error) {
	r := s.others.router
	try := func() (err error) {
		msgs, err = s.Subscriber.Subscribe(ctx, topic)
		return err
	}
	err = r.plan.Patience.Do(ctx, startup.Step{Broker: r.broker, Limit: r.config.StartTimeout, Try: try})

	return msgs, err
}

func (s failFast) String() string { return nameOf(s.Subscriber) }

// nameOf returns the name that Watermill gives a subscriber in logs and metrics.
func nameOf(s message.Subscriber) string {
	if named, ok := s.(fmt.Stringer); ok {
		return named.String()
	}
	return strings.TrimLeft(fmt.Sprintf("%T", s), "*")
}

// stack makes the middleware for a queue, and registers its consumer.
func (r *Router) stack(ctx context.Context, box *inbox.Inbox, queue string) (*stack.Stack, error) {
	c := r.stackConfig(queue)
	if c.DeadLetterTopic == nil {
		c.DeadLetterTopic = func(queue string) string { return cmp.Or(r.broker.DeadLetterQueues(queue)...) }
	}
	if err := r.delay(ctx, queue, &c); err != nil {
		return nil, err
	}
	o := stackOptions(c)
	o.Recovery = r.link
	o.Crashes = r.ledger
	o.Fingerprinter = r.fingerprinter(queue)
	o.Dispatcher = r.plan.Dispatchers[queue]
	o.Guarded = r.plan.GuardedHandlers
	if slices.Contains(r.plan.Processors, queue) {
		o.Processor = &settle.Processor{Calls: box != r.inbox}
	}
	stack, err := stack.New(box, port.SelectedQueues(r.broker, queue, r.selector(queue)), o)
	if err != nil {
		return nil, err
	}
	if table := tablequeue.Of(r.broker); table != nil {
		if err := table.StartLaneLocks(ctx, box); err != nil {
			return nil, err
		}
	}
	if err := stack.Register(ctx, queue); err != nil {
		return nil, err
	}
	if err := r.prepareTable(ctx, queue, c); err != nil {
		return nil, err
	}
	box.SetConcurrency(cmp.Or(c.Consumer, queue), r.concurrency(queue))
	return stack, stack.StartOrder(r.lifetime, queue)
}

// delay chooses where retries wait, unless the user has: in the broker if it can delay, or else in the outbox.
func (r *Router) delay(ctx context.Context, queue string, c *middleware.StackConfig) (err error) {
	d, delays := broker.As[broker.Delayer](r.broker)
	if table := tablequeue.Of(r.broker); table != nil {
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
		c.Delayer, _ = r.config.Outbox.(middleware.Delayer)
		return nil
	}

	if c.Delays, err = d.Delays(ctx, queue, c.Delays); len(c.Delays) > 0 {
		c.Delayer = port.Delayer{Broker: d, Queue: queue, Delays: c.Delays}
	}
	return err
}

func stackOptions(c middleware.StackConfig) stack.Options {
	return stack.Options{
		Key:               c.Key,
		Consumer:          c.Consumer,
		ConsumerIsHandler: c.ConsumerIsHandler,
		Queue:             c.Queue,
		Mode:              c.Mode,
		Fingerprint:       c.Fingerprint,
		ProcessUnclaimed:  c.ProcessUnclaimed,
		Tombstones:        c.Tombstones,
		IgnoreTombstones:  c.IgnoreTombstones,
		Outbox:            c.Outbox,
		DeadLetterTopic:   c.DeadLetterTopic,
		Delayer:           c.Delayer,
		Delays:            c.Delays,
		MaxAttempts:       c.MaxAttempts,
		InPlace:           c.InPlace,
		PublishTimeout:    c.PublishTimeout,
		Logger:            c.Logger,
		BatchBy:           c.BatchBy,
		Order:             c.Order,
	}
}
