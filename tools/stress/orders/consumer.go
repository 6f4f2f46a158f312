package main

import (
	"context"
	"database/sql"
	"errors"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// concurrency is how many orders one process handles at once. Each of them needs a connection of the pool.
const concurrency = 8

// flawed is the release of the stock service that has a bug, see -poison. The other one is "".
const flawed = "flawed"

// A handler does not look for duplicates. It writes through the transaction of the claim, and returns errors.
var handlers = map[string]func(ctx context.Context, tx inbox.DBTX, o order, release string) error{
	"stock": func(ctx context.Context, tx inbox.DBTX, o order, release string) error {
		if o.Gift && release == flawed {
			return inbox.Permanent(errors.New("gift wrap is not in stock")) // a dead letter at once
		}
		_, err := tx.ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", o.Item)
		return err
	},
	"mail": func(ctx context.Context, tx inbox.DBTX, o order, _ string) error {
		_, err := tx.ExecContext(ctx, "INSERT INTO mails (order_id, item) VALUES ($1, $2)", o.ID, o.Item)
		return err
	},
}

var placed = service.Topic[order]{Name: topic}

// serve is one process of a service. After ctx has ended, it returns when the running handlers have finished.
func serve(ctx context.Context, name string, s settings, w *fleet.Child) error {
	db, err := openPool(s)
	if err != nil {
		return err
	}
	defer db.Close()
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), s.Broker, newConfig(w))
	if err != nil {
		return err
	}
	defer app.Close()

	addHandler(app, name, s)
	return w.Serve(ctx, app)
}

func openPool(s settings) (*sql.DB, error) {
	const connections = concurrency + 4 // also for the service's background jobs
	db, err := sql.Open(s.Driver, s.Database)
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections) // or the pool reconnects all the time

	return db, nil
}

func newConfig(w *fleet.Child) service.Config {
	config := w.Config()
	config.Concurrency = concurrency
	for other := range handlers { // they share the database and the topic
		if other != config.Name {
			config.Alongside = append(config.Alongside, other)
		}
	}

	return config
}

func addHandler(app *service.App, name string, s settings) {
	if s.Batch {
		service.HandleBatch(app, placed, batchHandler(app.DB(), name, s.Release), service.Options{})
		return
	}

	service.Handle(app, placed, func(ctx context.Context, o order) error {
		return handlers[name](ctx, app.DB(), o, s.Release)
	}, service.Options{})
}
