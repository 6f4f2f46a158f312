package router

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/settle"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Config of a service. The zero value works if the queues and their dead letter queues exist.
type Config struct {
	// Topics maps the topics of Handle to queues. Defaults to rabbit.Queues(): the topic is the
	// queue.
	Topics rabbit.Topics
	// Topology declares queues, dead letter queues and retry queues that are missing. Defaults
	// to nil: nothing is declared.
	Topology *rabbit.Topology
	// Concurrency is the number of messages of one queue that are handled at once. With more
	// than one, messages overtake each other. It is lowered to the number of connections that
	// the inbox's pool allows. Defaults to 32.
	Concurrency int
	// Prefetch is the number of unacknowledged messages that the broker sends for one queue, at
	// least Concurrency. Raise it with OrderBy, so that one busy lane leaves work for the others.
	// It does not apply to HandleBatch and HandleCall. Defaults to a quarter more than Concurrency.
	Prefetch int
	// AllowUnroutable lets the broker drop messages of the Outbox and of Publisher for which no queue
	// is bound. It never applies to retries and dead letters. Defaults to false: the outbox sets them
	// aside, and Publisher returns an error.
	AllowUnroutable bool
	// OrderBy names the lane of a message. Messages of one lane are handled one after the
	// other. Defaults to nil: no lanes.
	OrderBy func(msg *message.Message) string
	// StartTimeout limits what Run does before the first message: connecting, declaring,
	// registering. Defaults to 30 s.
	StartTimeout time.Duration
	// CloseTimeout limits how long running handlers can take at the end. Run returns about a
	// second later at the latest, if the broker answers. Defaults to 25 s, because Kubernetes
	// kills a process after 30 s.
	CloseTimeout time.Duration
	// Outbox keeps the messages that handlers return or publish, and Run sends them to the same
	// Topics, see package outbox. Defaults to nil: handlers cannot return messages.
	Outbox middleware.Outbox
	// Calls remembers the calls of HandleCall, see package calls. Defaults to nil: there are none.
	Calls *calls.Ledger
	// CallConcurrency is the number of calls that HandleCall makes at once for one queue. They use no
	// connection to the database. Defaults to 100.
	CallConcurrency int
	// Stack has the key rule, attempts and limits. By default, its Delayer, Delays and
	// DeadLetterTopic follow the Topology.
	Stack middleware.StackConfig
	// Connection has the name, TLS and timeouts of the connection.
	Connection rabbit.ConnectionConfig
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

func (c Config) withDefaults() (Config, error) {
	var err error
	if c.Concurrency < 0 || c.CallConcurrency < 0 || c.StartTimeout < 0 || c.CloseTimeout < 0 {
		err = fmt.Errorf("Concurrency is %d, CallConcurrency %d, StartTimeout %s, CloseTimeout %s: must not be negative", c.Concurrency, c.CallConcurrency, c.StartTimeout, c.CloseTimeout)
	}
	if _, ok := c.Stack.Delayer.(middleware.Outbox); ok && c.AllowUnroutable {
		err = errors.Join(err, errors.New("AllowUnroutable could drop retries that wait in the outbox: unset Stack.Delayer"))
	}
	c.Concurrency = cmp.Or(c.Concurrency, 32)
	c.CallConcurrency = cmp.Or(c.CallConcurrency, 100)
	c.StartTimeout = cmp.Or(c.StartTimeout, 30*time.Second)
	c.CloseTimeout = cmp.Or(c.CloseTimeout, 25*time.Second)
	if c.Topics.Queue == nil {
		c.Topics = rabbit.Queues()
	}
	c.Logger = cmp.Or(c.Logger, slog.Default())
	c.Stack.Logger = cmp.Or(c.Stack.Logger, c.Logger)
	if c.Outbox == nil {
		c.Outbox = c.Stack.Outbox
	}
	c.Stack.Outbox = c.Outbox
	c.Connection.Logger = cmp.Or(c.Connection.Logger, c.Logger)
	return c, err
}

// Router is one service: its consumers, its connection to the broker, and a publisher.
type Router struct {
	config   Config
	inbox    *inbox.Inbox
	conn     *rabbit.Connection
	pub      *rabbit.Publisher
	sub      *rabbit.Subscriber
	router   *message.Router
	handlers []handler
	running  []consumer
	batches  *rabbit.Subscriber // of HandleBatch; nil without one
	calls    *rabbit.Subscriber // of HandleCall; likewise
	others   *others
	ran      atomic.Bool
	lifetime context.Context // ends when Run returns
}

// handler has one of the three funcs.
type handler struct {
	topic     string
	sub       *rabbit.Subscriber
	fn        message.NoPublishHandlerFunc
	publishTo string
	publish   message.HandlerFunc
	batch     middleware.BatchHandler
	config    HandlerConfig
	inbox     *inbox.Inbox
}

// consumer is a handler that Run has started.
type consumer struct {
	queue   string
	handler *message.Handler
}

// New checks the configuration. Its errors name the fields. It does not connect yet.
func New(url string, b *inbox.Inbox, c Config) (*Router, error) {
	c, err := c.withDefaults()
	if b == nil {
		err = errors.Join(err, errors.New("inbox is nil: open one first, for instance with pginbox.Open"))
	} else if n := b.MaxConnections(); n > 0 && n < c.Concurrency {
		c.Logger.Warn("concurrency lowered to the connections of the pool: raise db.SetMaxOpenConns and db.SetMaxIdleConns, or MaxConns of a pgxpool",
			"concurrency", c.Concurrency, "connections", n)
		c.Concurrency = n
	}
	r := &Router{config: c, inbox: b}
	r.others = &others{router: r, stacks: make(map[string]*middleware.Stack)}
	var connErr error
	r.conn, connErr = rabbit.NewConnection(url, c.Connection)
	if err := errors.Join(err, connErr); err != nil {
		return nil, fmt.Errorf("new router: %w", err)
	}
	var pubErr, subErr, millErr error
	r.pub, pubErr = rabbit.NewPublisher(r.conn, rabbit.PublisherConfig{
		Topics: c.Topics, Topology: c.Topology, AllowUnroutable: c.AllowUnroutable,
		Window: 1000, // for the outbox
	})
	r.sub, subErr = r.subscriber(c.Topics, c.Concurrency, c.Prefetch, c.OrderBy)
	// Watermill's router waits a little longer than the subscriber, which returns messages.
	r.router, millErr = message.NewRouter(message.RouterConfig{CloseTimeout: c.CloseTimeout + time.Second}, newLogger(c.Logger))
	if err := errors.Join(pubErr, subErr, millErr); err != nil {
		return nil, fmt.Errorf("new router: %w", errors.Join(err, r.conn.Close()))
	}
	r.router.AddMiddleware(r.others.outermost)
	return r, nil
}

// Handle sets the handler for the queue of a topic. The consumer has the name of the queue,
// unless Config.Stack names it. Call Handle before Run. A second handler for a queue is an
// error, because each would get only a part of the messages.
func (r *Router) Handle(topic string, h message.NoPublishHandlerFunc) error {
	return r.add(handler{topic: topic, sub: r.sub, inbox: r.inbox, fn: h}, h == nil)
}

// HandleAndPublish is Handle for a handler that returns messages. They are written to the outbox in the
// transaction of the handler, and sent to publishTo after its commit.
func (r *Router) HandleAndPublish(topic, publishTo string, h message.HandlerFunc) error {
	switch {
	case r.config.Outbox == nil:
		return fmt.Errorf("handle %q: there is no outbox for the messages that the handler returns: open one with outbox.Open, and set Config.Outbox", topic)
	case publishTo == "":
		return fmt.Errorf("handle %q: say where the messages that the handler returns go", topic)
	}
	return r.add(handler{topic: topic, sub: r.sub, inbox: r.inbox, publishTo: publishTo, publish: h}, h == nil)
}

// HandleBatch is Handle for a handler that takes many messages at once, in one transaction with all
// their claims. It is several times as fast. Config.Concurrency and OrderBy do not apply: the batches of
// a queue run one after the other.
func (r *Router) HandleBatch(topic string, h middleware.BatchHandler) (err error) {
	if r.batches == nil {
		if r.batches, err = r.another(r.config.Topics, rabbit.BatchPrefetch, 0, nil); err != nil {
			return err
		}
	}
	return r.add(handler{topic: topic, sub: r.batches, inbox: r.inbox, batch: h}, h == nil)
}

// HandleCall is HandleAndPublish for a handler that calls another service, and does nothing else. The call takes
// effect once, see package calls. No transaction is open while the handler runs. What it returns is written
// to the outbox afterwards, and an empty publishTo means that it returns nothing.
func (r *Router) HandleCall(topic, publishTo string, c calls.Config, h message.HandlerFunc) error {
	c.Logger = cmp.Or(c.Logger, r.config.Logger)
	c.Timeout = cmp.Or(c.Timeout, calls.DefaultTimeout)
	switch {
	case r.config.Calls == nil:
		return fmt.Errorf("handle %q: there is no ledger that remembers the calls: open one with calls.Open, and set Config.Calls", topic)
	case publishTo != "" && r.config.Outbox == nil:
		return fmt.Errorf("handle %q: there is no outbox for the messages that the handler returns: open one with outbox.Open, and set Config.Outbox", topic)
	case c.Timeout >= r.config.CloseTimeout:
		return fmt.Errorf("handle %q: the Timeout of a call is %s and CloseTimeout %s, so a shutdown would interrupt calls: make the Timeout shorter", topic, c.Timeout, r.config.CloseTimeout)
	}
	box, err := r.config.Calls.Inbox(r.inbox, r.config.Outbox, publishTo, c)
	if err != nil {
		return fmt.Errorf("handle %q: %w", topic, err)
	}
	if r.calls == nil {
		if r.calls, err = r.another(r.config.Topics, r.config.CallConcurrency, 0, r.config.OrderBy); err != nil {
			return err
		}
	}
	if publishTo != "" {
		return r.add(handler{topic: topic, sub: r.calls, inbox: box, publishTo: publishTo, publish: h}, h == nil)
	}
	return r.add(handler{topic: topic, sub: r.calls, inbox: box, fn: func(msg *message.Message) error {
		answer, err := h(msg)
		if err == nil && len(answer) > 0 {
			err = fmt.Errorf("the handler of %q returned messages: tell HandleCall where they go", topic)
		}
		return err
	}}, h == nil)
}

func (r *Router) add(h handler, isNil bool) error {
	topic := h.topic
	if isNil {
		return fmt.Errorf("handle %q: the handler is nil", topic)
	}
	queue := r.config.Topics.Queue(topic)
	for _, other := range r.handlers {
		if queue != "" && r.config.Topics.Queue(other.topic) == queue {
			return fmt.Errorf("handle %q: queue %q already has a handler, so each would get only a part of the messages: use one handler for each queue", topic, queue)
		}
	}
	r.handlers = append(r.handlers, h)
	return nil
}

// Publisher publishes confirmed messages to the same topics. It works until Run returns.
func (r *Router) Publisher() *rabbit.Publisher { return r.pub.Shared() }

// Watermill returns Watermill's router. Use it to add middleware around ours (metrics,
// tracing), and handlers of other transports. Do not add middleware that retries or has a
// poison queue, because our middleware settles every message.
func (r *Router) Watermill() *message.Router { return r.router }

// Run checks the queues, registers the consumers, and handles messages until ctx ends. Then
// running handlers can finish within CloseTimeout, and all other messages return to their
// queues.
//
// It returns nil when ctx has ended, even if that was before the first message. It returns an
// error if it could not start, if all consumers have ended before ctx (the queue is a stream,
// for instance), or if handlers were still running after CloseTimeout. Their
// messages are delivered again, and skipped if the handler has committed by then. A Router
// runs once.
func (r *Router) Run(ctx context.Context) error {
	if r.ran.Swap(true) {
		return errors.New("run: this router has been started before: build a new one with New")
	}
	lifetime, end := context.WithCancel(ctx)
	defer end()
	r.lifetime = lifetime
	closeRouter := sync.OnceValue(r.router.Close)
	r.others.end = closeRouter
	err := r.start(ctx)
	stopRelay := func() error { return nil }
	switch {
	case err == nil:
		stopRelay = r.relay(ctx, closeRouter)
		// Watermill's router must not wait for the subscriber before it waits for handlers.
		defer context.AfterFunc(ctx, func() { _ = closeRouter() })()
		if err = cmp.Or(r.router.Run(context.WithValue(ctx, runKey{}, r)), r.others.err()); err == nil && ctx.Err() == nil {
			err = fmt.Errorf("run: the consumers of all queues have ended (%s), the log has the cause", r.queues())
		}
	case ctx.Err() != nil && (errors.Is(err, context.Cause(ctx)) || errors.Is(err, ctx.Err())):
		r.config.Logger.Info("stopped before it was ready", "err", err)
		err = nil
	}
	closing := errors.Join(closeRouter(), r.sub.Close(), r.others.close())
	r.ended()
	if relay := stopRelay(); relay != nil { // after the last commit
		err = relay
	}
	if n := r.sub.Stats().Abandoned + r.others.abandoned(); n > 0 {
		closing = fmt.Errorf("run: %d handlers did not return within the CloseTimeout of %s, so their messages are delivered again: make them faster, or raise CloseTimeout and the time after which the process is killed", n, r.config.CloseTimeout)
	}
	return errors.Join(err, closing, r.pub.Close(), r.conn.Close())
}

// Ready returns nil while the service handles messages, and otherwise what is wrong. Use it for a readiness
// probe: a rollout then stops if the new version has a configuration error. Do not use it for a liveness
// probe, because a restart does not bring a database back. It reports handlers, queues and a relay that have made no
// progress for 12 s, see the Ready methods of the inbox, the outbox and the connection.
func (r *Router) Ready() error {
	if !r.router.IsRunning() || r.router.IsClosed() {
		return errors.New("the service is starting or stopping")
	}
	errs := []error{r.conn.Ready()}
	if o, ok := r.config.Outbox.(readyReporter); ok {
		errs = append(errs, o.Ready())
	}
	for _, b := range r.inboxes() {
		errs = append(errs, b.Ready())
	}
	for _, c := range r.running {
		select {
		case <-c.handler.Stopped():
			errs = append(errs, fmt.Errorf("the consumer of queue %q has ended, the log has the cause", c.queue))
		default:
		}
	}
	return errors.Join(errs...)
}

// inboxes returns that of the service, and one for each HandleCall.
func (r *Router) inboxes() []*inbox.Inbox {
	all := []*inbox.Inbox{r.inbox}
	for _, h := range r.handlers {
		if h.inbox != r.inbox {
			all = append(all, h.inbox)
		}
	}
	return all
}

// ended tells operators that the consumers have ended. It does not wait long for a database that is away.
func (r *Router) ended() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	consumers := append(slices.Collect(maps.Keys(r.others.stacks)), r.config.Stack.Consumer)
	for _, h := range r.handlers {
		consumers = append(consumers, r.config.Topics.Queue(h.topic))
	}
	for _, b := range r.inboxes() {
		b.Ended(ctx, consumers...)
	}
}

// queues names the queues of the handlers.
func (r *Router) queues() string {
	names := slices.Sorted(maps.Keys(r.others.stacks))
	for _, h := range r.handlers {
		names = append(names, r.config.Topics.Queue(h.topic))
	}
	return strings.Join(names, ", ")
}

func (r *Router) start(ctx context.Context) error {
	if len(r.handlers) == 0 && len(r.others.subscribers) == 0 {
		return errors.New("run: there is no handler: call Handle first")
	}
	if err := context.Cause(ctx); err != nil {
		return fmt.Errorf("run: %w", err)
	}
	if len(r.others.subscribers) > 0 {
		r.router.AddMiddleware(r.others.middleware) // the last one is the innermost
	}
	limited, cancel := context.WithTimeoutCause(ctx, r.config.StartTimeout, fmt.Errorf("not ready within the StartTimeout of %s", r.config.StartTimeout))
	defer cancel()
	for _, h := range r.handlers {
		err := initialize(ctx, h.sub, h.topic)
		if err == nil {
			err = r.prepare(limited, h)
		}
		if err != nil {
			return fmt.Errorf("run: handler of %q: %w", h.topic, err)
		}
	}
	return nil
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

// prepare finds everything that a message may need, and adds the handler.
func (r *Router) prepare(ctx context.Context, h handler) error {
	queue := r.config.Topics.Queue(h.topic)
	if h.batch != nil && r.stackConfig(queue).Order != nil {
		return settle.ErrOrderedBatch
	}
	stack, err := r.stack(ctx, h.inbox, queue)
	if err != nil {
		return err
	}
	var added *message.Handler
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

// stack makes the middleware for a queue, and registers its consumer.
func (r *Router) stack(ctx context.Context, box *inbox.Inbox, queue string) (*middleware.Stack, error) {
	c := r.stackConfig(queue)
	if t := r.config.Topology; t != nil && c.DeadLetterTopic == nil {
		c.DeadLetterTopic = t.DeadLetterQueue
	}
	if err := r.delay(ctx, queue, &c); err != nil {
		return nil, err
	}
	stack, err := middleware.NewStack(box, r.pub.ToQueues(), c)
	if err != nil {
		return nil, err
	}
	if err := stack.Register(ctx, queue); err != nil {
		return nil, err
	}
	return stack, stack.StartOrder(r.lifetime, queue)
}

// delay turns delayed retry on if the retry queues exist.
func (r *Router) delay(ctx context.Context, queue string, c *middleware.StackConfig) error {
	if c.Delayer != nil {
		return nil
	}
	if t := r.config.Topology; t != nil && c.Delays == nil {
		c.Delays = t.RetrySteps
	}
	if c.Delays == nil {
		c.Delays = rabbit.DefaultRetrySteps()
	}
	if len(c.Delays) == 0 {
		return nil
	}
	delayer, err := rabbit.NewDelayer(r.pub, c.Delays)
	if err != nil {
		return err
	}
	err = delayer.Check(ctx, queue)
	if errors.Is(err, rabbit.ErrNoQueue) {
		r.config.Logger.Warn("there are no retry queues for delayed retry: create them, or set Topology to have them declared", "queue", queue, "err", err)
		c.Delays = nil
		return nil
	}
	c.Delayer = delayer
	return err
}
