package service_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// echoingApplication has the handler "poll" with a key rule.
func echoingApplication(t *testing.T, rule string) (*application, inbox.Database) {
	t.Parallel()
	db := sqlite(t)
	handlers := map[string]service.HandlerConfig{"poll": {Options: service.Options{Key: rule}}}

	return newApplication(t, db, service.Config{Handlers: handlers}), db
}

// copyOf returns a copy that is delayed unless after is 0.
func copyOf(msg *message.Message, after time.Duration) *message.Message {
	again := msg.CopyWithContext()
	if after > 0 {
		delay.Message(again, delay.For(after))
	}

	return again
}

func TestAWatermillHandlerCannotPublishWhatItsOwnClaimWouldSkip(t *testing.T) {
	t.Parallel()
	returning := func(after time.Duration, to func(*application) message.Publisher) func(*application) {
		return func(a *application) {
			a.router.AddHandler("poll", "orders", a.pubSub, "orders", to(a), func(msg *message.Message) ([]*message.Message, error) {
				return []*message.Message{copyOf(msg, after)}, nil
			})
		}
	}
	publishing := func(after time.Duration, to func(*application) message.Publisher) func(*application) {
		return func(a *application) {
			publisher := a.Publisher("events", to(a))
			a.router.AddConsumerHandler("poll", "orders", a.pubSub, func(msg *message.Message) error {
				_ = publisher.Publish("orders", copyOf(msg, after))
				return nil
			})
		}
	}
	own := func(a *application) message.Publisher { return a.pubSub }
	decorated := func(a *application) message.Publisher { return struct{ message.Publisher }{a.pubSub} }
	second := func(*application) message.Publisher { return gochannel.NewGoChannel(gochannel.Config{}, nil) }
	rabbitMQ := func(a *application) message.Publisher {
		conn, err := rabbit.NewConnection(testkit.NewVirtualHost(a.t), rabbit.ConnectionConfig{})
		testkit.Must(a.t, err)
		a.t.Cleanup(func() { conn.Close() })
		publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
		testkit.Must(a.t, err)

		return publisher
	}

	for name, c := range map[string]struct {
		rule   string
		add    func(*application)
		isEcho bool
	}{
		"a returned message with a delay": {"json:/id", returning(time.Hour, own), true},
		"App.Publisher":                   {"json:/id", publishing(0, own), true},
		"a decorated publisher":           {"json:/id", publishing(time.Hour, decorated), true},
		"the UUID as the key":             {"message-id", publishing(time.Hour, own), true},
		"the default key":                 {"", publishing(time.Hour, own), false},
		"a bridge of AddHandler":          {"json:/id", returning(0, second), false},
		"a bridge to another kind":        {"json:/id", publishing(time.Hour, rabbitMQ), false},
	} {
		t.Run(name, func(t *testing.T) {
			a, db := echoingApplication(t, c.rule)
			c.add(a)
			start(t, a.App)
			a.send("orders", `{"id":"7"}`)

			if !c.isEcho {
				until(t, "the handler has committed", func() bool { return count(t, db.Pool, "processed_messages") == 1 })
				return
			}
			wantEchoLetter(t, a.App, db)
			if n := count(t, db.Pool, "processed_messages"); n > 0 {
				t.Error("the handler has committed")
			}
		})
	}
}

func TestACQRSHandlerMayPublishOnlyOtherTypesUnderItsKey(t *testing.T) {
	t.Parallel()
	type (
		orderPlaced  Order
		orderShipped Order
	)

	for name, event := range map[string]any{"its own type": &orderPlaced{ID: "7"}, "an ignored type": &orderShipped{ID: "7"}} {
		t.Run(name, func(t *testing.T) {
			a, db := echoingApplication(t, "json:/id")
			bus, err := cqrs.NewEventBusWithConfig(a.Publisher("events", a.pubSub), cqrs.EventBusConfig{
				GeneratePublishTopic: func(cqrs.GenerateEventPublishTopicParams) (string, error) { return "events", nil },
				Marshaler:            cqrs.JSONMarshaler{},
			})
			testkit.Must(t, err)
			processor, err := cqrs.NewEventProcessorWithConfig(a.router, cqrs.EventProcessorConfig{
				GenerateSubscribeTopic: func(cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return "events", nil },
				SubscriberConstructor:  func(cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) { return a.pubSub, nil },
				Marshaler:              cqrs.JSONMarshaler{},
				AckOnUnknownEvent:      true,
			})
			testkit.Must(t, err)

			var published atomic.Bool
			testkit.Must(t, processor.AddHandlers(cqrs.NewEventHandler("poll", func(ctx context.Context, _ *orderPlaced) error {
				err := bus.Publish(ctx, event)
				published.Store(err == nil)
				return err
			})))
			start(t, a.App)
			testkit.Must(t, a.InTx(t.Context(), func(ctx context.Context) error { return bus.Publish(ctx, &orderPlaced{ID: "7"}) }))

			if name == "its own type" {
				wantEchoLetter(t, a.App, db)
				return
			}
			until(t, "the event has left", func() bool {
				return published.Load() && count(t, db.Pool, "processed_messages") == 1 && count(t, db.Pool, "sekali_outbox") == 0
			})
		})
	}
}
