package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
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

// serve is one process of a service. After ctx has ended, it returns when the running handlers have finished.
func serve(ctx context.Context, service string, s settings, w *fleet.Child) error {
	db, err := sql.Open(s.Driver, s.Database)
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxOpenConns(concurrency)
	db.SetMaxIdleConns(concurrency) // or the pool reconnects all the time
	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: service, Hooks: w.Hooks(), Logger: w.Log}})
	if err != nil {
		return err
	}
	svc, err := router.New(s.Broker, box, router.Config{
		Topics:      rabbit.PubSub(service), // a queue of its own for each service
		Topology:    &rabbit.Topology{},     // create what is missing
		Concurrency: concurrency,
		Logger:      w.Log,
	})
	if err != nil {
		return err
	}
	w.Watch(svc) // for the report; a service does not need it
	if s.Batch {
		err = svc.HandleBatch(topic, batchHandler(service, s.Release))
	} else {
		err = svc.Handle(topic, handler(service, s.Release)) //nolint:contextcheck // each message brings its own
	}
	if err != nil {
		return err
	}
	return svc.Run(ctx)
}

// handler reads the order, and gets the transaction.
func handler(service, release string) message.NoPublishHandlerFunc {
	return func(msg *message.Message) error {
		var o order
		if err := json.Unmarshal(msg.Payload, &o); err != nil {
			return inbox.Permanent(fmt.Errorf("order cannot be read: %w", err)) // a dead letter at once
		}
		tx, err := inbox.Tx(msg.Context())
		if err != nil {
			return err
		}
		return handlers[service](msg.Context(), tx, o, release)
	}
}
