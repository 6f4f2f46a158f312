package returns

import (
	"context"
	"database/sql"
	"sync"

	"github.com/ThreeDotsLabs/watermill"
	wmamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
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
	ended <-chan error // has the program's result, unless err has it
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

	i := instance{ended: ended, stop: func() { cancel(); running.Wait() }}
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

func (s *shop) config() service.Config {
	return service.Config{
		Name: "shop", Concurrency: s.concurrency, Migrate: true, Keep: 30 * service.Day, Logger: s.log.Logger(),
	}
}

// serve runs a service until ctx ends.
func serve(ctx context.Context, app *service.App, started func(func() error)) error {
	if err := app.Start(ctx); err != nil {
		return err
	}
	started(app.Ready)
	<-ctx.Done()

	return app.Stop(context.Background())
}

func (s *shop) openService(ctx context.Context, db *sql.DB) (*service.App, error) {
	config := s.config()
	config.NoDeclare = s.noDeclare

	return service.Open(ctx, pginbox.Database(db, pginbox.Config{}), s.tap.URL, config)
}

func asService(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	app, err := s.openService(ctx, db)
	if err != nil {
		return err
	}
	defer app.Close()

	service.Handle(app, service.Topic[int]{Name: orders}, book[int], service.Options{})

	return serve(ctx, app, started)
}

func asBatchService(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	app, err := s.openService(ctx, db)
	if err != nil {
		return err
	}
	defer app.Close()

	s.inBatches = true
	service.HandleBatch(app, service.Topic[int]{Name: orders}, func(ctx context.Context, numbers []int) error {
		for _, n := range numbers {
			if err := book(ctx, n); err != nil {
				return err
			}
		}
		return nil
	}, service.Options{})

	return serve(ctx, app, started)
}

// asApplication is a Watermill application on package sekaliamqp.
func asApplication(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	config := wmamqp.NewDurableQueueConfig(s.tap.URL)
	config.Queue.Arguments = s.arguments
	config.Marshaler = rabbit.DefaultMarshaler{}
	config.Consume.Qos.PrefetchCount = 10
	subscriber, err := sekaliamqp.NewSubscriber(config, watermill.NewSlogLogger(s.log.Logger()))
	if err != nil {
		return err
	}
	defer subscriber.Close()

	return s.serveRouter(ctx, db, subscriber, started)
}

// asRouter is a Watermill application on a rabbit.Subscriber. That subscriber knows no table, so it protects its
// messages only by leaving the queue, and by renewals.
func asRouter(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	conn := s.connect()
	defer conn.Close()
	subscriber, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Prefetch: rabbit.ReadAhead})
	if err != nil {
		return err
	}
	defer subscriber.Close()

	return s.serveRouter(ctx, db, subscriber, started)
}

// serveRouter runs a Watermill application until ctx ends. All its messages have one lane.
func (s *shop) serveRouter(ctx context.Context, db *sql.DB, subscriber message.Subscriber, started func(func() error)) error {
	config := s.config()
	config.Lane = func(*message.Message) string { return "all" }
	config.AllowLoss = service.LossOfOrder
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), service.Watermill, config)
	if err != nil {
		return err
	}
	defer app.Close()

	mill, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return err
	}
	mill.AddConsumerHandler(orders, orders, subscriber, func(msg *message.Message) error {
		return book(msg.Context(), string(msg.Payload))
	})

	return serve(ctx, app, started)
}

func (s *shop) connect() *rabbit.Connection {
	conn, _ := rabbit.NewConnection(s.tap.URL, rabbit.ConnectionConfig{Logger: s.log.Logger()}) // the URL is valid
	return conn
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
