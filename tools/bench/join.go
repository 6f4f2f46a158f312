package main

import (
	"context"
	"database/sql"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
)

// repository is a service on lib/pq that sends the same statement through Inbox.DB, or else through inbox.Tx.
func repository(joins bool) func(ctx context.Context, w work) error {
	return func(ctx context.Context, w work) error {
		s, config := stores["pginbox"], inbox.Config{Service: "bench", Logger: errorsOnly}
		box, _, stop, err := s.inbox(ctx, oneTrip(w.Database), workers, sql.LevelReadCommitted, config)
		if err != nil {
			return err
		}
		defer stop()

		db, err := box.DB(inbox.DBConfig{Strict: true})
		if err != nil {
			return err
		}
		defer db.Close()

		svc, err := router.New(w.Broker, box, router.Config{Logger: errorsOnly})
		if err != nil {
			return err
		}
		err = svc.Handle(w.Queue, func(msg *message.Message) error {
			e, err := decode(msg.Payload)
			if err != nil {
				return err
			}
			if !joins {
				return s.exec(msg.Context(), update, e.N)
			}
			_, err = db.ExecContext(msg.Context(), update, e.N)
			return err
		})
		if err != nil {
			return err
		}

		svc.Watermill().AddMiddleware(w.count)
		return svc.Run(ctx)
	}
}

// count is the middleware that counts settled messages.
func (w work) count(h message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		defer w.settle(0) // the message is committed, and Watermill acks it next
		return h(msg)
	}
}
