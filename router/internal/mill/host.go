package mill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
)

// Host runs the router of an application. Its methods are called in this order: NewRouter or Attach, Start, Add, Open, Running,
// Stop. Without a router, the last five do nothing. Add is called again for each handler that RunHandlers starts later.
type Host struct {
	// Publishers has the publishers of the application and of its handlers.
	Publishers *Publishers

	logger *slog.Logger
	warned once.Set[string] // see Check
	router *message.Router
	probes *prober
	life   *lifeline

	mu            sync.RWMutex
	consumers     map[string]*Consumer
	everyInstance []*Handler
}

// NewHost returns a Host without a router. Its publishers write to outbox.
func NewHost(outbox message.Publisher, logger *slog.Logger) *Host {
	return &Host{Publishers: newPublishers(outbox, logger), logger: logger, consumers: make(map[string]*Consumer)}
}

// NewRouter returns a router that Start runs.
func (h *Host) NewRouter(c message.RouterConfig, logger watermill.LoggerAdapter) (*message.Router, error) {
	r, err := message.NewRouter(c, logger)
	if err != nil {
		return nil, err
	}
	if err := h.adopt(r); err != nil {
		return nil, err
	}

	r.AddPlugin(func(*message.Router) error {
		if !h.life.begun.Load() {
			err := errors.New("the router belongs to a service: call app.Run in place of router.Run, or use middleware.Attach")
			h.logger.Error(h.NotStarted(), "err", err)
			return err
		}
		return nil
	})

	return r, nil
}

// Attach lets the router's Run call run, which must call Start.
func (h *Host) Attach(r *message.Router, run func() error) error {
	added := watermillcheck.WrappersOf(r)
	if added.RouterMiddleware+added.HandlerMiddleware+added.PublisherDecorators > 0 || r.IsRunning() {
		return errors.New("the router has middleware or publisher decorators already, which Sekali could not run: " +
			"call Attach right after message.NewRouter")
	}
	if err := h.adopt(r); err != nil {
		return err
	}

	h.life.runService = run
	r.AddPlugin(h.life.plugin)

	return nil
}

func (h *Host) adopt(r *message.Router) error {
	if h.router != nil {
		return errors.New("the service has a router already: add all handlers to it")
	}

	h.router = r
	h.life = newLifeline(r, h.logger)
	h.probes = newProber(r, h.Publishers, h.life)
	h.life.probes = h.probes

	return nil
}

// HasRouter reports whether NewRouter or Attach was called.
func (h *Host) HasRouter() bool { return h.router != nil }

// IsAttached reports whether the application runs the router itself.
func (h *Host) IsAttached() bool { return h.router != nil && h.life.runService != nil }

// NotStarted is logged with a refusal, because the application may wait for the router before it reads the error.
func (h *Host) NotStarted() string {
	const text = "the service has not started, so the router's channel Running stays open: "
	if h.IsAttached() {
		return text + "the router's Run returns this error"
	}

	return text + "wait for the start with app.Start, which returns this error"
}

// Events are what a router tells its service.
type Events struct {
	// Added is called for a handler that RunHandlers starts after Running, one at a time. RunHandlers returns its error.
	Added func(h *Handler) error
	// Closed is called when the application ends the router, or all its handlers have stopped. cause is nil unless a
	// subscriber has ended the last handler.
	Closed func(cause error)
}

// Start runs the router's plugins and decorators, and returns its handlers, sorted by name. Nothing is subscribed yet, and the
// router's Run waits in a plugin. Call Stop afterwards, also after an error.
func (h *Host) Start(ctx context.Context, events Events) ([]*Handler, error) {
	if h.router == nil {
		return nil, nil
	}
	if err := h.life.start(ctx, events); err != nil {
		return nil, err
	}

	return h.probes.first, nil
}

// HandlerNames returns the names of all handlers that the router has. Call it in Events.Added, while the router is locked.
func (h *Host) HandlerNames() []string { return slices.Sorted(maps.Keys(h.router.Handlers())) }

// Role is what the application has declared of a handler.
type Role struct {
	// Consumer is the name of its claims.
	Consumer string
	// EveryInstance says that it runs on each instance, without a claim.
	EveryInstance bool
}

// Add makes consumers of handlers, and returns them, sorted by name. It also names the handlers' publishers.
func (h *Host) Add(handlers []*Handler, roleOf func(handler string) Role) ([]*Consumer, error) {
	h.mu.Lock()
	defer h.mu.Unlock()

	var added []*Consumer
	var errs []error
	for _, handler := range handlers {
		role := roleOf(handler.Name)
		if role.EveryInstance || watermillcheck.HasExclusiveQueue(handler.subscriber) {
			h.everyInstance = append(h.everyInstance, handler)
			continue
		}
		if role.Consumer == "" {
			return added, fmt.Errorf("the handler of topic %q has no name, which its claims need: name it", handler.Topic)
		}

		c := h.consumers[role.Consumer]
		if c != nil && !slices.Contains(added, c) && !c.hasStopped() {
			return added, fmt.Errorf("consumer %q runs already, so handler %q cannot join it: start both together", c.Name, handler.Name)
		}
		if !slices.Contains(added, c) {
			c = &Consumer{Name: role.Consumer, logger: h.logger}
			h.consumers[c.Name] = c
			added = append(added, c)
		}
		errs = append(errs, h.Publishers.adopt(c, handler))
		c.Handlers = append(c.Handlers, handler)
	}
	slices.SortFunc(added, func(a, b *Consumer) int { return cmp.Compare(a.Name, b.Name) })

	return added, errors.Join(errs...)
}

// Remove forgets a handler of Add that the service has refused.
func (h *Host) Remove(handler *Handler) {
	h.mu.Lock()
	defer h.mu.Unlock()

	maps.DeleteFunc(h.consumers, func(_ string, c *Consumer) bool { return slices.Contains(c.Handlers, handler) })
	h.everyInstance = slices.DeleteFunc(h.everyInstance, func(other *Handler) bool { return other == handler })
	h.Publishers.forget(handler)
}

// Consumer returns a consumer of Add by its name, or nil.
func (h *Host) Consumer(name string) *Consumer {
	h.mu.RLock()
	defer h.mu.RUnlock()

	return h.consumers[name]
}

// RunsEverywhere reports whether every instance runs a handler of Add, which then has no consumer.
func (h *Host) RunsEverywhere(handler *Handler) bool {
	h.mu.RLock()
	defer h.mu.RUnlock()

	return slices.Contains(h.everyInstance, handler)
}

// Open subscribes the handlers that every instance runs. Call it when the service has refused nothing, and before its
// consumers subscribe.
func (h *Host) Open(ctx context.Context) error {
	if h.router == nil {
		return nil
	}
	if err := h.life.awaitPlugins(ctx); err != nil {
		return err
	}

	h.mu.RLock()
	handlers := slices.Clone(h.everyInstance)
	h.mu.RUnlock()

	for _, handler := range handlers {
		if err := handler.runWithoutClaim(h.life.values()); err != nil {
			return fmt.Errorf("handler %q: subscribe to %q: %w", handler.Name, handler.Topic, err)
		}
	}

	return nil
}

// Running closes the router's channel Running. Call it when all handlers are subscribed.
func (h *Host) Running(ctx context.Context) {
	if h.router != nil {
		h.life.running(ctx)
	}
}

// Stop closes the subscribers, and the router of NewRouter. Call it when the handlers and the relay have ended.
func (h *Host) Stop() {
	if h.router == nil || !h.life.begun.Load() {
		return
	}

	closeSubscribers(h.probes.all(), h.logger)
	if !h.IsAttached() {
		h.life.stopOwnRouter()
	}
}
