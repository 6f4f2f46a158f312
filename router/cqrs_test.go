package router_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

type (
	shipOrder struct{ Order string }
	shipped   struct{ Order string }
)

// shop is a router with an outbox, and Watermill's buses and processors on it.
type shop struct {
	*rig

	svc      *router.Router
	outbox   *outbox.Outbox
	events   *cqrs.EventBus
	commands *cqrs.CommandBus
}

var names = cqrs.JSONMarshaler{GenerateName: cqrs.StructName}

func (r *rig) shop() *shop {
	r.Helper()
	db := r.pool(4)
	r.must(outbox.Migrate(r.Context(), db))
	box, err := pginbox.Open(r.Context(), db, pginbox.Config{Config: inbox.Config{Service: "test"}})
	r.must(err)
	s := &shop{rig: r}
	s.outbox, err = outbox.Open(r.Context(), db, outbox.Config{})
	r.must(err)
	s.svc, err = router.New(r.broker, box, router.Config{Topics: rabbit.PubSub("shop"), Topology: &rabbit.Topology{}, Outbox: s.outbox, Logger: r.log.Logger()})
	r.must(err)
	s.events, err = cqrs.NewEventBusWithConfig(s.outbox, cqrs.EventBusConfig{
		GeneratePublishTopic: func(p cqrs.GenerateEventPublishTopicParams) (string, error) { return p.EventName, nil }, Marshaler: names,
	})
	r.must(err)
	s.commands, err = cqrs.NewCommandBusWithConfig(s.outbox, cqrs.CommandBusConfig{
		GeneratePublishTopic: func(p cqrs.CommandBusGeneratePublishTopicParams) (string, error) { return p.CommandName, nil }, Marshaler: names,
	})
	r.must(err)
	return s
}

// eventHandlers adds handlers, each with the queue that topics gives it.
func (s *shop) eventHandlers(topics func(handler string) rabbit.Topics, handlers ...cqrs.EventHandler) {
	s.Helper()
	p, err := cqrs.NewEventProcessorWithConfig(s.svc.Watermill(), cqrs.EventProcessorConfig{
		GenerateSubscribeTopic: func(p cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return p.EventName, nil },
		SubscriberConstructor: func(p cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return s.svc.Subscriber(topics(p.HandlerName))
		},
		Marshaler: names,
	})
	s.must(err)
	s.must(p.AddHandlers(handlers...))
}

func insert(ctx context.Context, name string) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, "INSERT INTO effects VALUES ($1)", name)
	return err
}

// TestEventsAndCommands checks Watermill's processors on a router. A command leads to an event with two
// handlers. Each of them has its own effects, once, although the command is sent three times.
func TestEventsAndCommands(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newRig(t).shop()
	s.eventHandlers(rabbit.PubSub,
		cqrs.NewEventHandler("mail", func(ctx context.Context, e *shipped) error { return insert(ctx, "mail "+e.Order) }),
		cqrs.NewEventHandler("bonus", func(ctx context.Context, e *shipped) error { return insert(ctx, "bonus "+e.Order) }),
	)
	p, err := cqrs.NewCommandProcessorWithConfig(s.svc.Watermill(), cqrs.CommandProcessorConfig{
		GenerateSubscribeTopic: func(p cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) { return p.CommandName, nil },
		SubscriberConstructor: func(cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return s.svc.Subscriber(rabbit.PubSub("shop"))
		},
		Marshaler: names,
	})
	s.must(err)
	s.must(p.AddHandlers(cqrs.NewCommandHandler("ship", func(ctx context.Context, c *shipOrder) error {
		if err := insert(ctx, "ship "+c.Order); err != nil {
			return err
		}
		return s.events.Publish(ctx, shipped{c.Order})
	})))
	stop := s.run(s.svc)
	for range 3 {
		for n := range 5 {
			msg, err := names.Marshal(shipOrder{fmt.Sprint(n)})
			s.must(err)
			msg.Metadata.Set("event_id", fmt.Sprint("order-", n))
			s.must(s.svc.Publisher().Publish("shipOrder", msg))
		}
	}
	s.eventually("15 effects", func() bool { return s.count("SELECT count(*) FROM effects") >= 15 })
	stop()
	s.effects(15)
}

// TestTwoHandlersOnOneQueue checks that handlers which would take each other's events are refused.
func TestTwoHandlersOnOneQueue(t *testing.T) {
	t.Parallel()
	s := newRig(t).shop()
	nothing := func(context.Context, *shipped) error { return nil }
	s.eventHandlers(func(string) rabbit.Topics { return rabbit.PubSub("shop") }, cqrs.NewEventHandler("mail", nothing), cqrs.NewEventHandler("bonus", nothing))
	s.says(s.refused(s.svc).Error(), "rabbit.PubSub(handlerName)")
}

// TestHandleAndPublish checks a chain of two handlers, of which the first returns messages.
func TestHandleAndPublish(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newRig(t).shop()
	s.must(s.svc.HandleAndPublish("orders", "reserved", func(msg *message.Message) ([]*message.Message, error) {
		return []*message.Message{message.NewMessage("", msg.Payload)}, insert(msg.Context(), "reserve "+string(msg.Payload))
	}))
	s.must(s.svc.Handle("reserved", func(msg *message.Message) error { return insert(msg.Context(), "ship "+string(msg.Payload)) }))
	stop := s.run(s.svc)
	for range 2 {
		s.must(s.svc.Publisher().Publish("orders", message.NewMessage("order-1", []byte("1"))))
	}
	s.eventually("both effects", func() bool { return s.count("SELECT count(*) FROM effects") >= 2 })
	stop()
	s.effects(2)
}
