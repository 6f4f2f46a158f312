//go:build long

package habits

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var routerHabits = []habit{
	{name: "a returned message keeps its UUID, body and metadata", wire: returnsEvent, want: "e-1 a map[color:red correlation_id:c-1]"},
	{name: "a handler publishes several events in order", wire: publishesItself, want: "x y z"},
	{name: "each handler of a topic gets a copy", wire: twoHandlers, want: "a a"},
	{name: "a retry has the handler's name and topic in its context", wire: readsNames, want: "stock orders"},
	{name: "middleware moves a tenant into the context", wire: tenantMiddleware, want: "ada"},
	{name: "the router's publisher decorator reads the context", wire: routerDecorator, want: "ada"},
	{name: "a subscriber decorator adds metadata", wire: subscriberDecorator, want: "eu"},
	{name: "middleware filters messages", wire: filters, want: "a end"},
	{name: "`Recoverer` and `Throttle` around a panic", wire: panics, want: "a!"},
	{name: "a handler calls `Nack` and `Ack`", wire: acksItself, want: "a!"},
	{name: "`RunHandlers` starts a handler later", wire: addsLate, want: "a"},
	{name: "a handler reads the record key that `Lane` reads", on: []string{onKafka}, wire: readsKey, want: "ada:z ada:a! ada:b ada:c"},
	{name: "a handler fails after `AckDeadline`", on: []string{onSQL}, wire: failsLate, want: "a!"},
}

// added is the metadata that the outbox adds to each event of a handler.
var added = []string{"event_id", "sekali_cause_consumer", "sekali_cause_key"}

func returnsEvent(w *world) func() string {
	w.router().AddMiddleware(middleware.CorrelationID)
	w.forward("stock", w.server.publisher(w.t), func(order *message.Message) *message.Message {
		event := message.NewMessage("e-1", order.Payload)
		event.Metadata.Set("color", "red")
		return event
	})
	w.watch("events", func(msg *message.Message) string {
		maps.DeleteFunc(msg.Metadata, func(name, _ string) bool { return slices.Contains(added, name) })
		return fmt.Sprintf("%s %s %v", msg.UUID, msg.Payload, msg.Metadata)
	})

	return func() string {
		order := newMessage(w.t.Context(), "a")
		middleware.SetCorrelationID("c-1", order)
		testkit.Must(w.t, w.producer.Publish(w.topic("orders"), order))
		return w.await(1)
	}
}

func publishesItself(w *world) func() string {
	events := w.publisher()
	w.handle("stock", "orders", func(msg *message.Message) error {
		ctx := msg.Context()
		return events.Publish(w.topic("events"), newMessage(ctx, "x"), newMessage(ctx, "y"), newMessage(ctx, "z"))
	})
	w.watch("events", body)

	return w.sends("a", 3)
}

func twoHandlers(w *world) func() string {
	w.handle("stock", "orders", w.writes(body))
	w.handle("invoice", "orders", w.writes(body))

	return w.sends("a", 2)
}

func readsNames(w *world) func() string {
	w.handle("stock", "orders", w.writes(func(msg *message.Message) string {
		topic := message.SubscribeTopicFromCtx(msg.Context())
		return message.HandlerNameFromCtx(msg.Context()) + " " + strings.TrimPrefix(topic, w.prefix)
	}))

	return w.sends("a!", 1)
}

type tenantKey struct{}

func withTenant(next message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		msg.SetContext(context.WithValue(msg.Context(), tenantKey{}, accountOf(msg)))
		return next(msg)
	}
}

func tenantOf(msg *message.Message) string {
	tenant, _ := msg.Context().Value(tenantKey{}).(string)
	return cmp.Or(tenant, "nobody")
}

// tenantPublisher copies the tenant from the context to the metadata.
type tenantPublisher struct{ message.Publisher }

func (p tenantPublisher) Publish(topic string, msgs ...*message.Message) error {
	for _, msg := range msgs {
		msg.Metadata.Set("account", tenantOf(msg))
	}

	return p.Publisher.Publish(topic, msgs...)
}

func decorateWithTenant(p message.Publisher) (message.Publisher, error) {
	return tenantPublisher{p}, nil
}

func eventOf(order *message.Message) *message.Message {
	return newMessage(order.Context(), body(order))
}

func tenantMiddleware(w *world) func() string {
	w.handle("stock", "orders", w.writes(tenantOf)).AddMiddleware(withTenant)

	return w.sends("a!", 1)
}

func routerDecorator(w *world) func() string {
	w.router().AddMiddleware(withTenant)
	w.router().AddPublisherDecorators(decorateWithTenant)
	w.forward("stock", w.publisher(), eventOf)
	w.watch("events", accountOf)

	return w.sends("a", 1)
}

func subscriberDecorator(w *world) func() string {
	w.router().AddSubscriberDecorators(message.MessageTransformSubscriberDecorator(func(msg *message.Message) {
		msg.Metadata.Set("region", "eu")
	}))
	w.handle("stock", "orders", w.writes(func(msg *message.Message) string { return msg.Metadata.Get("region") }))

	return w.sends("a!", 1)
}

func filters(w *world) func() string {
	w.handle("stock", "orders", w.writes(body)).AddMiddleware(func(next message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			if body(msg) == "spam" {
				return nil, nil
			}
			return next(msg)
		}
	})

	return w.sends("a spam end", 2)
}

func panics(w *world) func() string {
	w.router().AddMiddleware(middleware.Recoverer, middleware.NewThrottle(100, time.Second).Middleware)
	w.handle("stock", "orders", func(msg *message.Message) error {
		if w.failsOnce(msg) {
			panic(errNotYet)
		}
		return w.write(msg.Context(), body(msg))
	})

	return w.sends("a!", 1)
}

func acksItself(w *world) func() string {
	w.handle("stock", "orders", func(msg *message.Message) error {
		if w.failsOnce(msg) {
			msg.Nack()
			return nil
		}
		defer msg.Ack()
		return w.write(msg.Context(), body(msg))
	})

	return w.sends("a!", 1)
}

func addsLate(w *world) func() string {
	w.handle("idle", "returns", w.writes(body))

	return func() string {
		w.handle("stock", "orders", w.writes(body))
		testkit.Must(w.t, w.router().RunHandlers(context.WithoutCancel(w.t.Context())))
		return w.sends("a", 1)()
	}
}

func recordKey(msg *message.Message) string {
	key, _ := kafka.MessageKeyFromCtx(msg.Context())
	return string(key)
}

func readsKey(w *world) func() string {
	w.config.Lane = recordKey
	w.handle("stock", "orders", w.writes(func(msg *message.Message) string { return recordKey(msg) + ":" + body(msg) }))

	return w.sends("z a! b c", 4)
}

// addSlowHandler adds a handler that returns an error only after the ack deadline.
func addSlowHandler(w *world, fn message.NoPublishHandlerFunc) {
	var delivery sync.Map
	w.router().AddSubscriberDecorators(message.MessageTransformSubscriberDecorator(func(msg *message.Message) {
		delivery.Store(msg.UUID, msg.Context().Done())
	}))

	subscriber := w.server.subscriber(w.t, reading{ackDeadline: new(time.Second)})
	w.router().AddConsumerHandler("stock", w.topic("orders"), subscriber, func(msg *message.Message) error {
		err := fn(msg)
		if ended, _ := delivery.Load(msg.UUID); err != nil {
			<-ended.(<-chan struct{})
			_ = w.write(msg.Context(), "rolled back")
		}
		return err
	})
}

func failsLate(w *world) func() string {
	addSlowHandler(w, w.writes(body))

	return w.sends("a!", 1)
}

func TestAHandlerThatKeepsFailingAfterTheAckDeadlineMakesALetter(t *testing.T) {
	t.Parallel()
	w := newWorld(t, provideSQL(t), converted)
	w.config.Router.Stack.MaxAttempts = 2

	var runs atomic.Int32
	addSlowHandler(w, func(msg *message.Message) error {
		if body(msg) == "end" {
			return w.write(msg.Context(), "end")
		}
		runs.Add(1)
		return errNotYet
	})
	w.start()

	if got := w.sends("a end", 2)(); got != "end letter" || runs.Load() != 2 {
		t.Errorf("%q after %d runs, want a letter after 2", got, runs.Load())
	}
}
