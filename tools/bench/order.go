package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox"
	ordering "github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router"
)

// numbered puts messages into groups of three, whose events are so far apart. With 0, it changes nothing.
func numbered(messages []amqp.Publishing, apart int) []amqp.Publishing {
	for i := 0; apart > 0 && i < len(messages); i++ {
		messages[i].Headers[ordering.GroupHeader] = fmt.Sprint(i/(3*apart), "-", i%apart)
		messages[i].Headers[ordering.NumberHeader] = int64(i/apart%3 + 1)
	}
	return messages
}

// ordered is a service with ordering on pgxinbox. Another group has so many held messages behind a gap.
func ordered(name string, apart, held int) system {
	return system{name: name, database: true, apart: apart, run: func(ctx context.Context, w work) error {
		s := stores["pgxinbox"]
		db, err := s.open(w.Database)
		if err != nil {
			return err
		}
		defer db.Close()
		db.SetMaxIdleConns(workers)

		groups, err := heldBehindGap(ctx, db, w.Queue, held)
		if err != nil {
			return err
		}

		config := inbox.Config{Service: "bench", Logger: errorsOnly}
		config.Hooks.Done = func(_ context.Context, e inbox.Event) {
			if e.Outcome == inbox.Processed {
				w.settle(0)
			}
		}
		box, _, stop, err := s.inbox(ctx, w.Database, workers, sql.LevelReadCommitted, config)
		if err != nil {
			return err
		}
		defer stop()

		svc, err := router.New(w.Broker, box, router.Config{Logger: errorsOnly})
		if err != nil {
			return err
		}
		err = svc.Handle(w.Queue, func(msg *message.Message) error {
			e, err := decode(msg.Payload)
			if err != nil {
				return err
			}
			return s.exec(msg.Context(), update, e.N)
		})
		if err := errors.Join(err, svc.Configure(w.Queue, router.HandlerConfig{Order: groups.By(ordering.Config{})})); err != nil {
			return err
		}
		return svc.Run(ctx)
	}}
}

// heldBehindGap returns a store with nothing but the held messages of one group, which waits for number 1.
func heldBehindGap(ctx context.Context, db *sql.DB, consumer string, held int) (*ordering.Store, error) {
	if err := ordering.Migrate(ctx, db); err != nil {
		return nil, err
	}
	if _, err := db.ExecContext(ctx, "TRUNCATE sekali_order_groups, sekali_order_held"); err != nil {
		return nil, err
	}

	_, err := db.ExecContext(ctx, `INSERT INTO sekali_order_held
		(consumer, group_key, number, digest, message_key, message, held_at)
		SELECT $1, 'stuck', n + 1, '', n::text, repeat('x', 1000)::bytea, now() FROM generate_series(1, $2::int) n`, consumer, held)
	if err != nil {
		return nil, err
	}
	return ordering.Open(ctx, db)
}
