package servicetest_test

import (
	"context"
	"database/sql"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

// offline is a Pub/Sub that the kit must not use.
type offline struct{}

var errOffline = errors.New("the test has used the real Pub/Sub")

func (offline) Subscribe(context.Context, string) (<-chan *message.Message, error) {
	return nil, errOffline
}
func (offline) Publish(string, ...*message.Message) error { return errOffline }
func (offline) Close() error                              { return nil }

var rawOrders = service.Topic[[]byte]{Name: "orders"}

// onRouter starts a Watermill application on SQLite.
func onRouter(t testing.TB, c service.Config, add func(*service.App, *message.Router), effects ...*sekalitest.Counter) *servicetest.Service {
	c.Name = "shop"
	setUp := func(app *service.App, _ *sql.DB) http.Handler {
		r, err := app.NewRouter(message.RouterConfig{}, nil)
		testkit.Must(t, err)
		add(app, r)
		return nil
	}

	return servicetest.New(t, "sqlite", sqliteinbox.Database, schema, c, setUp, effects...)
}

func TestACorrectWatermillApplicationPasses(t *testing.T) {
	t.Parallel()
	var marshaler cqrs.JSONMarshaler
	var runs atomic.Int32
	c := service.Config{
		Handlers: map[string]service.HandlerConfig{
			"announce": {Consumer: "reserve"},
		},
		Lane: func(msg *message.Message) string { return msg.Metadata["customer"] },
	}
	shop := onRouter(t, c, func(app *service.App, r *message.Router) {
		take := func(msg *message.Message) error { return decrement(msg.Context(), app.DB()) }
		r.AddConsumerHandler("amq.sample", "orders", offline{}, take) // RabbitMQ would refuse this name
		r.AddConsumerHandler("idle", "returns", offline{}, take)
		r.AddHandler("reserve", "orders", offline{}, "reserved", offline{}, func(msg *message.Message) ([]*message.Message, error) {
			if runs.Add(1) == 3 { // the first run that the kit retries
				return nil, errors.New("the retry must not go to announce, which shares this consumer")
			}
			return []*message.Message{message.NewMessage(watermill.NewUUID(), []byte(msg.Metadata["customer"]))}, take(msg)
		})

		bus, err := cqrs.NewEventBusWithConfig(app.Publisher("events", offline{}), cqrs.EventBusConfig{
			GeneratePublishTopic: func(cqrs.GenerateEventPublishTopicParams) (string, error) { return "events", nil },
			Marshaler:            marshaler,
		})
		testkit.Must(t, err)
		r.AddConsumerHandler("announce", "reserved", offline{}, func(msg *message.Message) error {
			if string(msg.Payload) != "ana" {
				t.Errorf("announce has got %q", msg.Payload)
			}
			return bus.Publish(msg.Context(), Order{ID: string(msg.Payload)})
		})

		processor, err := cqrs.NewEventProcessorWithConfig(r, cqrs.EventProcessorConfig{
			GenerateSubscribeTopic: func(cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return "events", nil },
			SubscriberConstructor: func(cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
				return offline{}, nil
			},
			Marshaler: marshaler,
		})
		testkit.Must(t, err)
		ship := func(ctx context.Context, _ *Order) error { return decrement(ctx, app.DB()) }
		testkit.Must(t, processor.AddHandlers(cqrs.NewEventHandler("ship", ship)))
	})
	events := service.Topic[Order]{Name: "events", Type: marshaler.Name(Order{}), TypeFrom: "header:name"}

	shop.Deliver(t, servicetest.Send(rawOrders, []byte("lamp"), "customer", "ana"))
	wantStock(t, shop, 7)
	shop.Deliver(t, servicetest.Send(events, Order{ID: "budi"}))
	wantStock(t, shop, 6)

	got := servicetest.Published(shop, events)
	if len(got) != 1 || got[0].Value.ID != "ana" || got[0].Headers[wire.HeaderSendPublisher] != "" {
		t.Errorf("events: %+v", got)
	}
	if got := servicetest.Published(shop, service.Topic[[]byte]{Name: "reserved"}); len(got) != 1 {
		t.Errorf("reserved: %+v", got)
	}
	if got := shop.Unreached(); !slices.Equal(got, []string{"idle"}) {
		t.Errorf("unreached: %q", got)
	}
}

func TestTheMistakeOfAWatermillHandlerIsFoundWithItsLine(t *testing.T) {
	t.Parallel()
	var mails sekalitest.Counter
	shop := onRouter(t, service.Config{}, func(app *service.App, r *message.Router) {
		events := app.Publisher("events", offline{})
		handle := func(name string, fn message.NoPublishHandlerFunc) {
			r.AddConsumerHandler("on "+name, name, offline{}, fn)
		}
		handle("write", func(*message.Message) error {
			return decrement(context.Background(), app.DB()) // line: write
		})
		handle("publish", func(*message.Message) error {
			return events.Publish("events", message.NewMessage("1", nil)) // line: publish
		})
		handle("ignore", func(*message.Message) error {
			_ = events.Publish("events", message.NewMessage("1", nil)) // line: ignore
			return nil
		})
		handle("mail", func(*message.Message) error {
			mails.Add("") // line: mail
			return nil
		})
	}, &mails)

	for name, fix := range map[string]string{
		"write": "Pass msg.Context()", "publish": "SetContext", "ignore": "SetContext", "mail": "Config.Handlers",
	} {
		got := reported(t, shop, servicetest.Send(service.Topic[Order]{Name: name}, Order{}))
		mentions(t, got, `"on `+name+`"`, lineOf(t, name), fix)
		if strings.Contains(got, "mill/") {
			t.Errorf("the report names a file of Sekali:\n%s", got)
		}
	}
}

func TestAWatermillCallMustNotIgnoreALostResponse(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url, charged := provider(t)
	c := service.Config{Handlers: map[string]service.HandlerConfig{
		"charge": {Call: &service.CallConfig{Remembers: service.Day}},
	}}
	shop := onRouter(t, c, func(_ *service.App, r *message.Router) {
		r.AddHandler("charge", "orders", offline{}, "paid", offline{}, func(msg *message.Message) ([]*message.Message, error) {
			answer := "paid"
			if post(msg.Context(), sendsKeys, url) != nil {
				answer = "declined"
			}
			return []*message.Message{message.NewMessage(watermill.NewUUID(), []byte(answer))}, nil
		})
	}, charged)

	mentions(t, reported(t, shop, servicetest.Send(rawOrders, []byte("lamp"))), "ignores the error of a call")
}

func TestAWatermillApplicationThatWouldNotStartFailsTheTest(t *testing.T) {
	t.Parallel()
	const besideRouter = "have no subscriber"
	var forRabbitMQ service.Config
	forRabbitMQ.Router.Topology = &rabbit.Topology{}

	for want, c := range map[string]service.Config{
		besideRouter:       {},
		"PoisonQueue":      {},
		"PubSub":           {PubSub: true},
		"Topology":         forRabbitMQ,
		"correct the name": {Handlers: map[string]service.HandlerConfig{"shop": {}}},
	} {
		add := func(app *service.App, r *message.Router) {
			r.AddConsumerHandler("ship", "orders", offline{}, func(*message.Message) error { return nil })
			if want == "PoisonQueue" {
				poison, err := middleware.PoisonQueue(offline{}, "poison")
				testkit.Must(t, err)
				r.AddMiddleware(poison)
			}
			if want == besideRouter {
				reserving(decrement)(app, nil)
			}
		}

		r := &report{TB: t}
		var test sync.WaitGroup
		test.Go(func() { onRouter(r, c, add) })
		test.Wait()
		mentions(t, r.failure, want)
	}
}
