package main

import (
	"context"
	"database/sql"
	"strings"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/activemq"
)

// framesAbove are the names of the functions above the first handler that ran, see path.
var framesAbove atomic.Pointer[[]string]

// sekali is a service on router.New, or on ActiveMQ for a STOMP URL. If returns is set, its handler returns a message. observe adds
// hooks to the inbox, and a middleware; nil adds none.
func sekali(name string, returns bool, observe func(c *inbox.Config) (message.HandlerMiddleware, error)) func(ctx context.Context, w work) error {
	return func(ctx context.Context, w work) error {
		s := stores[name]
		if s.driver == "postgres" {
			w.Database = oneTrip(w.Database)
		}
		config := inbox.Config{Service: "bench", Logger: errorsOnly}
		around := func(h message.HandlerFunc) message.HandlerFunc { return h }
		if observe != nil {
			var err error
			if around, err = observe(&config); err != nil {
				return err
			}
		}
		box, db, stop, err := s.inbox(ctx, w.Database, workers, sql.LevelReadCommitted, config)
		if err != nil {
			return err
		}
		defer stop()
		write := func(ctx context.Context, n int) error { return s.exec(ctx, update, n) }
		if db != nil { // as the recipe by hand; pgx does it by itself
			prepared, err := db.PrepareContext(ctx, update)
			if err != nil {
				return err
			}
			write = func(ctx context.Context, n int) error {
				stmt, err := inbox.Stmt(ctx, prepared)
				if err == nil {
					_, err = stmt.ExecContext(ctx, n)
				}
				return err
			}
		}
		c := router.Config{Logger: errorsOnly}
		onActiveMQ := strings.HasPrefix(w.Broker, "stomp")
		if returns || onActiveMQ { // there, retries wait in the outbox
			db, err := s.open(w.Database)
			if err != nil {
				return err
			}
			defer db.Close()
			if c.Outbox, err = outbox.Open(ctx, db, outbox.Config{Logger: errorsOnly}); err != nil {
				return err
			}
		}
		newRouter := router.New
		if onActiveMQ {
			on, err := activemq.New(w.Broker, activemq.Config{Logger: errorsOnly})
			if err != nil {
				return err
			}
			defer func() { _ = on.Close() }()
			newRouter = func(string, *inbox.Inbox, router.Config) (*router.Router, error) { return router.NewOn(on, box, c) }
		}
		svc, err := newRouter(w.Broker, box, c)
		if err != nil {
			return err
		}
		handle := func(msg *message.Message) error {
			if framesAbove.Load() == nil {
				noteFrames()
			}
			e, err := decode(msg.Payload)
			if err != nil {
				return err
			}
			return write(msg.Context(), e.N)
		}
		if returns {
			err = svc.HandleAndPublish(w.Queue, returned(w.Queue), func(msg *message.Message) ([]*message.Message, error) {
				return []*message.Message{message.NewMessage("", msg.Payload)}, handle(msg)
			})
		} else {
			err = svc.Handle(w.Queue, handle)
		}
		if err != nil {
			return err
		}
		svc.Watermill().AddMiddleware(around, w.count)
		return svc.Run(ctx)
	}
}

// returned is the queue of the messages that a handler returns.
func returned(queue string) string { return queue + ".returned" }
