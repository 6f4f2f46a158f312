//go:build !against

package contract

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	wmmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/service"
)

// onStock returns the server of a stock Pub/Sub. The jobs come from that Pub/Sub's own publisher.
func onStock(name string) func(*testing.T, site) *server {
	return func(t *testing.T, at site) *server {
		if *against != "" {
			t.Skip("the program of -against is built without the stock Pub/Subs")
		}

		s := stocks[name]
		sites := []site{at, at.events()}
		if at.hasPoisonTopic {
			sites = append(sites, at.poison())
		}
		address := s.provide(t, sites...)
		producer, err := s.publisher(address)
		testkit.Must(t, err)
		t.Cleanup(func() { producer.Close() })

		server := &server{
			address: address, lanes: s.lane != nil || s.laneRule, laneHeader: accountHeader,
			stalls: true, uncountable: true, sampled: s.counts,
			connect: func(_, _ string) (broker.Broker, error) { return handlerNames{}, nil },
			foreign: func(t *testing.T, topic string, msgs []*message.Message) {
				testkit.Must(t, producer.Publish(topic, msgs...))
			},
		}
		if at.hasPoisonTopic {
			server.poisoned = func(t *testing.T) []*message.Message { return s.readAll(t, address, at.poison().topic, producer) }
		}

		return server
	}
}

// readAll takes the messages of a topic that has one order. It sends a last message to know when it has them all.
func (s stock) readAll(t *testing.T, address, topic string, producer message.Publisher) (all []*message.Message) {
	last := message.NewMessage(watermill.NewUUID(), []byte("{}"))
	testkit.Must(t, producer.Publish(topic, last))

	subscriber, err := s.subscriber(address, topic)
	testkit.Must(t, err)
	defer subscriber.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	msgs, err := subscriber.Subscribe(ctx, topic)
	testkit.Must(t, err)

	for msg := range msgs {
		msg.Ack()
		if msg.UUID == last.UUID {
			return all
		}
		all = append(all, msg)
	}
	t.Fatalf("the subscription of %s has ended after %d messages", topic, len(all))

	return nil
}

// handlerNames tells the rig that each handler is named after its topic.
type handlerNames struct{ broker.Broker }

func (handlerNames) Queue(topic string) string { return topic }
func (handlerNames) Close() error              { return nil }

// watermillOn is a Watermill application with its own router, on a stock Pub/Sub. It follows the README line by line.
func watermillOn(name string) entry {
	return func(ctx context.Context, p *program) (application, error) {
		s := stocks[name]
		router, once, err := p.openRouter(ctx, p.watermillConfig(s))
		if err != nil {
			return application{}, err
		}
		a := p.adopt(once)

		publisher, err := s.publisher(p.Address)
		if err != nil {
			return application{}, err
		}
		if p.Wiring != byNewRouter {
			a.attached = router
			if err := p.addMiddleware(router, publisher); err != nil {
				return application{}, err
			}
		}

		events := once.Publisher("events", publisher)
		if p.Provider != "" {
			a.emit, err = p.addCQRS(router, s, events)
			return a, err
		}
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

		return a, p.addHandlers(router, s)
	}
}

// watermillConfig adds only what the start demands for the Pub/Sub, and what the scenario is about.
func (p *program) watermillConfig(s stock) service.Config {
	c := p.serviceConfig()
	c.AllowLoss = s.loses
	c.Lane = s.lane
	if s.lane == nil && p.Wiring != withPoisonQueue {
		c.Lane = service.NoLane
	}

	c.Handlers = map[string]service.HandlerConfig{}
	passesLetters := p.PassDeadLetters && s.lane != nil
	hasOptions := p.Numbered || passesLetters || p.laneRule != "" || p.GivesUpAt > 0 || p.MaxDelay > 0
	if booking := p.routes()[0]; hasOptions && p.handles(booking) {
		c.Handlers[booking.topic] = service.HandlerConfig{Options: p.optionsOf(booking)}
	}
	if p.Provider != "" {
		c.Handlers[p.Prefix+charges.Name] = service.HandlerConfig{Call: &chargeCall}
	}

	return c
}

func (p *program) openRouter(ctx context.Context, c service.Config) (*message.Router, *service.App, error) {
	if p.Wiring == byNewRouter {
		app, err := service.Open(ctx, p.database(), service.Watermill, c)
		if err != nil {
			return nil, nil, err
		}
		router, err := app.NewRouter(message.RouterConfig{}, stockLogger)
		return router, app, err
	}

	router, err := message.NewRouter(message.RouterConfig{}, stockLogger)
	if err != nil {
		return nil, nil, err
	}
	once, err := middleware.Attach(ctx, router, p.database(), c)

	return router, once, err
}

// addMiddleware adds the middleware of an attached router.
func (p *program) addMiddleware(router *message.Router, publisher message.Publisher) error {
	retry := wmmiddleware.Retry{MaxRetries: maxAttempts - 1, InitialInterval: 10 * time.Millisecond}
	var poison message.HandlerMiddleware
	var err error

	switch p.Wiring {
	case withPoisonQueue:
		retry.ShouldRetry = p.watchRetry
		poison, err = wmmiddleware.PoisonQueue(publisher, p.Prefix+poisonTopic)
	case withPoisonFilter:
		isPermanent := func(err error) bool { return inbox.ClassOf(err) == driver.Permanent }
		poison, err = wmmiddleware.PoisonQueueWithFilter(publisher, p.Prefix+poisonTopic, isPermanent)
	default:
		router.AddMiddleware(p.app.Middleware)
		return nil
	}
	if err != nil {
		return err
	}
	router.AddMiddleware(poison)
	if p.GivesUpAt > 0 {
		router.AddMiddleware(p.app.FailureMiddleware)
	}
	router.AddMiddleware(retry.Middleware, p.app.Middleware)

	return nil
}

// watchRetry is for Retry what the hook Delayed is for a stored retry. It refuses no retry.
func (p *program) watchRetry(wmmiddleware.RetryParams) bool {
	fmt.Println(retriedInPlace)
	p.reach(afterRetry)

	return true
}

func (p *program) addHandlers(router *message.Router, s stock) error {
	for _, r := range p.routes() {
		if !p.handles(r) {
			continue
		}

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
	type refund job
	marshaler := cqrs.JSONMarshaler{GenerateName: cqrs.StructName}

	var handlers []cqrs.GroupEventHandler
	onPayment := func(handle func(context.Context, job) error) {
		handlers = append(handlers, cqrs.NewGroupEventHandler(func(ctx context.Context, j *payment) error { return handle(ctx, job(*j)) }))
	}
	if p.Overlaps {
		onPayment(p.audit)
	}
	onPayment(r.handle)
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
