//go:build long

// Successor is the shop that replaces the program in testdata/handwired. See shop.Main for its arguments.
package main

import (
	"context"
	"errors"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	stock "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/move/shop"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	_ "github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func main() {
	shop.Main(shop.New, map[string]shop.Role{
		"service":    runService,
		"sekaliamqp": runOnSekaliAMQP,
		"redis":      runOnRedis,
		"middleware": runMiddleware,
		"reader":     runReader,

		// These run on watermill-kafka, and differ in what they do about the private topic of the stack.
		"forgetful": func(ctx context.Context, s *shop.Shop) error { return runOnKafka(ctx, s, nil, s.Orders) },
		"draining":  func(ctx context.Context, s *shop.Shop) error { return runOnKafka(ctx, s, nil, s.Orders, s.Stock) },
		"drained":   func(ctx context.Context, s *shop.Shop) error { return runOnKafka(ctx, s, []string{s.Stock}, s.Orders) },
	})
}

func newConfig() service.Config {
	return service.Config{Name: shop.Name, Migrate: true, KeepSent: shop.KeepSent, Hooks: shop.Hooks}
}

// attach returns a router without other middleware, so its failed messages become stored retries.
func attach(ctx context.Context, s *shop.Shop, c service.Config) (*message.Router, *service.App) {
	c.Lane = service.NoLane
	r := shop.Must(message.NewRouter(message.RouterConfig{}, nil))
	once := shop.Must(middleware.Attach(ctx, r, pginbox.Database(s.Pool(), pginbox.Config{}), c))
	r.AddMiddleware(once.Middleware)
	s.DB = once.DB()
	s.Outbox = once.Outbox()

	return r, once
}

// runService names no consumer.
func runService(ctx context.Context, s *shop.Shop) error {
	app := shop.Must(service.Open(ctx, pginbox.Database(s.Pool(), pginbox.Config{}), s.BrokerURL, newConfig()))
	s.DB = app.DB()
	s.Outbox = app.Outbox()

	service.Handle(app, service.Topic[[]byte]{Name: s.Orders}, s.Reserve, service.Options{})
	service.Handle(app, service.Topic[[]byte]{Name: s.Mails}, s.Mail, service.Options{})

	return errors.Join(app.Run(ctx), app.Close())
}

// runOnSekaliAMQP keeps the names of the handlers, and names no consumer.
func runOnSekaliAMQP(ctx context.Context, s *shop.Shop) error {
	r, once := attach(ctx, s, newConfig())
	once.Publisher("default", shop.Must(sekaliamqp.NewPublisher(s.AMQPConfig(), nil)))
	subscriber := shop.Must(sekaliamqp.NewSubscriber(s.AMQPConfig(), nil))

	r.AddConsumerHandler("reserve "+s.Orders, s.Orders, subscriber, shop.OnWatermill(s.Reserve))
	r.AddConsumerHandler("mail", s.Mails, subscriber, shop.OnWatermill(s.Mail))

	return errors.Join(r.Run(ctx), once.Close())
}

// runOnKafka gives the consumer "stock" a handler for each of the topics.
func runOnKafka(ctx context.Context, s *shop.Shop, alongside []string, topics ...string) error {
	c := newConfig()
	c.Alongside = alongside
	c.Handlers = make(map[string]service.HandlerConfig)
	for _, topic := range topics {
		c.Handlers["reserve "+topic] = service.HandlerConfig{Consumer: "stock"}
	}
	r, once := attach(ctx, s, c)
	once.Publisher("default", s.KafkaPublisher())

	for _, topic := range topics {
		r.AddConsumerHandler("reserve "+topic, topic, s.KafkaSubscriber(topic), shop.OnWatermill(s.Reserve))
	}
	r.AddConsumerHandler("mail", s.Mails, s.KafkaSubscriber(s.Mails), shop.OnWatermill(s.Mail))

	return errors.Join(r.Run(ctx), once.Close())
}

// runOnRedis leaves retries and dead letters to Watermill's middleware.
func runOnRedis(ctx context.Context, s *shop.Shop) error {
	conn := shop.Must(rabbit.NewConnection(s.BrokerURL, rabbit.ConnectionConfig{}))
	defer conn.Close()
	publisher := shop.Must(rabbit.NewPublisher(conn, rabbit.PublisherConfig{}))
	subscriber := shop.Must(rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{}))

	poison := shop.Must(stock.PoisonQueue(publisher, rabbit.DeadLetterQueue(s.Orders)))
	retry := stock.Retry{MaxRetries: 10, InitialInterval: 100 * time.Millisecond, Multiplier: 1, Logger: watermill.NopLogger{}}
	once := shop.Must(middleware.NewIdempotent(s.OpenRedis(ctx), middleware.Config{}))

	r := shop.Must(message.NewRouter(message.RouterConfig{}, nil))
	r.AddMiddleware(poison, retry.Middleware, once.Middleware)
	r.AddConsumerHandler("notify", s.Orders, subscriber, shop.OnWatermill(s.Notify))

	return r.Run(ctx)
}
