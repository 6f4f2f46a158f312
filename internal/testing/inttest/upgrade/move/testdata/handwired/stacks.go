//go:build long

package main

import (
	"context"
	"database/sql"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/move/shop"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// application is a Watermill router whose handlers each have a middleware.Stack.
type application struct {
	*shop.Shop

	pool      *sql.DB
	box       *inbox.Inbox
	router    *message.Router
	publisher middleware.Confirmed // for events, retries and dead letters
	delayer   middleware.Delayer
	delays    []time.Duration
}

// newApplication returns an application whose retries wait among the timers of its outbox.
func newApplication(ctx context.Context, s *shop.Shop, publisher middleware.Confirmed) *application {
	pool, box := open(ctx, s)
	return &application{
		Shop: s, pool: pool, box: box, router: shop.Must(message.NewRouter(message.RouterConfig{}, nil)),
		publisher: publisher, delayer: s.Outbox, delays: storedDelays,
	}
}

func (a *application) stack(c middleware.Config) message.HandlerMiddleware {
	c.Outbox = a.Outbox
	return shop.Must(middleware.NewStack(a.box, a.publisher, middleware.StackConfig{
		Config: c, Delayer: a.delayer, Delays: a.delays, InPlace: time.Nanosecond, MaxAttempts: maxAttempts,
	})).Middleware
}

func (a *application) handleOrders(topic string, from message.Subscriber, stack message.HandlerMiddleware) {
	a.router.AddConsumerHandler("reserve "+topic, topic, from, shop.OnWatermill(a.Reserve)).AddMiddleware(stack)
}

func (a *application) handleMails(from message.Subscriber, stack message.HandlerMiddleware) {
	a.router.AddConsumerHandler("mail", a.Mails, from, shop.OnWatermill(a.Mail)).AddMiddleware(stack)
}

func (a *application) collect(ctx context.Context, topic string, from message.Subscriber) {
	letters := shop.Must(dlq.Open(ctx, a.pool, dlq.Config{Inboxes: map[string]*inbox.Inbox{shop.Name: a.box}}))
	a.router.AddConsumerHandler("letters", topic, from, letters.Collector(dlq.CollectorConfig{}))
}

func (a *application) run(ctx context.Context) error {
	defer a.box.Ended(context.WithoutCancel(ctx))
	stopRelay := relay(ctx, a.Shop, a.publisher)
	defer stopRelay()

	return a.router.Run(ctx)
}

// runStacksOnRabbit has retry queues, and consumers that are not named after their queues.
func runStacksOnRabbit(ctx context.Context, s *shop.Shop) error {
	conn := shop.Must(rabbit.NewConnection(s.BrokerURL, rabbit.ConnectionConfig{}))
	defer conn.Close()
	publisher := shop.Must(rabbit.NewPublisher(conn, rabbit.PublisherConfig{}))
	subscriber := shop.Must(rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topology: topology}))
	shop.Check(subscriber.SubscribeInitialize(s.Mails)) // before the relay starts

	a := newApplication(ctx, s, publisher.ToQueues())
	a.delayer = shop.Must(rabbit.NewDelayer(publisher, topology.RetrySteps))
	a.delays = topology.RetrySteps
	a.handleOrders(s.Orders, subscriber, a.stack(middleware.Config{Consumer: "stock"}))
	a.handleMails(subscriber, a.stack(middleware.Config{Consumer: "mailer"}))

	return a.run(ctx)
}

// runStacksOnWatermillAMQP has one consumer that is named after its handler, and one that is not.
func runStacksOnWatermillAMQP(ctx context.Context, s *shop.Shop) error {
	conn := shop.Must(rabbit.NewConnection(s.BrokerURL, rabbit.ConnectionConfig{}))
	defer conn.Close()
	subscriber := func() message.Subscriber { return shop.Must(amqp.NewSubscriber(s.AMQPConfig(), watermill.NopLogger{})) }

	a := newApplication(ctx, s, shop.Must(rabbit.NewPublisher(conn, rabbit.PublisherConfig{})).ToQueues())
	a.handleOrders(s.Orders, subscriber(), a.stack(middleware.Config{Consumer: "stock"}))
	a.handleMails(subscriber(), a.stack(middleware.Config{ConsumerIsHandler: true}))
	a.collect(ctx, rabbit.DeadLetterQueue(s.Orders), shop.Must(rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{})))

	return a.run(ctx)
}

// runStacksOnWatermillKafka sends the retries of orders through a private topic.
func runStacksOnWatermillKafka(ctx context.Context, s *shop.Shop) error {
	a := newApplication(ctx, s, middleware.Trust(s.KafkaPublisher()))
	stock := a.stack(middleware.Config{Consumer: "stock", Queue: s.Stock})
	a.handleOrders(s.Orders, s.KafkaSubscriber(s.Orders), stock)
	a.handleOrders(s.Stock, s.KafkaSubscriber(s.Stock), stock)
	a.handleMails(s.KafkaSubscriber(s.Mails), a.stack(middleware.Config{ConsumerIsHandler: true}))
	a.collect(ctx, s.Stock+".dlq", s.KafkaSubscriber(s.Stock+".dlq"))

	return a.run(ctx)
}
