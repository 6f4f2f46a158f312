package returns

import (
	"context"
	"database/sql"
	"sync"

	"github.com/ThreeDotsLabs/watermill"
	wmamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// A program runs until ctx ends. It calls started with its readiness check.
type program func(ctx context.Context, s *shop, db *sql.DB, started func(ready func() error)) error

// instance is a program that has started, unless err says why not.
type instance struct {
	err   error
	ready func() error
	stop  func()
}

func (s *shop) tryStart(p program) instance {
	db, err := sql.Open("postgres", s.dsn)
	s.must(err)

	ctx, cancel := context.WithCancel(context.Background())
	started := make(chan func() error, 1)
	ended := make(chan error, 1)
	var running sync.WaitGroup
	running.Go(func() {
		defer db.Close()
		err := p(ctx, s, db, func(ready func() error) { started <- ready })
		if err != nil && ctx.Err() == nil {
			s.Logf("the program has ended by itself: %v", err)
		}
		ended <- err
	})

	i := instance{stop: func() { cancel(); running.Wait() }}
	s.Cleanup(i.stop)
	select {
	case i.ready = <-started:
	case i.err = <-ended:
	}
	return i
}

func (s *shop) start(p program) instance {
	s.Helper()
	i := s.tryStart(p)
	s.must(i.err)
	return i
}

func concurrently(p program) program {
	return func(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
		s.concurrency = 4
		return p(ctx, s, db, started)
	}
}

func book[N int | string](ctx context.Context, n N) error {
	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, err = tx.ExecContext(ctx, "INSERT INTO effects (n) VALUES ($1)", n)
	}
	return err
}

func asService(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), s.tap.URL, service.Config{
		Name: "shop", Concurrency: s.concurrency, Migrate: true, Keep: 30 * service.Day,
		NoDeclare: s.noDeclare, Logger: s.log.Logger(),
	})
	if err != nil {
		return err
	}
	defer app.Close()

	service.Handle(app, service.Topic[int]{Name: orders}, book[int], service.Options{})
	if err := app.Start(ctx); err != nil {
		return err
	}
	started(app.Ready)
	<-ctx.Done()
	return app.Stop(context.Background())
}

// asRouter has no table, so it protects its messages only by leaving the queue, and by renewals.
func asRouter(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	box, err := s.openInbox(ctx, db)
	if err != nil {
		return err
	}
	config := router.Config{Logger: s.log.Logger()}
	if s.concurrency > 1 { // the default loop reads ahead
		config.Concurrency = s.concurrency
	}
	r, err := router.New(s.tap.URL, box, config)
	if err != nil {
		return err
	}
	err = r.Handle(orders, func(msg *message.Message) error { return book(msg.Context(), string(msg.Payload)) })
	if err != nil {
		return err
	}

	go func() {
		select {
		case <-r.Watermill().Running():
			started(r.Ready)
		case <-ctx.Done():
		}
	}()
	return r.Run(ctx)
}

// asApplication is a Watermill application on package sekaliamqp. All its messages have one lane.
func asApplication(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), service.Watermill, service.Config{
		Name: "shop", Concurrency: s.concurrency, Migrate: true, Keep: 30 * service.Day, Logger: s.log.Logger(),
		Lane: func(*message.Message) string { return "all" }, AllowLoss: service.LossOfOrder,
	})
	if err != nil {
		return err
	}
	defer app.Close()

	config := wmamqp.NewDurableQueueConfig(s.tap.URL)
	config.Queue.Arguments = s.arguments
	config.Marshaler = rabbit.DefaultMarshaler{}
	config.Consume.Qos.PrefetchCount = 10
	subscriber, err := sekaliamqp.NewSubscriber(config, watermill.NewSlogLogger(s.log.Logger()))
	if err != nil {
		return err
	}
	defer subscriber.Close()

	mill, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return err
	}
	mill.AddConsumerHandler(orders, orders, subscriber, func(msg *message.Message) error {
		return book(msg.Context(), string(msg.Payload))
	})
	if err := app.Start(ctx); err != nil {
		return err
	}
	started(app.Ready)
	<-ctx.Done()
	return app.Stop(context.Background())
}

func (s *shop) connect() *rabbit.Connection {
	conn, _ := rabbit.NewConnection(s.tap.URL, rabbit.ConnectionConfig{Logger: s.log.Logger()}) // the URL is valid
	return conn
}

// asLoop is the loop of the AMQP guide, which consumes again when its channel is closed.
func asLoop(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	box, err := s.openInbox(ctx, db)
	if err != nil {
		return err
	}
	conn := s.connect()
	defer conn.Close()
	config := rabbit.PublisherConfig{Topology: &rabbit.Topology{}}
	if s.noDeclare {
		config.Topology = nil
	}
	letters, err := rabbit.NewPublisher(conn, config)
	if err != nil {
		return err
	}
	defer letters.Close()

	handle, err := rabbit.Handle(ctx, box, rabbit.HandleConfig{Queue: orders, Letters: letters, Logger: s.log.Logger()},
		func(ctx context.Context, d amqp.Delivery) error { return book(ctx, string(d.Body)) })
	if err != nil {
		return err
	}

	own, err := amqp.Dial(s.tap.URL)
	if err != nil {
		return err
	}
	defer own.Close()
	for first := true; ctx.Err() == nil; first = false {
		ch, err := own.Channel()
		if err != nil {
			return err
		}
		deliveries, err := ch.ConsumeWithContext(ctx, orders, "", false, false, false, false, nil)
		if err != nil {
			return err
		}
		if first {
			started(box.Ready)
		}
		for d := range deliveries {
			handle(d)
		}
		if ctx.Err() == nil { // otherwise the client is cancelling the consumer, and a second call can hang
			ch.Close()
		}
	}
	return nil
}

// asBatchLoop is a loop on rabbit.HandleBatch, which consumes by itself.
func asBatchLoop(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	box, err := s.openInbox(ctx, db)
	if err != nil {
		return err
	}
	conn := s.connect()
	defer conn.Close()
	letters, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	if err != nil {
		return err
	}
	defer letters.Close()

	s.inBatches = true
	bookAll := func(ctx context.Context, ds []amqp.Delivery, _ []context.Context) error {
		for _, d := range ds {
			if err := book(ctx, string(d.Body)); err != nil {
				return err
			}
		}
		return nil
	}
	consume, err := rabbit.HandleBatch(ctx, box, rabbit.HandleConfig{Queue: orders, Letters: letters, Logger: s.log.Logger()}, bookAll)
	if err != nil {
		return err
	}

	own, err := amqp.Dial(s.tap.URL)
	if err != nil {
		return err
	}
	defer own.Close()
	ch, err := own.Channel()
	if err != nil {
		return err
	}
	started(box.Ready)
	return consume(ch)
}

// asCollector is the collector of package dlq on a Watermill router.
func asCollector(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	box, err := s.openInbox(ctx, db)
	if err != nil {
		return err
	}
	letters, err := dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}, Logger: s.log.Logger()})
	if err != nil {
		return err
	}
	conn := s.connect()
	defer conn.Close()
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Concurrency: s.concurrency})
	if err != nil {
		return err
	}
	defer sub.Close()

	mill, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return err
	}
	mill.AddConsumerHandler("letters", deadLetters, sub, letters.Collector(dlq.CollectorConfig{}))
	go func() {
		<-mill.Running()
		started(conn.Ready)
	}()
	return mill.Run(ctx)
}
