//go:build !against

package contract

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/service"
)

// onStock returns the server of a stock Pub/Sub. The jobs come from that Pub/Sub's own publisher.
func onStock(name string) func(*testing.T, site) *server {
	return func(t *testing.T, at site) *server {
		if *against != "" {
			t.Skip("the program of -against is built without the stock Pub/Subs")
		}

		s := stocks[name]
		address := s.provide(t, at, at.events())
		producer, err := s.publisher(address)
		testkit.Must(t, err)
		t.Cleanup(func() { producer.Close() })

		return &server{
			address: address, lanes: s.lane != nil || s.laneRule, laneHeader: accountHeader,
			stalls: true, uncountable: true, sampled: s.counts,
			connect: func(_, _ string) (broker.Broker, error) { return handlerNames{}, nil },
			foreign: func(t *testing.T, topic string, msgs []*message.Message) {
				testkit.Must(t, producer.Publish(topic, msgs...))
			},
		}
	}
}

// handlerNames tells the rig that each handler is named after its topic.
type handlerNames struct{ broker.Broker }

func (handlerNames) Queue(topic string) string { return topic }
func (handlerNames) Close() error              { return nil }

// watermillOn is a Watermill application with its own router, on a stock Pub/Sub.
func watermillOn(name string) entry {
	return func(ctx context.Context, p *program) (application, error) {
		s := stocks[name]
		c := p.serviceConfig()
		c.AllowLoss = s.loses
		c.Lane = s.lane
		if s.lane == nil {
			c.Lane = service.NoLane
		}
		if booking := p.routes()[0]; p.Numbered || p.PassDeadLetters || p.laneRule != "" {
			c.Handlers = map[string]service.HandlerConfig{booking.topic: {Options: p.optionsOf(booking)}}
		}

		app, err := service.Open(ctx, p.database(), service.Watermill, c)
		if err != nil {
			return application{}, err
		}
		a := p.adopt(app)

		publisher, err := s.publisher(p.Address)
		if err != nil {
			return application{}, err
		}
		events := app.Publisher("events", publisher)
		a.emit = func(ctx context.Context, topic service.Topic[job], j job) error {
			body, err := json.Marshal(j)
			if err != nil {
				return err
			}
			return events.Publish(p.Prefix+topic.Name, message.NewMessageWithContext(ctx, watermill.NewUUID(), body))
		}
		if p.Task != nil {
			return a, nil
		}

		return a, p.addRouter(s)
	}
}

func (p *program) addRouter(s stock) error {
	router, err := p.app.NewRouter(message.RouterConfig{}, stockLogger)
	if err != nil {
		return err
	}

	for _, r := range p.routes() {
		subscriber, err := s.subscriber(p.Address, r.topic)
		if err != nil {
			return err
		}
		if !p.hasTypes(r) {
			router.AddConsumerHandler(r.topic, r.topic, subscriber, r.handleMessage)
		} else if err := p.addEventGroup(router, subscriber, r); err != nil {
			return err
		}
	}

	return nil
}

// addEventGroup is handleTypes for a CQRS application.
func (p *program) addEventGroup(router *message.Router, subscriber message.Subscriber, r route) error {
	type payment job
	type refund job
	marshaler := cqrs.JSONMarshaler{GenerateName: cqrs.StructName}

	handlers := []cqrs.GroupEventHandler{
		cqrs.NewGroupEventHandler(func(ctx context.Context, j *payment) error { return r.handle(ctx, job(*j)) }),
	}
	if p.Release == oldRelease {
		type fee oldFee
		handlers = append(handlers, cqrs.NewGroupEventHandler(func(context.Context, *fee) error { return errOldFee }))
	} else {
		type fee job
		handlers = append(handlers,
			cqrs.NewGroupEventHandler(func(ctx context.Context, j *fee) error { return r.handle(ctx, job(*j)) }),
			cqrs.NewGroupEventHandler(func(ctx context.Context, j *refund) error { return r.handle(ctx, job(*j)) }))
	}

	processor, err := cqrs.NewEventGroupProcessorWithConfig(router, cqrs.EventGroupProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.EventGroupProcessorGenerateSubscribeTopicParams) (string, error) {
			return r.topic, nil
		},
		SubscriberConstructor: func(cqrs.EventGroupProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return subscriber, nil
		},
		Marshaler: marshaler, AckOnUnknownEvent: p.IgnoreOtherTypes, Logger: stockLogger,
	})
	if err != nil {
		return err
	}
	service.DeclareTypes(p.app, r.topic, marshaler, handlers...)

	return processor.AddHandlersGroup(r.topic, handlers...)
}
