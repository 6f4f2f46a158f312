package service_test

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestABusInAHandlerThatFailsOnceSendsOnce(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{})
	var s sink
	bus, err := cqrs.NewEventBusWithConfig(a.Publisher("events", &s), cqrs.EventBusConfig{
		GeneratePublishTopic: func(cqrs.GenerateEventPublishTopicParams) (string, error) { return "events", nil },
		Marshaler:            cqrs.JSONMarshaler{},
	})
	testkit.Must(t, err)

	var runs atomic.Int32
	a.router.AddConsumerHandler("reserve", "orders", a.pubSub, func(msg *message.Message) error {
		run := runs.Add(1)
		if err := bus.Publish(msg.Context(), run); err != nil || run > 1 {
			return err
		}
		return errors.New("not yet")
	})
	stop := start(t, a.App)

	a.send("orders", "1")
	s.await(t, 1)
	stop()
	s.has(t, "2")
}

func TestAPublishWithoutTheHandlersContextFailsTheRun(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{})
	var s sink
	p := a.Publisher("events", &s)

	refusal := make(chan error, 1)
	var ran atomic.Bool
	a.router.AddConsumerHandler("reserve", "orders", a.pubSub, func(msg *message.Message) error {
		if ran.Swap(true) {
			return p.Publish("t", eventIn(msg.Context(), "second run"))
		}
		refusal <- p.Publish("t", message.NewMessage("1", nil))
		return a.write(msg)
	})
	stop := start(t, a.App)

	a.send("orders", "1")
	mentions(t, <-refusal, "msg.Context()", "AllowPool")
	s.await(t, 1)
	stop()

	s.has(t, "second run")
	if n := a.effects("reserve"); n != 0 {
		t.Errorf("the first run has %d effects", n)
	}
}

func TestAMessageOfACallPassesTheDecoratorsAndIsSentOnce(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{Handlers: map[string]service.HandlerConfig{"charge": {Call: &service.CallConfig{}}}})
	a.pubSub = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
	var s sink

	a.router.AddPublisherDecorators(message.MessageTransformPublisherDecorator(func(msg *message.Message) {
		msg.Payload = []byte(string(msg.Payload) + " by " + message.HandlerNameFromCtx(msg.Context()))
	}))
	a.router.AddHandler("charge", "orders", a.pubSub, "charged", &s, func(msg *message.Message) ([]*message.Message, error) {
		return []*message.Message{message.NewMessage("same", msg.Payload)}, nil
	})
	stop := start(t, a.App)

	a.send("orders", "1", "1", "2")
	s.await(t, 2)
	stop()

	s.has(t, "1 by charge", "2 by charge")
	if m := s.all(); m[0].Metadata["event_id"] == m[1].Metadata["event_id"] {
		t.Error("the answers of two calls have one event_id")
	}
}

// withoutRouter returns a service that only publishes.
func withoutRouter(t *testing.T, s *sink) (*service.App, message.Publisher) {
	app := open(t, sqlite(t), service.Watermill, service.Config{Name: "shop", Logger: slog.New(slog.DiscardHandler)})
	return app, app.Publisher("events", s)
}

func TestAPublishIsSentAtOnceOnlyIfAllItsMessagesAllowThat(t *testing.T) {
	t.Parallel()
	var s sink
	app, p := withoutRouter(t, &s)
	free := eventIn(service.AllowPool(t.Context()), "free")

	mentions(t, p.Publish("t", free, eventIn(t.Context(), "bare")), "has no transaction")
	mentions(t, app.InTx(t.Context(), func(ctx context.Context) error {
		testkit.Must(t, p.Publish("t", eventIn(service.AllowPool(ctx), "bound"), free))
		return p.Publish("t", free, eventIn(ctx, "bound"))
	}), "different transactions")
	s.has(t)

	testkit.Must(t, p.Publish("t", free))
	s.has(t, "free")
}

func TestAProducersUUIDIsItsEventIDOnEachPublisher(t *testing.T) {
	t.Parallel()
	var first, second sink
	app, p := withoutRouter(t, &first)
	mirror := app.Publisher("mirror", &second)

	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
		msg := eventIn(ctx, "order-7")
		return errors.Join(p.Publish("t", msg), mirror.Publish("t", msg))
	}))
	start(t, app)()

	for _, s := range []*sink{&first, &second} {
		s.has(t, "order-7")
		if id := s.all()[0].Metadata["event_id"]; id != "order-7" {
			t.Errorf("the event_id is %q", id)
		}
	}
}

func TestAnIdempotentEndpointSendsOnceThroughAWatermillPublisher(t *testing.T) {
	t.Parallel()
	var s sink
	app, p := withoutRouter(t, &s)
	h := app.Idempotent(asAlice)(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		testkit.Must(t, p.Publish("t", eventIn(r.Context(), "placed")))
	}))
	stop := start(t, app)

	postWithKey(h, "k")
	postWithKey(h, "k")
	stop()
	s.has(t, "placed")
}

func TestTimersReachTheOnlyPublisherWhichIsClosedOnce(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	app := open(t, db, service.Watermill, service.Config{Name: "shop", Logger: slog.New(slog.DiscardHandler)})
	var s sink
	p := app.Publisher("events", &s)
	app.Publisher("commands", &s)
	app.Publisher("alias", p)
	app.Publisher("outbox", app.Outbox())

	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
		delayed := eventIn(ctx, "delayed")
		delay.Message(delayed, delay.For(time.Hour))
		testkit.Must(t, p.Publish("t", delayed))
		for _, name := range []string{"due", "cancelled"} {
			testkit.Must(t, service.Topic[[]byte]{Name: "t"}.PublishAt(ctx, app, time.Now().Add(-time.Minute), name, []byte(name)))
		}
		_, err := app.Cancel(ctx, "cancelled")
		return err
	}))
	stop := start(t, app)
	s.await(t, 1)
	s.has(t, "due")

	testkit.Exec(t, db.Pool, "UPDATE sekali_outbox_later SET send_at = created_at")
	stop()
	s.has(t, "due", "delayed")

	testkit.Must(t, app.Close())
	if n := s.closes.Load(); n != 1 {
		t.Errorf("the publisher was closed %d times", n)
	}
}
