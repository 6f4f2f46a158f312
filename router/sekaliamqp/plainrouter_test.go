package sekaliamqp_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	stock "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

type (
	placeOrder  struct{ ID string }
	orderPlaced struct{ ID string }
)

// plainShop is an application on watermill-amqp with the README's lines. Each command passes five handlers:
//
//	place (a CQRS command handler, with a bus) -> bill (a CQRS event handler)
//	                                           -> pack (returns a message) -> ship, mail
//
// For the order "error" or "panic", each handler fails once after its write. For "outage", each event's first publish
// fails after the commit. "broken" always fails.
type plainShop struct {
	*shop

	claimFirst bool
	marshaler  cqrs.JSONMarshaler
	happened   sync.Map
	box        *inbox.Inbox
}

var plainHandlers = map[string]string{
	"place": "commands", "bill": "placed", "pack": "placed", "ship": "packed", "mail": "packed",
}

func (s *plainShop) isFirst(what ...any) bool {
	_, again := s.happened.LoadOrStore(fmt.Sprint(what...), true)
	return !again
}

func (s *plainShop) subscriber(handler string) *amqp.Subscriber {
	s.config.Queue.GenerateName = amqp.GenerateQueueNameConstant(handler)
	return open(s.shop, amqp.NewSubscriber)
}

// flakyPublisher fails the first publish of the order "outage" to each topic.
type flakyPublisher struct {
	message.Publisher

	shop *plainShop
}

func (p flakyPublisher) Publish(topic string, msgs ...*message.Message) error {
	if string(msgs[0].Payload) == `{"ID":"outage"}` && p.shop.isFirst("publish", topic) {
		return errors.New("the broker is unavailable")
	}
	return p.Publisher.Publish(topic, msgs...)
}

// start runs one instance until stop is called.
func (s *plainShop) start() (stop func()) {
	box, err := middleware.Open(s.Context(), pginbox.Database(s.db, pginbox.Config{Service: "shop"}))
	s.must(err)
	s.box = box
	once, err := middleware.NewIdempotent(box, middleware.Config{})
	s.must(err)
	s.Cleanup(func() { once.DB().Close() })
	publisher := once.Publisher("events", flakyPublisher{open(s.shop, amqp.NewPublisher), s})

	poison, err := stock.PoisonQueue(publisher, "poison")
	s.must(err)
	retry := stock.Retry{MaxRetries: 2, InitialInterval: time.Millisecond}
	usual := []message.HandlerMiddleware{poison, retry.Middleware, stock.Recoverer}
	router, err := message.NewRouter(message.RouterConfig{}, s.logger)
	s.must(err)
	if s.claimFirst {
		router.AddMiddleware(once.Middleware)
		router.AddMiddleware(usual...)
	} else {
		router.AddMiddleware(usual...)
		router.AddMiddleware(once.Middleware)
	}
	s.addHandlers(router, once, publisher)

	ended := make(chan error, 1)
	go func() { ended <- router.Run(context.Background()) }()
	receive(s.shop, router.Running())
	stop = sync.OnceFunc(func() {
		s.must(router.Close())
		s.must(receive(s.shop, ended))
	})
	s.Cleanup(stop)

	return stop
}

func (s *plainShop) addHandlers(router *message.Router, once *middleware.Idempotent, publisher message.Publisher) {
	write := func(ctx context.Context, id string) error {
		handler := message.HandlerNameFromCtx(ctx)
		_, err := once.DB().ExecContext(ctx, "INSERT INTO effects VALUES ($1, $2)", handler, id)
		if id == "panic" && s.isFirst(handler, id) {
			panic("not yet")
		}
		if id == "broken" || id == "error" && s.isFirst(handler, id) {
			return errors.New("not yet")
		}
		return err
	}
	writeMessage := func(msg *message.Message) error {
		var order orderPlaced
		return errors.Join(s.marshaler.Unmarshal(msg, &order), write(msg.Context(), order.ID))
	}

	bus, err := cqrs.NewEventBusWithConfig(publisher, cqrs.EventBusConfig{
		GeneratePublishTopic: func(cqrs.GenerateEventPublishTopicParams) (string, error) { return "placed", nil },
		Marshaler:            s.marshaler,
	})
	s.must(err)
	commands, err := cqrs.NewCommandProcessorWithConfig(router, cqrs.CommandProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) { return "commands", nil },
		SubscriberConstructor: func(p cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return s.subscriber(p.HandlerName), nil
		},
		Marshaler: s.marshaler,
	})
	s.must(err)
	s.must(commands.AddHandlers(cqrs.NewCommandHandler("place", func(ctx context.Context, c *placeOrder) error {
		return errors.Join(bus.Publish(ctx, orderPlaced(*c)), write(ctx, c.ID))
	})))

	events, err := cqrs.NewEventProcessorWithConfig(router, cqrs.EventProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return "placed", nil },
		SubscriberConstructor: func(p cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return s.subscriber(p.HandlerName), nil
		},
		Marshaler: s.marshaler,
	})
	s.must(err)
	s.must(events.AddHandlers(cqrs.NewEventHandler("bill", func(ctx context.Context, e *orderPlaced) error {
		return write(ctx, e.ID)
	})))

	ownPublisher := flakyPublisher{open(s.shop, amqp.NewPublisher), s}
	router.AddHandler("pack", "placed", s.subscriber("pack"), "packed", ownPublisher,
		func(msg *message.Message) ([]*message.Message, error) {
			return []*message.Message{message.NewMessage(watermill.NewUUID(), msg.Payload)}, writeMessage(msg)
		})
	router.AddConsumerHandler("ship", "packed", s.subscriber("ship"), writeMessage)
	router.AddConsumerHandler("mail", "packed", s.subscriber("mail"), writeMessage)
}

// order sends commands whose UUIDs are their IDs. Each queue keeps its order, so the last one ends last.
func (s *plainShop) order(ids ...string) {
	publisher := open(s.shop, amqp.NewPublisher)
	for _, id := range ids {
		msg, err := s.marshaler.Marshal(placeOrder{ID: id})
		s.must(err)
		msg.UUID = id
		s.must(publisher.Publish("commands", msg))
	}

	last := "effects WHERE id = '" + ids[len(ids)-1] + "'"
	testkit.Until(s, "the last order has passed all handlers", func() bool { return s.rows(last) >= len(plainHandlers) })
}

func TestTheLinesOfTheREADMELoseAndDoubleNothing(t *testing.T) {
	for name, claimFirst := range map[string]bool{"added last": false, "added first": true} {
		t.Run(name, func(t *testing.T) {
			s := &plainShop{shop: newShop(t), claimFirst: claimFirst}
			s.config.Publish.ConfirmDelivery = true
			s.db = testkit.PoolOf(s, 16, "postgres", testkit.NewPostgresDatabase(s))
			testkit.Exec(s, s.db, "CREATE TABLE effects (handler text, id text)")
			s.must(s.subscriber("poison").SubscribeInitialize("poison"))

			orders := []string{"plain", "error", "panic", "outage"}
			stop := s.start()
			s.order(slices.Concat(orders, orders, []string{"broken", "before the restart"})...)
			stop()
			s.start()
			s.order(append(orders, "after the restart")...)

			for handler := range plainHandlers {
				for _, id := range append(orders, "before the restart", "after the restart") {
					if n := s.rows(fmt.Sprintf("effects WHERE handler = '%s' AND id = '%s'", handler, id)); n != 1 {
						t.Errorf("%s has %d effects for %q, want 1", handler, n, id)
					}
				}
			}
			if n := s.rows("effects WHERE id = 'broken'"); n != 0 {
				t.Errorf("the poisoned order has %d effects", n)
			}
			if n := testkit.Depth(s, s.raw, "poison"); n != 1 {
				t.Errorf("the poison queue has %d messages, want 1", n)
			}

			for handler := range plainHandlers {
				_, err := s.box.Purge(t.Context(), handler, inbox.PurgeOptions{Keep: time.Nanosecond, Pause: -1})
				s.must(err)
			}
			if claims, events := s.rows("processed_messages"), s.rows("sekali_responses"); claims+events != 0 {
				t.Errorf("a purge has left %d claims, and %d rows of events", claims, events)
			}
		})
	}
}
