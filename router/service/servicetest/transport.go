package servicetest

import (
	"cmp"
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/sekalitest/faults"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/internal/assembly"
)

// maxAttempts keeps injected faults from using up a handler's MaxAttempts. The test has a limit of its own.
const maxAttempts = 100

// transport is service.InProcess with the test in the place of the relay.
type transport struct{ faults.Broker }

var _ assembly.Opener = transport{}

// OpenTransport implements assembly.Opener. The test decides what is delivered, and injects faults into each statement.
// So it turns off the relay, redrives, the count of crashes and the recovery's checks.
func (t transport) OpenTransport(s assembly.Service) (assembly.Transport, error) {
	standIn := assembly.NewStandIn(s)
	config := standIn.Router()

	parts := outboxlink.Of(s.Outbox)
	parts.Recovery.InTest = true
	kept := unrelayed{s.Outbox, outboxlink.To(parts)}

	s.Outbox = traced{kept, outboxlink.To(parts)}
	hosted := newApplication(s, t.Broker)

	prepare := func(c *router.Config, routes []*assembly.Route) error {
		if hosted.inUse() {
			return hosted.prepare(standIn, c, routes)
		}
		if err := standIn.Check(routes); err != nil {
			return err
		}
		standIn.Adapt(c, routes)

		for _, r := range routes {
			t.Consumes(subscriptionOf(r, c, standIn.Bindings))
			observe(r, func(_ context.Context, h *assembly.Handler) string { return handlerName(r, h) })
		}

		return nil
	}

	return assembly.Transport{
		Broker: t.Broker, Router: config, Outbox: kept, Prepare: prepare, NoRedrives: true, NoTable: true, NoCrashCount: true,
		NoReleases: true,
		Host:       hosted.production.Host,
		CheckHost:  func(context.Context) error { return hosted.production.Host.CheckMiddleware() },
	}, nil
}

// unrelayed is an outbox whose messages stay.
type unrelayed struct {
	stack.Outbox
	outboxlink.Link
}

// Relay implements stack.Outbox.
func (unrelayed) Relay(ctx context.Context, _ broker.Publisher) error {
	<-ctx.Done()
	return nil
}

func subscriptionOf(r *assembly.Route, config *router.Config, bindings inprocess.Routes) faults.Subscription {
	c := faults.Subscription{Topic: r.Topic, Lane: laneOf(r), Batch: r.Batch != nil, RetryWindow: retryWindow(r, config)}
	c.Route = func(topic string, msg *message.Message) *message.Message {
		return bindings.Route(r.Topics(), topic, msg)
	}
	for _, h := range r.Handlers {
		c.Handlers = append(c.Handlers, withFailureHandler(handlerName(r, h), h)...)
	}
	if r.Call != nil {
		c.Calls = &r.CallConfig
	}

	return c
}

// retryWindow returns the time of a route's retry schedule. Call it before observe, which replaces MaxAttempts.
func retryWindow(r *assembly.Route, c *router.Config) time.Duration {
	policy := settle.DefaultPolicy()
	policy.MaxAttempts = cmp.Or(r.Config.MaxAttempts, c.Stack.MaxAttempts, policy.MaxAttempts)
	if len(c.Stack.Delays) > 0 {
		policy.Delays = c.Stack.Delays
	}

	return policy.RetryWindow()
}

// laneOf returns nil without Options.Lane. The service itself refuses a message in which the rule finds nothing.
func laneOf(r *assembly.Route) func(*message.Message) string {
	if r.Lane == nil {
		return nil
	}

	return func(msg *message.Message) string {
		found, _ := inbox.ReadKey(r.Lane, letter.ViewOf(msg))
		return found.Key
	}
}

// handlerName is the name in [Service.Unreached].
func handlerName(r *assembly.Route, h *assembly.Handler) string {
	if h.Type == "" {
		return r.Topic
	}

	return r.Topic + " (" + h.Type + ")"
}

// withFailureHandler returns the name of a handler, and the name of its failure handler if it has one.
func withFailureHandler(name string, h *assembly.Handler) []string {
	if h.RunFailure == nil {
		return []string{name}
	}

	return []string{name, name + faults.FailureSuffix}
}

// observe wraps the funcs of a route, so that the test sees each run, and which handler it reaches.
func observe(r *assembly.Route, nameOf func(context.Context, *assembly.Handler) string) {
	r.Config.MaxAttempts = maxAttempts

	for _, h := range r.Handlers {
		run := h.Run
		h.Run = func(ctx context.Context, msgs []*message.Message) error {
			faults.ObserverOf(ctx).Reached(nameOf(ctx, h))
			return run(ctx, msgs)
		}

		if runFailure := h.RunFailure; runFailure != nil {
			h.RunFailure = func(ctx context.Context, msg *message.Message, cause error) error {
				faults.ObserverOf(ctx).Reached(nameOf(ctx, h) + faults.FailureSuffix)
				return runFailure(ctx, msg, cause)
			}
		}
	}

	inner := *r
	if inner.FailureHandlers != nil {
		r.FailureHandlers = observedFailures(inner.FailureHandlers)
	}

	switch {
	case inner.Batch != nil:
		r.Batch = func(ctx context.Context, msgs []*message.Message) error {
			run := func(ctx context.Context) error { return inner.Batch(ctx, msgs) }
			return faults.ObserverOf(msgs[0].Context()).Observe(ctx, run)
		}
	case inner.Call != nil:
		r.Call = observed(inner.Call)
	default:
		r.Single = observed(inner.Single)
	}
}

func observedFailures(find stack.FailureHandlers) stack.FailureHandlers {
	return func(arrived *message.Message, cause error) message.NoPublishHandlerFunc {
		handle := find(arrived, cause)
		if handle == nil || !faults.ObserverOf(arrived.Context()).MayGiveUp(cause) {
			return nil
		}

		run := observed(func(msg *message.Message) ([]*message.Message, error) { return nil, handle(msg) })
		return func(msg *message.Message) error {
			_, err := run(msg)
			return err
		}
	}
}

func observed(handle message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) (produced []*message.Message, err error) {
		ctx := msg.Context()
		defer msg.SetContext(ctx)

		err = faults.ObserverOf(ctx).Observe(ctx, func(ctx context.Context) (err error) {
			msg.SetContext(ctx)
			produced, err = handle(msg)
			return err
		})

		return produced, err
	}
}
