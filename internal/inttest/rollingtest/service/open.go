package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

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
)

const connections = 8

type shop struct {
	inbox   *inbox.Inbox
	outbox  *outbox.Outbox
	ledger  *calls.Ledger
	letters *dlq.Letters
}

func open(ctx context.Context) (*shop, error) {
	db, box, err := openInbox(ctx, inbox.Config{Service: "shop", Hooks: inbox.Hooks{Done: done}})
	if err != nil {
		return nil, err
	}
	if *migrate {
		if err := errors.Join(outbox.Migrate(ctx, db), calls.Migrate(ctx, db), dlq.Migrate(ctx, db)); err != nil {
			return nil, err
		}
	}

	s := &shop{inbox: box}
	if s.outbox, err = outbox.Open(ctx, db, outbox.Config{Hooks: outbox.Hooks{Publish: relayed}}); err != nil {
		return nil, err
	}
	if s.ledger, err = calls.Open(ctx, db); err != nil {
		return nil, err
	}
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

	if db, err = sql.Open(*driver, *dsn); err != nil {
		return nil, nil, err
	}
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)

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

func done(_ context.Context, e inbox.Event) {
	if e.Outcome == inbox.Processed {
		crashIfAsked("before the ack")
	}
	if e.Outcome == inbox.Duplicate {
		fmt.Println("skipped", e.Claim.Key)
	}
}

func relayed(_ []string, msgs []*message.Message) func([]error) {
	for _, msg := range msgs {
		msg.Metadata.Set("relay", *build)
	}
	return func([]error) { crashIfAsked("after the relay's publish") }
}
