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

	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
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
type prober struct {
	router     *message.Router
	publishers *Publishers

	handlers []*Handler // the last entry is being started; sorted by name after run
	finished atomic.Bool
}

// probeKey is the context key of a probe's *Handler.
type probeKey struct{}

func unexpected(what string) error {
	return fmt.Errorf("this version of Watermill's router works differently (%s): use the version in Sekali's go.mod, "+
		"or upgrade Sekali", what)
}

// newProber adds what must come before the application's middleware and decorators.
func newProber(r *message.Router, publishers *Publishers) *prober {
	p := &prober{router: r, publishers: publishers}
	r.AddMiddleware(keepChain)
	r.AddPublisherDecorators(p.keepPublisher)

	return p
}

// run starts the router's handlers, and waits for their probes. Call it in the router's last plugin.
func (p *prober) run(ctx context.Context, closed func()) error {
	defer p.finished.Store(true)
	unseen := p.router.Handlers()

	var running atomic.Int64
	running.Store(int64(len(unseen)))
	stopped := func() {
		if running.Add(-1) == 0 {
			closed()
		}
	}

	p.router.AddMiddleware(guard)
	p.router.AddPublisherDecorators(p.beginHandler)
	p.router.AddSubscriberDecorators(func(decorated message.Subscriber) (message.Subscriber, error) {
		h := p.latest()
		if h == nil || h.publisher == nil || h.subscriber != nil {
			return nil, unexpected("it decorates a subscriber before its publisher")
		}
		h.subscriber = decorated
		h.isLost = watermillcheck.Disconnected(decorated)
		return probeSource{handler: h, closed: closed, stopped: stopped}, nil
	})
	if err := p.router.RunHandlers(ctx); err != nil {
		return err
	}

	for _, h := range p.handlers {
		if err := h.awaitProbe(); err != nil {
			return err
		}
		h.fn = unseen[h.Name]
		if h.fn == nil {
			return fmt.Errorf("handler %q is nil, or was added during the start: add all handlers before app.Run", h.Name)
		}
		delete(unseen, h.Name)
	}
	if len(unseen) > 0 {
		return unexpected("it has started a handler without its decorators")
	}
	slices.SortFunc(p.handlers, func(a, b *Handler) int { return cmp.Compare(a.Name, b.Name) })

	return nil
}

func (p *prober) latest() *Handler {
	if len(p.handlers) == 0 {
		return nil
	}

	return p.handlers[len(p.handlers)-1]
}

// beginHandler is the innermost publisher decorator.
func (p *prober) beginHandler(target message.Publisher) (message.Publisher, error) {
	if p.finished.Load() {
		return nil, errors.New("it would run without a claim: add all handlers before app.Run")
	}

	h := &Handler{outboxed: p.publishers.wrap(target), probes: make(chan *message.Message, 1)}
	h.probe = message.NewMessageWithContext(context.WithValue(context.Background(), probeKey{}, h), "", nil)
	h.probes <- h.probe
	h.end = sync.OnceFunc(func() { close(h.probes) })
	h.wanted, h.stop = context.WithCancel(context.Background())
	p.handlers = append(p.handlers, h)

	return h.outboxed, nil
}

// keepPublisher is the outermost publisher decorator.
func (p *prober) keepPublisher(decorated message.Publisher) (message.Publisher, error) {
	h := p.latest()
	if h == nil || h.publisher != nil {
		return nil, unexpected("it applies publisher decorators in another order, or RunHandlers was called before app.Run")
	}
	h.publisher = decorated

	return probeSink{h}, nil
}

// keepChain is the outermost middleware.
func keepChain(chain message.HandlerFunc) message.HandlerFunc {
	return func(probe *message.Message) ([]*message.Message, error) {
		h, ok := probe.Context().Value(probeKey{}).(*Handler)
		if !ok {
			return nil, unexpected("it bypasses a subscriber decorator")
		}
		h.chain = chain

		return []*message.Message{probe}, nil
	}
}

func (h *Handler) awaitProbe() error {
	select {
	case <-h.probe.Acked():
	case <-h.probe.Nacked():
		return unexpected("its first middleware is not the outermost")
	case <-time.After(probeWait):
		return unexpected("it does not pass a message to its handler")
	}

	if h.chain == nil || h.names == nil || message.SubscribeTopicFromCtx(h.names) != h.Topic {
		return unexpected("it does not name the handler in the messages that it publishes")
	}
	h.Name = message.HandlerNameFromCtx(h.names)

	return nil
}

// probeSource is what the router takes for a handler's subscriber.
type probeSource struct {
	handler         *Handler
	closed, stopped func()
}

// Subscribe implements message.Subscriber. ctx ends when the application stops the handler.
func (s probeSource) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	s.handler.Topic = topic
	context.AfterFunc(ctx, func() {
		s.stopped() // first, or the service takes the end of its last consumer for a failure
		s.handler.stop()
	})

	return s.handler.probes, nil
}

// Close implements message.Subscriber. The real subscriber stays open for the acks of running handlers.
func (s probeSource) Close() error {
	s.closed()
	return nil
}

// probeSink is what the router takes for a handler's publisher.
type probeSink struct{ handler *Handler }

// Publish implements message.Publisher.
func (s probeSink) Publish(_ string, msgs ...*message.Message) error {
	if len(msgs) == 1 && msgs[0].Context().Value(probeKey{}) == s.handler {
		s.handler.names = msgs[0].Context()
	}

	return nil
}

// Close implements message.Publisher. The real publisher stays open for the relay.
func (probeSink) Close() error { return nil }
