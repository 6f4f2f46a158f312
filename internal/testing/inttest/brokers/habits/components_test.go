//go:build long

package habits

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wmsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/components/fanin"
	"github.com/ThreeDotsLabs/watermill/components/forwarder"
	"github.com/ThreeDotsLabs/watermill/components/metrics"
	"github.com/ThreeDotsLabs/watermill/components/requestreply"
	"github.com/ThreeDotsLabs/watermill/components/requeuer"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// withoutSQL leaves out the Pub/Sub on which no event arrives while a handler runs.
var withoutSQL = []string{onAMQP, onPair, onKafka, onRedis}

var componentHabits = []habit{
	{name: "`cqrs`: a command's events reach a handler group", wire: commandAndEvents, want: "placed:a paid:a"},
	{name: "`delay.WithContext` reaches the metadata", wire: delayOnTheWire, want: "8s"},
	{name: "`delay.WithContext` holds an event back", on: []string{onSQL}, wire: delayHolds, want: "on time"},
	{name: "`fanin` feeds a handler", wire: fansIn, want: "a b"},
	{name: "`forwarder` runs on the router", wire: forwards, want: "a"},
	{name: "`requeuer` runs on the router", wire: requeues, want: "a"},
	{name: "`metrics` counts a handler's runs", wire: countsRuns, want: "a! false:1 true:1"},
	{name: "`requestreply` returns a result", wire: replies, want: "a ok"},
}

type (
	place  struct{ ID string }
	placed struct{ ID string }
	paid   struct{ ID string }
)

func (w *world) commandBus(p message.Publisher) *cqrs.CommandBus {
	bus, err := cqrs.NewCommandBusWithConfig(p, cqrs.CommandBusConfig{
		Marshaler:            cqrs.JSONMarshaler{},
		GeneratePublishTopic: func(cqrs.CommandBusGeneratePublishTopicParams) (string, error) { return w.topic("commands"), nil },
	})
	testkit.Must(w.t, err)

	return bus
}

func (w *world) handleCommands(router *message.Router, h cqrs.CommandHandler) {
	processor, err := cqrs.NewCommandProcessorWithConfig(router, cqrs.CommandProcessorConfig{
		Marshaler: cqrs.JSONMarshaler{}, AckCommandHandlingErrors: w.acksFailedCommands,
		GenerateSubscribeTopic: func(cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) {
			return w.topic("commands"), nil
		},
		SubscriberConstructor: func(p cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return w.subscriber(p.HandlerName), nil
		},
	})
	testkit.Must(w.t, err)
	testkit.Must(w.t, processor.AddHandlers(h))
}

func commandAndEvents(w *world) func() string {
	bus, err := cqrs.NewEventBusWithConfig(w.publisher(), cqrs.EventBusConfig{
		Marshaler:            cqrs.JSONMarshaler{},
		GeneratePublishTopic: func(cqrs.GenerateEventPublishTopicParams) (string, error) { return w.topic("events"), nil },
	})
	testkit.Must(w.t, err)
	w.handleCommands(w.router(), cqrs.NewCommandHandler("place", func(ctx context.Context, c *place) error {
		return errors.Join(bus.Publish(ctx, placed{c.ID}), bus.Publish(ctx, paid{c.ID}))
	}))

	processor, err := cqrs.NewEventGroupProcessorWithConfig(w.router(), cqrs.EventGroupProcessorConfig{
		Marshaler: cqrs.JSONMarshaler{},
		GenerateSubscribeTopic: func(cqrs.EventGroupProcessorGenerateSubscribeTopicParams) (string, error) {
			return w.topic("events"), nil
		},
		SubscriberConstructor: func(cqrs.EventGroupProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return w.subscriber("view"), nil
		},
	})
	testkit.Must(w.t, err)
	handlers := []cqrs.GroupEventHandler{
		cqrs.NewGroupEventHandler(func(ctx context.Context, e *placed) error { return w.write(ctx, "placed:"+e.ID) }),
		cqrs.NewGroupEventHandler(func(ctx context.Context, e *paid) error { return w.write(ctx, "paid:"+e.ID) }),
	}
	testkit.Must(w.t, processor.AddHandlersGroup("view", handlers...))
	if w.mode != plain {
		service.DeclareTypes(w.first().app, "view", cqrs.JSONMarshaler{}, handlers...)
	}

	return func() string {
		testkit.Must(w.t, w.commandBus(w.producer).Send(w.t.Context(), place{"a"}))
		return w.await(2)
	}
}

func delayOnTheWire(w *world) func() string {
	delaying, err := delay.NewPublisher(w.server.publisher(w.t), delay.PublisherConfig{AllowNoDelay: true})
	testkit.Must(w.t, err)
	w.forward("stock", delaying, func(order *message.Message) *message.Message {
		return newMessage(delay.WithContext(order.Context(), delay.For(8*time.Second)), "a")
	})
	w.watch("events", func(msg *message.Message) string { return msg.Metadata.Get(delay.DelayedForKey) })

	return w.sends("a", 1)
}

func delayHolds(w *world) func() string {
	db := wmsql.BeginnerFromStdSQL(w.pool)
	delaying, err := wmsql.NewDelayedPostgreSQLPublisher(db, wmsql.DelayedPostgreSQLPublisherConfig{})
	testkit.Must(w.t, err)
	due, err := wmsql.NewDelayedPostgreSQLSubscriber(db, wmsql.DelayedPostgreSQLSubscriberConfig{DeleteOnAck: true})
	testkit.Must(w.t, err)

	events := w.outboxed(delaying)
	w.handle("stock", "orders", func(order *message.Message) error {
		at := time.Now().Add(3 * time.Second)
		ctx := delay.WithContext(order.Context(), delay.Until(at))
		return events.Publish("later", newMessage(ctx, fmt.Sprint(at.Unix())))
	})
	w.router().AddConsumerHandler("remind", "later", due, w.writes(func(msg *message.Message) string {
		if fmt.Sprint(time.Now().Unix()) < body(msg) {
			return "early"
		}
		return "on time"
	}))

	return w.sends("a", 1)
}

func fansIn(w *world) func() string {
	in, err := fanin.NewFanIn(w.subscriber("in"), w.server.publisher(w.t), fanin.Config{
		SourceTopics: []string{w.topic("orders")}, TargetTopic: w.topic("all"),
	}, nil)
	testkit.Must(w.t, err)
	testkit.Run(w.t, in.Run, in.Running())
	w.handle("stock", "all", w.writes(body))

	return w.sends("a b", 2)
}

func forwards(w *world) func() string {
	envelopes := w.topic("envelopes")
	_, err := forwarder.NewForwarder(w.subscriber("forwarder"), w.publisher(), watermill.NopLogger{},
		forwarder.Config{ForwarderTopic: envelopes, Router: w.router()})
	testkit.Must(w.t, err)
	w.producer = forwarder.NewPublisher(w.producer, forwarder.PublisherConfig{ForwarderTopic: envelopes})
	w.handle("stock", "orders", w.writes(body))

	return w.sends("a", 1)
}

func requeues(w *world) func() string {
	_, err := requeuer.NewRequeuer(requeuer.Config{
		Subscriber: w.subscriber("requeuer"), SubscribeTopic: w.topic("orders"), Publisher: w.publisher(), Router: w.router(),
		GeneratePublishTopic: func(requeuer.GeneratePublishTopicParams) (string, error) { return w.topic("again"), nil },
	}, watermill.NopLogger{})
	testkit.Must(w.t, err)
	w.handle("stock", "again", w.writes(body))

	return w.sends("a", 1)
}

// measure adds Watermill's metrics and a handler. Its play waits for n samples of a metric, and counts them by a label.
func (w *world) measure(metric, label string, n int) func() string {
	registry := prometheus.NewRegistry()
	metrics.NewPrometheusMetricsBuilder(registry, "", "").AddPrometheusRouterMetrics(w.router())
	w.handle("stock", "orders", w.writes(body))

	read := func() (counts []string) {
		families, err := registry.Gather()
		testkit.Must(w.t, err)
		for _, family := range families {
			for _, m := range family.GetMetric() {
				count := float64(m.GetHistogram().GetSampleCount()) + m.GetCounter().GetValue()
				for _, l := range m.GetLabel() {
					if family.GetName() == metric && l.GetName() == label && count > 0 {
						counts = append(counts, fmt.Sprint(l.GetValue(), ":", count))
					}
				}
			}
		}
		return counts
	}

	return func() string {
		effects := w.sends("a!", 1)()
		testkit.Until(w.t, metric, func() bool { return len(read()) >= n })
		return effects + " " + strings.Join(read(), " ")
	}
}

func countsRuns(w *world) func() string {
	return w.measure("handler_execution_time_seconds", "success", 2)
}

func (w *world) replyBackend(p message.Publisher, ackErrors bool) requestreply.Backend[struct{}] {
	topic := w.topic("replies")
	subscriber := w.subscriber("caller")
	backend, err := requestreply.NewPubSubBackend(requestreply.PubSubBackendConfig{
		Publisher: p, AckCommandErrors: ackErrors,
		SubscriberConstructor:  func(requestreply.PubSubBackendSubscribeParams) (message.Subscriber, error) { return subscriber, nil },
		GeneratePublishTopic:   func(requestreply.PubSubBackendPublishParams) (string, error) { return topic, nil },
		GenerateSubscribeTopic: func(requestreply.PubSubBackendSubscribeParams) (string, error) { return topic, nil },
	}, requestreply.BackendPubsubJSONMarshaler[struct{}]{})
	testkit.Must(w.t, err)

	return backend
}

// request returns "ok", "timeout", or the handler's error.
func request(ctx context.Context, bus *cqrs.CommandBus, backend requestreply.Backend[struct{}], limit time.Duration) string {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	reply, err := requestreply.SendWithReply(ctx, bus, backend, place{"a"})
	switch err = cmp.Or(err, reply.Error); {
	case ctx.Err() != nil:
		return "timeout"
	case err != nil:
		return err.Error()
	default:
		return "ok"
	}
}

func replies(w *world) func() string {
	backend := w.replyBackend(w.publisher(), false)
	w.handleCommands(w.router(), requestreply.NewCommandHandler("place", backend, func(ctx context.Context, c *place) error {
		return w.write(ctx, c.ID)
	}))

	return func() string {
		result := request(w.t.Context(), w.commandBus(w.producer), backend, testkit.Patience)
		return w.await(1) + " " + result
	}
}
