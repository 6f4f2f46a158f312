package mill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
)

// probeWait only ends the wait for a router that works differently than the prober assumes.
const probeWait = time.Minute

// prober takes a router apart through its public API. A router tells neither a decorator nor a middleware which handler
// it serves. So each handler gets one empty message, the probe, which no code of the application sees:
//
//  1. The router starts one handler after the other. It applies the publisher decorators from last to first, and then
//     the subscriber decorators from first to last. The prober's decorators keep what they get.
//  2. The last subscriber decorator returns a subscriber that delivers only the probe.
//  3. The first middleware keeps the rest of the chain, and returns the probe.
//  4. The router adds the handler's names to the probe's context, and publishes it to the first publisher decorator.
//
// The prober verifies each of these steps, because Watermill documents only some of them.
//
// The router starts its handlers under a lock, so the decorators and probeSource.Subscribe run one at a time.
type prober struct {
	router     *message.Router
	publishers *Publishers
	life       *lifeline

	first        []*Handler // the handlers that the router had before its Run, sorted by name
	laterPlugins error      // why the plugins after the lifeline's cannot work

	current  *Handler                // is being started
	previous *Handler                // was started last, and may not have got its probe yet
	wrappers watermillcheck.Wrappers // of the router, when the last guard was added
	guards   int                     // counts the guards, see addGuard
	hasRun   atomic.Bool             // run has returned
	running  atomic.Int64            // handlers of the application that have not stopped

	mu       sync.Mutex
	handlers []*Handler // all that the router has started
	ended    bool       // see endAll
}

// probeKey is the context key of a probe's *Handler.
type probeKey struct{}

func unexpected(what string) error {
	return fmt.Errorf("this version of Watermill's router works differently (%s): use the version in Sekali's go.mod, "+
		"or upgrade Sekali", what)
}

// newProber adds what must come before the application's middleware and decorators.
func newProber(r *message.Router, publishers *Publishers, life *lifeline) *prober {
	p := &prober{router: r, publishers: publishers, life: life}
	r.AddMiddleware(keepChain)
	r.AddPublisherDecorators(p.keepPublisher)

	return p
}

// run starts the router's handlers, and waits for their probes. Call it in a plugin.
func (p *prober) run() error {
	defer p.hasRun.Store(true)
	unseen := p.router.Handlers()

	p.router.AddPublisherDecorators(p.beginHandler)
	p.router.AddSubscriberDecorators(p.keepSubscriber)
	p.addGuard()
	if err := p.router.RunHandlers(context.Background()); err != nil {
		return err
	}

	handlers := p.all()
	for _, h := range handlers {
		if err := h.awaitProbe(); err != nil {
			return err
		}
		if err := p.describe(h, message.HandlerNameFromCtx(h.names), unseen); err != nil {
			return err
		}
		delete(unseen, h.Name)
	}
	if len(unseen) > 0 {
		return unexpected("it has started a handler without its decorators")
	}

	slices.SortFunc(handlers, func(a, b *Handler) int { return cmp.Compare(a.Name, b.Name) })
	p.first = handlers

	return nil
}

// describe gives a handler what the router knows under its name.
func (p *prober) describe(h *Handler, name string, funcs map[string]message.HandlerFunc) error {
	if funcs[name] == nil {
		return fmt.Errorf("handler %q is nil, or was added during the start: add it before Run, or after Running", name)
	}

	h.Name = name
	h.fn = funcs[name]
	h.layout = watermillcheck.LayoutOf(p.router, name)
	h.isProcessor = watermillcheck.IsProcessor(h.fn)

	return nil
}

// addGuard adds the innermost middleware. A handler that is started later may have middleware behind the earlier guards, so it
// gets a new one.
func (p *prober) addGuard() {
	p.guards++
	p.router.AddMiddleware(guard(p.guards))
	p.wrappers = watermillcheck.WrappersOf(p.router)
}

// all returns the handlers that the router has started.
func (p *prober) all() []*Handler {
	p.mu.Lock()
	defer p.mu.Unlock()

	return slices.Clone(p.handlers)
}

// endAll tells the router that its handlers have ended, including those that it starts later.
func (p *prober) endAll() {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.ended = true
	for _, h := range p.handlers {
		h.end()
	}
}

// beginHandler is the innermost publisher decorator.
func (p *prober) beginHandler(target message.Publisher) (message.Publisher, error) {
	if p.hasRun.Load() {
		if err := p.prepareLaterHandler(); err != nil {
			return nil, err
		}
	}

	if refused, ok := target.(probeSink); ok { // the router tries a handler again, and has decorated it already
		p.current = refused.handler
	} else {
		p.current = newHandler(p.publishers.wrap(target))
		p.current.isLifeline = target == message.Publisher(p.life)
	}
	p.current.guard = p.guards

	return p.current.outboxed, nil
}

// prepareLaterHandler checks what the application has added to the router since its last handler was started.
func (p *prober) prepareLaterHandler() error {
	if p.previous != nil { // it reads the router's middleware until it has its probe
		if err := p.previous.awaitProbe(); err != nil {
			return err
		}
	}

	now := watermillcheck.WrappersOf(p.router)
	hasNewDecorators := now.SubscriberDecorators != p.wrappers.SubscriberDecorators ||
		now.PublisherDecorators != p.wrappers.PublisherDecorators
	byPlugin := !p.life.subscribed.wasSent()

	switch {
	case byPlugin && (hasNewDecorators || now.RouterMiddleware != p.wrappers.RouterMiddleware):
		p.laterPlugins = errors.New("a plugin has added middleware or decorators, which the handlers would miss: " +
			"add that plugin before Attach")
		p.life.subscribed.send()
		<-p.life.ended.done
		return p.laterPlugins
	case hasNewDecorators:
		return errors.New("the router has got a decorator since its start, which messages would bypass: add it before Run")
	case now != p.wrappers:
		p.addGuard()
	}

	return nil
}

func newHandler(publisher *outboxed) *Handler {
	h := &Handler{outboxed: publisher, probes: make(chan *message.Message, 1)}
	h.probe = message.NewMessageWithContext(context.WithValue(context.Background(), probeKey{}, h), "", nil)
	h.probes <- h.probe
	h.end = sync.OnceFunc(func() { close(h.probes) })
	h.wanted, h.stop = context.WithCancel(context.Background())

	return h
}

// keepPublisher is the outermost publisher decorator.
func (p *prober) keepPublisher(decorated message.Publisher) (message.Publisher, error) {
	h := p.current
	if h == nil {
		return nil, unexpected("it applies publisher decorators in another order, or RunHandlers was called before Run")
	}
	if h.publisher == nil {
		h.publisher = decorated
	}

	return probeSink{h}, nil
}

// keepSubscriber is the outermost subscriber decorator.
func (p *prober) keepSubscriber(decorated message.Subscriber) (message.Subscriber, error) {
	h := p.current
	p.current = nil
	if h == nil || h.publisher == nil {
		return nil, unexpected("it decorates a subscriber before its publisher")
	}
	if h.subscriber == nil {
		h.subscriber = decorated
		h.isLost = watermillcheck.Disconnected(decorated)
	}

	return &probeSource{prober: p, handler: h}, nil
}

// keepChain is the outermost middleware.
func keepChain(chain message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		if runsWithoutClaim(msg) {
			return chain(msg)
		}

		h, ok := msg.Context().Value(probeKey{}).(*Handler)
		if !ok {
			return nil, unexpected("it bypasses a subscriber decorator")
		}
		h.chain = chain

		return []*message.Message{msg}, nil
	}
}

// awaitProbe returns when the handler has its chain and its names.
func (h *Handler) awaitProbe() error {
	select {
	case <-h.probe.Acked():
		return h.checkProbe()
	default:
	}

	select {
	case <-h.probe.Acked():
		return h.checkProbe()
	case <-h.probe.Nacked():
		return unexpected("its first middleware is not the outermost")
	case <-time.After(probeWait):
		return unexpected("it does not pass a message to its handler")
	}
}

func (h *Handler) checkProbe() error {
	if h.chain == nil || h.names == nil || message.SubscribeTopicFromCtx(h.names) != h.Topic {
		return unexpected("it does not name the handler in the messages that it publishes")
	}

	return nil
}

// probeSource is what the router takes for a handler's subscriber.
type probeSource struct {
	prober  *prober
	handler *Handler
}

// Subscribe implements message.Subscriber. ctx ends when the application stops the handler.
func (s *probeSource) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	p, h := s.prober, s.handler
	h.Topic = topic
	if err := s.start(ctx); err != nil {
		return nil, err
	}

	p.previous = h
	p.mu.Lock()
	defer p.mu.Unlock()
	p.handlers = append(p.handlers, h)
	if p.ended {
		h.end()
	}

	return h.probes, nil
}

func (s *probeSource) start(ctx context.Context) error {
	p, h := s.prober, s.handler
	if h.isLifeline {
		return p.life.watch(ctx)
	}

	if p.hasRun.Load() { // its probe comes only after Subscribe, which must know by then whether the service takes it
		name, ok := watermillcheck.HandlerOf(p.router, s)
		if !ok {
			return unexpected("it hides the name of a handler that is added after the start")
		}
		if err := p.describe(h, name, p.router.Handlers()); err != nil {
			return err
		}
		if err := p.life.add(ctx, h); err != nil {
			return err
		}
	}

	p.running.Add(1)
	context.AfterFunc(ctx, func() {
		if p.running.Add(-1) == 0 { // first, or the service takes the end of its last consumer for a failure
			p.life.close(h.failure())
		}
		h.stop()
	})

	return nil
}

// Close implements message.Subscriber. The real subscriber stays open for the acks of running handlers.
func (s *probeSource) Close() error {
	s.prober.life.close(nil)
	return nil
}

// probeSink is what the router takes for a handler's publisher.
type probeSink struct{ handler *Handler }

// Publish implements message.Publisher.
func (s probeSink) Publish(topic string, msgs ...*message.Message) error {
	if len(msgs) == 1 && msgs[0].Context().Value(probeKey{}) == s.handler {
		s.handler.names = msgs[0].Context()
		return nil
	}

	return s.handler.publishWithoutClaim(topic, msgs)
}

// Close implements message.Publisher. The real publisher stays open for the relay.
func (probeSink) Close() error { return nil }
