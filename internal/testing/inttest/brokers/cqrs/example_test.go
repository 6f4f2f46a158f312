package cqrs

import (
	"context"
	"strings"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// CQRS processors on router.New. Commands go to queues, and events to fanout exchanges. The
// queues have the names that watermill-amqp gives them, unless a handler's name has an underscore: see rabbit.Topics.

func newRouter(brokerURL string, box *inbox.Inbox, out *outbox.Outbox) (*router.Router, error) {
	topics := rabbit.Queues()
	topics.ExchangeKind = "fanout"
	topics.Exchange = func(topic string) string {
		if strings.HasPrefix(topic, "commands.") {
			return "" // straight to the queue of that name
		}
		return topic
	}
	svc, err := router.New(brokerURL, box, router.Config{Topics: topics, Topology: &rabbit.Topology{}, Outbox: out})
	return svc, err
}

func newCommandProcessor(svc *router.Router) (*cqrs.CommandProcessor, error) {
	commands, err := cqrs.NewCommandProcessorWithConfig(svc.Watermill(), cqrs.CommandProcessorConfig{
		SubscriberConstructor: func(cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return svc.Subscriber(rabbit.Queues())
		},
		GenerateSubscribeTopic: func(p cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) {
			return "commands." + p.CommandName, nil
		},
		Marshaler: marshaler,
	})
	return commands, err
}

func newEventProcessor(svc *router.Router) (*cqrs.EventProcessor, error) {
	events, err := cqrs.NewEventProcessorWithConfig(svc.Watermill(), cqrs.EventProcessorConfig{
		SubscriberConstructor: func(p cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return svc.Subscriber(rabbit.PubSub(p.HandlerName))
		},
		GenerateSubscribeTopic: func(p cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) {
			return "events." + p.EventName, nil
		},
		Marshaler: marshaler,
	})
	return events, err
}

func newCommandBus(out *outbox.Outbox) (*cqrs.CommandBus, error) {
	commandBus, err := cqrs.NewCommandBusWithConfig(out, cqrs.CommandBusConfig{
		GeneratePublishTopic: func(p cqrs.CommandBusGeneratePublishTopicParams) (string, error) {
			return "commands." + p.CommandName, nil
		},
		Marshaler: marshaler,
	})
	return commandBus, err
}

func sendFromOutside(ctx context.Context, box *inbox.Inbox, commandBus *cqrs.CommandBus, command any) error {
	return box.InTx(ctx, func(ctx context.Context) error {
		return commandBus.Send(ctx, command)
	})
}
