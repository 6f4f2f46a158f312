package servicetest

import (
	"context"
	"fmt"
	"log/slog"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/encodetrace"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/sekalitest/faults"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/internal/assembly"
	"github.com/sekali-mq/sekali/router/internal/engine"
	"github.com/sekali-mq/sekali/router/internal/mill"
)

// application runs a Watermill application on the test's broker. Every service gets one, because its transport is opened
// before setUp can ask for a router.
type application struct {
	service    assembly.Service
	broker     faults.Broker
	production assembly.Transport // always has a Host; its Broker is not used
	configErr  error              // why service.Watermill refuses the configuration
}

func newApplication(s assembly.Service, b faults.Broker) *application {
	a := &application{service: s, broker: b}
	a.production, a.configErr = assembly.OpenWatermill(s)
	if a.configErr != nil {
		a.production.Host = mill.NewHost(s.Outbox, s.Logger)
	}

	return a
}

// inUse reports whether the service needs service.Watermill in production. Call it after setUp.
func (a *application) inUse() bool {
	return a.production.Host.HasRouter() || a.service.Lane != nil || a.service.SendLane != nil
}

// prepare is the transport's Prepare.
func (a *application) prepare(standIn *assembly.StandIn, c *router.Config, routes []*assembly.Route) error {
	a.production.Router.CloseTimeout = c.CloseTimeout // NewRouter may have set it
	if err := a.check(routes); err != nil {
		return fmt.Errorf("in production, this service would not start: %w", err)
	}
	standIn.Adapt(c, routes)

	for _, r := range routes {
		consumer := a.production.Host.Consumer(r.Topic)
		subscription := hostedSubscription(r, c, consumer)
		subscription.HostLane = a.service.Lane
		a.broker.Consumes(subscription)
		observe(r, func(ctx context.Context, _ *assembly.Handler) string { return receiverOf(ctx, consumer) })
	}

	return nil
}

// check returns the first reason why the service would not start on service.Watermill.
func (a *application) check(routes []*assembly.Route) error {
	if a.configErr != nil {
		return a.configErr
	}
	c := a.production.Router
	if err := a.production.Prepare(&c, routes); err != nil {
		return err
	}

	c.Logger = slog.New(slog.DiscardHandler)
	dryRun, err := engine.New(a.service.Parts(a.broker), c)
	if err != nil {
		return err
	}
	for _, r := range routes {
		if err := dryRun.Add(r.Consumer); err != nil {
			return err
		}
	}

	return nil
}

func hostedSubscription(r *assembly.Route, c *router.Config, consumer *mill.Consumer) faults.Subscription {
	s := faults.Subscription{Topic: consumer.Name, Reads: consumer.Topics(), Lane: laneOf(r), RetryWindow: retryWindow(r, c)}
	s.Route = func(topic string, msg *message.Message) *message.Message {
		if !slices.Contains(s.Reads, topic) {
			return nil
		}
		return msg.Copy()
	}
	for _, h := range consumer.Handlers {
		s.Handlers = append(s.Handlers, withFailureHandler(h.Name, r.Handlers[0])...)
	}
	if r.Call != nil {
		s.Calls = &r.CallConfig
	}

	return s
}

// receiverOf names the handler to which a consumer gives the delivery of ctx.
func receiverOf(ctx context.Context, consumer *mill.Consumer) string {
	d, _ := broker.DeliveryOf(ctx)
	if h := consumer.HandlerOf(d.Route); h != nil {
		return h.Name
	}

	return consumer.Name
}

// traced is an outbox that reports messages to the test, as a service.Topic does. The test compares the answers of a call.
type traced struct {
	stack.Outbox
	outboxlink.Link
}

// Publish implements message.Publisher.
func (t traced) Publish(topic string, msgs ...*message.Message) error {
	for _, msg := range msgs {
		if hook := encodetrace.From(msg.Context()); hook != nil {
			hook(encodetrace.Event{Topic: topic, Message: msg})
		}
	}

	return t.Outbox.Publish(topic, msgs...)
}
