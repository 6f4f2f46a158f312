package mill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
	"github.com/sekali-mq/sekali/internal/transport/intake"
)

// closeWait limits the wait for the router at the end.
const closeWait = 3 * time.Second

// NotStarted is logged with a refusal, because the application may wait for the router before it reads the error.
const NotStarted = "the service has not started, so the router's channel Running stays open: " +
	"wait for the start with app.Start, which returns this error"

// Host runs the router of an application. Its methods are called in this order: NewRouter, Start, Running, Stop.
// Without a router, the last three do nothing.
type Host struct {
	// Publishers has the publishers of the application and of its handlers.
	Publishers *Publishers

	logger     *slog.Logger
	router     *message.Router
	probes     *prober
	consumers  map[string]*Consumer
	processors map[string]bool // by the names of handlers: whether it is a CQRS processor
	values     context.Context // of Start, for the subscriptions

	starting atomic.Bool
	verdict  chan error // lets the router's Run go on, or fails it
	decide   sync.Once  // sends the verdict
	ended    chan struct{}
	// cancelRun cancels the context that Start passes to router.Run. The handlers have another context, and go on. Without
	// this call, Watermill logs an error if all handlers end before router.Close has begun.
	cancelRun context.CancelFunc
}

// NewHost returns a Host without a router. Its publishers write to outbox.
func NewHost(outbox message.Publisher, logger *slog.Logger) *Host {
	return &Host{
		Publishers: newPublishers(outbox, logger), logger: logger, consumers: make(map[string]*Consumer),
		processors: make(map[string]bool), verdict: make(chan error, 1), ended: make(chan struct{}),
	}
}

// NewRouter returns the router, to which the application adds its handlers.
func (h *Host) NewRouter(c message.RouterConfig, logger watermill.LoggerAdapter) (*message.Router, error) {
	if h.router != nil {
		return nil, errors.New("the service has a router already: add all handlers to it")
	}

	r, err := message.NewRouter(c, logger)
	if err != nil {
		return nil, err
	}
	r.AddPlugin(func(*message.Router) error {
		if !h.starting.Load() {
			err := errors.New("the router belongs to a service: call app.Run in place of router.Run")
			h.logger.Error(NotStarted, "err", err)
			return err
		}
		return nil
	})

	h.router = r
	h.probes = newProber(r, h.Publishers)

	return r, nil
}

// HasRouter reports whether NewRouter was called.
func (h *Host) HasRouter() bool { return h.router != nil }

// StartConfig is what the service tells a Host at the start.
type StartConfig struct {
	// Found is called with the router's handlers, before ConsumerOf.
	Found func(handlers []*Handler)
	// ConsumerOf returns the consumer's name for a handler's name.
	ConsumerOf func(handler string) string
	// Closed is called when the application closes the router, or has stopped all its handlers.
	Closed func()
}

// Start runs the router's plugins and decorators, and returns its consumers, sorted by name. Nothing is subscribed yet,
// and the router's Run waits in its last plugin. Call Stop afterwards, also after an error.
func (h *Host) Start(ctx context.Context, c StartConfig) ([]*Consumer, error) {
	if h.router == nil {
		return nil, nil
	}
	ctx = context.WithoutCancel(ctx) // Stop ends the router, after the last ack
	h.values = ctx

	started := make(chan error, 2)
	h.router.AddPlugin(func(*message.Router) error {
		h.router.AddMiddleware(h.watchProcessor)
		started <- h.probes.run(ctx, c.Closed)
		return <-h.verdict
	})
	var running context.Context
	running, h.cancelRun = context.WithCancel(ctx)
	h.starting.Store(true)
	go func() {
		defer close(h.ended)
		started <- cmp.Or(h.router.Run(running), unexpected("it has not run its plugins"))
		c.Closed()
	}()
	if err := <-started; err != nil {
		return nil, err
	}

	c.Found(h.probes.handlers)

	return h.group(h.probes.handlers, c.ConsumerOf)
}

// group makes consumers of the handlers, and names their publishers.
func (h *Host) group(handlers []*Handler, consumerOf func(handler string) string) ([]*Consumer, error) {
	var all []*Consumer
	var errs []error
	for _, handler := range handlers {
		name := consumerOf(handler.Name)
		if name == "" {
			return nil, fmt.Errorf("the handler of topic %q has no name, which its claims need: name it", handler.Topic)
		}

		c := h.consumers[name]
		if c == nil {
			c = &Consumer{Name: name, logger: h.logger}
			h.consumers[name] = c
			all = append(all, c)
		}
		errs = append(errs, h.Publishers.adopt(c, handler))
		c.Handlers = append(c.Handlers, handler)
		h.processors[handler.Name] = watermillcheck.IsProcessor(handler.fn)
	}
	slices.SortFunc(all, func(a, b *Consumer) int { return cmp.Compare(a.Name, b.Name) })

	return all, errors.Join(errs...)
}

// Consumer returns a consumer of Start by its name, or nil.
func (h *Host) Consumer(name string) *Consumer { return h.consumers[name] }

// Running closes the router's channel Running. Call it when all handlers are subscribed.
func (h *Host) Running() {
	if h.router == nil {
		return
	}

	h.decide.Do(func() { h.verdict <- nil })
	select {
	case <-h.router.Running():
	case <-h.ended:
	}
}

// Stop closes the subscribers and the router. Call it when the handlers and the relay have ended.
func (h *Host) Stop() {
	if !h.starting.Load() {
		return
	}

	h.decide.Do(func() { h.verdict <- errors.New("the service has not started") })
	closeSubscribers(h.probes.handlers, h.logger)
	h.cancelRun()
	for _, handler := range h.probes.handlers {
		handler.end()
	}

	if h.router.IsRunning() { // otherwise Run ends with the verdict
		go func() { _ = h.router.Close() }() // it waits in vain for a handler that was added too late
	}
	intake.Await(h.ended, closeWait)
}
