package service_test

import (
	"context"
	"log/slog"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// amqpProgram is a Watermill application on RabbitMQ, with one handler and one publisher.
type amqpProgram struct {
	config                          service.Config
	amqp                            amqp.Config
	stockSubscriber, stockPublisher bool
}

// amqpChange is a user's change to a program.
type amqpChange func(p *amqpProgram)

// startAMQPProgram starts the guide's program after the changes, and stops it. It returns the warnings and the refusal.
func startAMQPProgram(t *testing.T, url string, changes ...amqpChange) (string, error) {
	log := &testkit.Log{Level: slog.LevelWarn}
	p := amqpProgram{
		config: service.Config{Name: "shop", Keep: service.Day, Lane: service.NoLane, Logger: log.Logger()},
		amqp:   amqp.NewDurablePubSubConfig(url, amqp.GenerateQueueNameTopicNameWithSuffix(t.Name())),
	}
	for _, change := range changes {
		change(&p)
	}

	app := open(t, sqlite(t), service.Watermill, p.config)
	app.Publisher("events", p.publisher(t))
	router, err := app.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(t, err)
	router.AddConsumerHandler("stock", "orders", p.subscriber(t), func(*message.Message) error { return nil })

	refusal := app.Start(t.Context())
	warnings := log.String()
	if refusal == nil {
		testkit.Must(t, app.Stop(t.Context()))
	}

	return warnings, refusal
}

func (p amqpProgram) publisher(t *testing.T) message.Publisher {
	if p.stockPublisher {
		stock, err := amqp.NewPublisher(p.amqp, watermill.NopLogger{})
		testkit.Must(t, err)
		return stock
	}

	own, err := sekaliamqp.NewPublisher(p.amqp, nil)
	testkit.Must(t, err)

	return own
}

func (p amqpProgram) subscriber(t *testing.T) message.Subscriber {
	kind := "sekaliamqp"
	if p.stockSubscriber {
		kind = "stock"
	}
	s, err := amqpSubscribers[kind](p.amqp)
	testkit.Must(t, err)
	t.Cleanup(func() { _ = s.Close() })

	return s
}

func allowing(loss service.Loss) amqpChange {
	return func(p *amqpProgram) { p.config.AllowLoss |= loss }
}

func TestEachFixThatARefusalNamesStartsWithoutAWarning(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url := testkit.NewVirtualHost(t)

	noLane := func(p *amqpProgram) { p.config.Lane = service.NoLane }
	ownSubscriber := func(p *amqpProgram) { p.stockSubscriber = false }
	keyLane := func(p *amqpProgram) {
		p.stockSubscriber = false
		p.config.Handlers = map[string]service.HandlerConfig{"stock": {Options: service.Options{Lane: service.WholeQueue}}}
	}
	stockSubscriber := func(p *amqpProgram) {
		p.stockSubscriber = true
		p.amqp.Marshaler = rabbit.TextHeaders(p.amqp.Marshaler)
	}

	for name, c := range map[string]struct {
		fault amqpChange
		fixes map[string]amqpChange // by their words in the refusal
	}{
		"no lane": {
			func(p *amqpProgram) { p.config.Lane = nil },
			map[string]amqpChange{"service.WholeQueue": keyLane, "service.NoLane": noLane},
		},
		"no lane on the stock subscriber": {
			func(p *amqpProgram) {
				stockSubscriber(p)
				p.config.Lane = nil
			},
			map[string]amqpChange{"sekaliamqp.NewSubscriber": keyLane, "service.NoLane": noLane},
		},
		"no lane with one reader": {
			func(p *amqpProgram) {
				p.amqp.Queue.Arguments = client.Table{"x-single-active-consumer": true}
				p.config.Lane = nil
			},
			map[string]amqpChange{"service.OneLane": func(p *amqpProgram) { p.config.Lane = service.OneLane }},
		},
		"a lane on all instances": {
			func(p *amqpProgram) { p.config.Lane = service.OneLane },
			map[string]amqpChange{"Options.Lane": keyLane, "service.LossOfOrder": allowing(service.LossOfOrder)},
		},
		"the stock publisher": {
			func(p *amqpProgram) {
				p.stockPublisher = true
				p.amqp.Publish.ConfirmDelivery = true
				p.amqp.Publish.ChannelPoolSize = 1
			},
			map[string]amqpChange{
				"sekaliamqp.NewPublisher": func(p *amqpProgram) { p.stockPublisher = false },
				"service.LossUnrouted":    allowing(service.LossUnrouted),
			},
		},
		"the stock marshaler": {
			func(p *amqpProgram) { p.stockSubscriber = true },
			map[string]amqpChange{"rabbit.TextHeaders": stockSubscriber},
		},
		"a delivery limit": {
			func(p *amqpProgram) {
				stockSubscriber(p)
				p.amqp.Queue.Arguments = client.Table{"x-queue-type": "quorum"}
			},
			map[string]amqpChange{
				"sekaliamqp.NewSubscriber":    ownSubscriber,
				"service.LossAtDeliveryLimit": allowing(service.LossAtDeliveryLimit),
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, refusal := startAMQPProgram(t, url, c.fault)

			for words, fix := range c.fixes {
				mentions(t, refusal, words)
				warnings, err := startAMQPProgram(t, url, c.fault, fix)
				if err != nil || warnings != "" {
					t.Errorf("with %s: %v\n%s", words, err, warnings)
				}
			}
		})
	}
}

func TestAnEventGroupIsRefusedUntilItDeclaresItsTypes(t *testing.T) {
	t.Parallel()
	handler := cqrs.NewGroupEventHandler(func(context.Context, *Order) error { return nil })
	withGroup := func() *application {
		a := newApplication(t, sqlite(t), service.Config{})
		a.router.AddConsumerHandler("no group", "refunds", a.pubSub, a.write)

		processor, err := cqrs.NewEventGroupProcessorWithConfig(a.router, cqrs.EventGroupProcessorConfig{
			GenerateSubscribeTopic: func(cqrs.EventGroupProcessorGenerateSubscribeTopicParams) (string, error) { return "orders", nil },
			SubscriberConstructor: func(cqrs.EventGroupProcessorSubscriberConstructorParams) (message.Subscriber, error) {
				return a.pubSub, nil
			},
			Marshaler: cqrs.JSONMarshaler{}, AckOnUnknownEvent: true,
		})
		testkit.Must(t, err)
		testkit.Must(t, processor.AddHandlersGroup("billing", handler))

		return a
	}

	withGroup().wantRefusedStart(`service.DeclareTypes(app, "billing", marshaler, handlers...)`)

	declared := withGroup()
	service.DeclareTypes(declared.App, "billing", cqrs.JSONMarshaler{}, handler)
	testkit.Must(t, declared.Start(t.Context()))
}

func TestAllowLossIsRefusedOnABrokerOfSekali(t *testing.T) {
	t.Parallel()
	_, err := service.Open(t.Context(), sqlite(t), service.InProcess, service.Config{
		Name: "shop", Migrate: true, AllowLoss: service.LossUnrouted,
	})
	mentions(t, err, "AllowLoss applies only to service.Watermill")
}
