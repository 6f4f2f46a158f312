//go:build long

// Handwired is the shop on the entry points that release 44de440e was the last to have. It compiles only against that
// release. See shop.Main for its arguments.
package main

import (
	"context"
	"database/sql"
	"errors"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/move/shop"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/rabbit"
)

const maxAttempts = 10_000

var (
	// topology has a retry queue from which messages return while the test runs.
	topology = &rabbit.Topology{RetrySteps: []time.Duration{2 * time.Second}}
	// storedDelays last until the test makes the retries in the database due.
	storedDelays = []time.Duration{time.Hour}
)

func main() {
	shop.Main(shop.Old, map[string]shop.Role{
		"migrate": migrate,
		"produce": produce,

		"router.New":               runRouter,
		"router.NewOn":             runRouterOnKafka,
		"rabbit.Handle":            runLoops,
		"NewStack-rabbit":          runStacksOnRabbit,
		"NewStack-watermill-amqp":  runStacksOnWatermillAMQP,
		"NewStack-watermill-kafka": runStacksOnWatermillKafka,
		"redis":                    runOnRedis,

		"middleware": runMiddleware,
		"reader":     runReader,
	})
}

func migrate(ctx context.Context, s *shop.Shop) error {
	pool := s.Pool()
	return errors.Join(
		pginbox.Migrate(ctx, pool, pginbox.Config{}), outbox.Migrate(ctx, pool), replay.Migrate(ctx, pool),
		dlq.Migrate(ctx, pool), sqlqueue.Migrate(ctx, pool),
	)
}

// open sets the DB and the Outbox of the shop.
func open(ctx context.Context, s *shop.Shop) (*sql.DB, *inbox.Inbox) {
	pool := s.Pool()
	box := shop.Must(pginbox.Open(ctx, pool, pginbox.Config{Config: inbox.Config{Service: shop.Name, Hooks: shop.Hooks}}))
	s.DB = shop.Must(box.DB(inbox.DBConfig{Strict: true}))
	s.Outbox = shop.Must(outbox.Open(ctx, pool, outbox.Config{KeepSent: shop.KeepSent}))

	return pool, box
}

// produce writes the order "unsent" to the outbox, and exits without a relay.
func produce(ctx context.Context, s *shop.Shop) error {
	pool, _ := open(ctx, s)
	tx := shop.Must(pool.BeginTx(ctx, nil))
	order := message.NewMessage("unsent", []byte("unsent"))
	order.Metadata.Set("event_id", "unsent")
	shop.Check(s.Outbox.In(tx).Publish(s.Orders, order))

	return tx.Commit()
}

// relay sends the events of the outbox until stop is called.
func relay(ctx context.Context, s *shop.Shop, to middleware.Confirmed) (stop func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var running sync.WaitGroup
	running.Go(func() { shop.Check(s.Outbox.Relay(ctx, to)) })

	return func() {
		cancel()
		running.Wait()
	}
}

func routerConfig() router.Config {
	return router.Config{Stack: middleware.StackConfig{InPlace: time.Nanosecond, MaxAttempts: maxAttempts}}
}

func runRouter(ctx context.Context, s *shop.Shop) error {
	_, box := open(ctx, s)
	c := routerConfig()
	c.Topology = topology
	c.Outbox = s.Outbox

	return serve(ctx, s, shop.Must(router.New(s.BrokerURL, box, c)))
}

func runRouterOnKafka(ctx context.Context, s *shop.Shop) error {
	pool, box := open(ctx, s)
	transport := shop.Must(kafka.New(s.BrokerURL+"?start=oldest", kafka.Config{Service: shop.Name})) // orders may come first
	b := shop.Must(sqlqueue.Open(ctx, pool, transport, sqlqueue.Config{}))
	defer b.Close()

	c := routerConfig()
	c.Outbox = s.Outbox
	c.PassDeadLetters = true
	c.Stack.Delays = storedDelays

	return serve(ctx, s, shop.Must(router.NewOn(b, box, c)))
}

func serve(ctx context.Context, s *shop.Shop, r *router.Router) error {
	shop.Check(r.Handle(s.Orders, shop.OnWatermill(s.Reserve)))
	shop.Check(r.Handle(s.Mails, shop.OnWatermill(s.Mail)))

	return r.Run(ctx)
}

func runOnRedis(ctx context.Context, s *shop.Shop) error {
	c := routerConfig()
	c.Topology = topology
	r := shop.Must(router.New(s.BrokerURL, s.OpenRedis(ctx), c))
	shop.Check(r.Handle(s.Orders, shop.OnWatermill(s.Notify)))

	return r.Run(ctx)
}

// runLoops runs two loops of amqp091-go, whose consumers are not named after their queues.
func runLoops(ctx context.Context, s *shop.Shop) error {
	_, box := open(ctx, s)
	defer box.Ended(context.WithoutCancel(ctx))
	conn := shop.Must(rabbit.NewConnection(s.BrokerURL, rabbit.ConnectionConfig{}))
	defer conn.Close()
	publisher := shop.Must(rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: topology}))
	client := shop.Must(amqp.Dial(s.BrokerURL))
	defer client.Close()

	var loops sync.WaitGroup
	loop := func(consumer, queue string, fn func(context.Context, []byte) error) {
		c := rabbit.HandleConfig{
			Queue: queue, Consumer: consumer, Letters: publisher, InPlace: time.Nanosecond, MaxAttempts: maxAttempts,
		}
		handle := shop.Must(rabbit.Handle(ctx, box, c, func(ctx context.Context, d amqp.Delivery) error { return fn(ctx, d.Body) }))

		channel := shop.Must(client.Channel())
		shop.Check(channel.Qos(1, 0, false))
		deliveries := shop.Must(channel.ConsumeWithContext(ctx, queue, "", false, false, false, false, nil))
		loops.Go(func() {
			for d := range deliveries {
				handle(d)
			}
		})
	}
	loop("stock", s.Orders, s.Reserve)
	loop("mailer", s.Mails, s.Mail)

	stopRelay := relay(ctx, s, publisher)
	loops.Wait()
	stopRelay()

	return nil
}
