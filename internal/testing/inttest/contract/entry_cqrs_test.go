//go:build !against

package contract

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/service"
)

// The commands and events of addCQRS. The marshaler names them after these types, and payment is paymentType.
type (
	payment     job
	booked      job
	chargeCard  job
	cardCharged job
)

// chargeCall says that the provider deduplicates, so a call that a kill has interrupted may be repeated with its key.
var chargeCall = service.CallConfig{Timeout: 3 * time.Second, Remembers: time.Hour, OnlyTransport: true}

// isCharged reports whether a job is a deposit from a card.
func (j job) isCharged() bool { return j.Amount >= 50 }

// addCQRS adds the bank as a CQRS application, and returns how its handlers publish events. Each handler is named after its topic:
//
//	jobs           the command payment       books the job, and publishes booked
//	jobs.done      the event booked          records it, and sends chargeCard for a deposit from a card
//	charges        the command chargeCard    calls the provider, and publishes cardCharged
//	charges.done   the event cardCharged     records it
func (p *program) addCQRS(router *message.Router, s stock, publisher message.Publisher) (emitter, error) {
	marshaler := cqrs.JSONMarshaler{GenerateName: cqrs.StructName}
	topics := map[string]string{
		paymentType: jobs.Name, "booked": done.Name, "chargeCard": charges.Name, "cardCharged": charged.Name,
	}
	topicOf := func(name string) (string, error) { return p.Prefix + topics[name], nil }

	commandBus, commandBusErr := cqrs.NewCommandBusWithConfig(publisher, cqrs.CommandBusConfig{
		GeneratePublishTopic: func(c cqrs.CommandBusGeneratePublishTopicParams) (string, error) { return topicOf(c.CommandName) },
		Marshaler:            marshaler,
	})
	eventBus, eventBusErr := cqrs.NewEventBusWithConfig(publisher, cqrs.EventBusConfig{
		GeneratePublishTopic: func(e cqrs.GenerateEventPublishTopicParams) (string, error) { return topicOf(e.EventName) },
		Marshaler:            marshaler,
	})
	commands, commandsErr := cqrs.NewCommandProcessorWithConfig(router, cqrs.CommandProcessorConfig{
		GenerateSubscribeTopic: func(c cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) {
			return topicOf(c.CommandName)
		},
		SubscriberConstructor: func(c cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return s.subscriber(p.Address, c.HandlerName)
		},
		Marshaler: marshaler, Logger: stockLogger,
	})
	events, eventsErr := cqrs.NewEventProcessorWithConfig(router, cqrs.EventProcessorConfig{
		GenerateSubscribeTopic: func(e cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) {
			return topicOf(e.EventName)
		},
		SubscriberConstructor: func(e cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return s.subscriber(p.Address, e.HandlerName)
		},
		Marshaler: marshaler, Logger: stockLogger,
	})
	if err := errors.Join(commandBusErr, eventBusErr, commandsErr, eventsErr); err != nil {
		return nil, err
	}

	book := p.work(jobs, done)
	commandsErr = commands.AddHandlers(
		cqrs.NewCommandHandler(p.Prefix+jobs.Name, func(ctx context.Context, c *payment) error { return book(ctx, job(*c)) }),
		cqrs.NewCommandHandler(p.Prefix+charges.Name, func(ctx context.Context, c *chargeCard) error {
			if err := p.callProvider(ctx, c.ID); err != nil {
				return err
			}
			return eventBus.Publish(ctx, cardCharged(*c))
		}))
	eventsErr = events.AddHandlers(
		cqrs.NewEventHandler(p.Prefix+done.Name, func(ctx context.Context, e *booked) error {
			if err := p.write(ctx, done, job(*e)); err != nil || !job(*e).isCharged() {
				return err
			}
			return commandBus.Send(ctx, chargeCard(*e))
		}),
		cqrs.NewEventHandler(p.Prefix+charged.Name, func(ctx context.Context, e *cardCharged) error {
			return p.write(ctx, charged, job(*e))
		}))

	emit := func(ctx context.Context, _ service.Topic[job], j job) error { return eventBus.Publish(ctx, booked(j)) }

	return emit, errors.Join(commandsErr, eventsErr)
}

func (p *program) callProvider(ctx context.Context, id string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, p.Provider, strings.NewReader(id))
	if err != nil {
		return err
	}

	client := http.Client{Transport: calls.Transport{}}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the provider answers %s", response.Status)
	}
	p.reach(afterCall)

	return nil
}
