package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// openRouter wires the shop with package router.
func openRouter(ctx context.Context) (*shop, error) {
	db, box, err := openInbox(ctx, inbox.Config{Service: "shop", Hooks: inbox.Hooks{Done: done}})
	if err != nil {
		return nil, err
	}
	if *migrate {
		if err := errors.Join(outbox.Migrate(ctx, db), calls.Migrate(ctx, db), dlq.Migrate(ctx, db)); err != nil {
			return nil, err
		}
	}

	s := &shop{}
	if s.outbox, err = outbox.Open(ctx, db, outboxConfig()); err != nil {
		return nil, err
	}
	ledger, err := calls.Open(ctx, db)
	if err != nil {
		return nil, err
	}

	s.serve = func(ctx context.Context) error { return s.serveRouter(ctx, box, ledger) }
	s.letters, err = dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}})
	return s, err
}

func openInbox(ctx context.Context, c inbox.Config) (db *sql.DB, box *inbox.Inbox, err error) {
	if *driver == "pgx" {
		pool, err := pgxpool.New(ctx, *dsn)
		if err != nil {
			return nil, nil, err
		}
		box, err = openStore(ctx, pool, pgxinbox.Config{Config: c}, pgxinbox.Migrate, pgxinbox.Open)
		return stdlib.OpenDBFromPool(pool), box, err
	}

	if db, err = openSQL(); err != nil {
		return nil, nil, err
	}

	switch *driver {
	case "postgres":
		box, err = openStore(ctx, db, pginbox.Config{Config: c}, pginbox.Migrate, pginbox.Open)
	case "mysql":
		box, err = openStore(ctx, db, mysqlinbox.Config{Config: c}, mysqlinbox.Migrate, mysqlinbox.Open)
	default:
		box, err = openStore(ctx, db, sqliteinbox.Config{Config: c}, sqliteinbox.Migrate, sqliteinbox.Open)
	}
	return db, box, err
}

func openStore[DB, Config any](ctx context.Context, db DB, c Config,
	migrateTables func(context.Context, DB, Config) error,
	openTables func(context.Context, DB, Config) (*inbox.Inbox, error),
) (*inbox.Inbox, error) {
	if *migrate {
		if err := migrateTables(ctx, db, c); err != nil {
			return nil, err
		}
	}
	return openTables(ctx, db, c)
}

func (s *shop) serveRouter(ctx context.Context, box *inbox.Inbox, ledger *calls.Ledger) error {
	conn, err := rabbit.NewConnection(*broker, rabbit.ConnectionConfig{})
	if err != nil {
		return err
	}
	defer conn.Close()

	c := routerConfig()
	c.Outbox, c.Calls = s.outbox, ledger
	svc, err := router.New(*broker, box, c)
	if err != nil {
		return err
	}

	err = errors.Join(
		svc.Handle("orders", s.order),
		svc.Handle("events", event),
		svc.HandleCall("charges", "events", callConfig, charge),
	)
	if err != nil {
		return err
	}

	go func() {
		<-svc.Watermill().Running() // the queues exist
		fmt.Println("ready")
		if err := s.collect(ctx, conn); err != nil && ctx.Err() == nil {
			log.Fatal(err)
		}
	}()
	return svc.Run(ctx)
}

func (s *shop) collect(ctx context.Context, conn *rabbit.Connection) error {
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{})
	if err != nil {
		return err
	}
	collectors, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return err
	}

	for _, queue := range []string{"orders", "events", "charges"} {
		collectors.AddConsumerHandler(queue, rabbit.DeadLetterQueue(queue), sub, s.letters.Collector(dlq.CollectorConfig{}))
	}
	return collectors.Run(ctx)
}
