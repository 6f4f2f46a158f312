package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// Releases of a service on its way into the inbox.
const (
	byHand = "by hand" // only the old table
	beside = "beside"  // claims, and rows in the old table
	after  = "after"   // claims; the old table is only read
)

// serveAdopting is one process of a service that moves from a table of handled events to Sekali. The numbers show
// what differs from serve.
func serveAdopting(ctx context.Context, service string, s settings, w *fleet.Child) error {
	db, err := sql.Open(s.Driver, s.Database)
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxOpenConns(concurrency)
	db.SetMaxIdleConns(concurrency)
	queue := queueOf(service)
	var box *inbox.Inbox
	box, err = pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{
		Service: service, Logger: w.Log,
		Hooks: adoptionHooks(w, func() bool { return private.Of(box).Observes(queue) }),
		// 1: an event in the old table gets a claim, and is not handled again.
		Already: func(ctx context.Context, c inbox.Claim) (already bool, err error) {
			tx, err := inbox.Tx(ctx)
			if err != nil {
				return false, err
			}
			err = tx.QueryRowContext(ctx, "SELECT EXISTS (SELECT FROM "+handledTable(service)+" WHERE event_id = $1)", c.Key).Scan(&already)
			return already, err
		},
	}})
	if err != nil {
		return err
	}
	// 2: at first, the consumer only observes. Its row in the database has the mode, so later starts change
	// nothing.
	svc, err := router.New(s.Broker, box, router.Config{
		Topics: rabbit.PubSub(service), Topology: &rabbit.Topology{}, Concurrency: concurrency, Logger: w.Log,
		Stack: middleware.StackConfig{Config: middleware.Config{Mode: inbox.Observe}},
	})
	if err != nil {
		return err
	}
	w.Watch(svc)
	svc.Watermill().AddMiddleware(noteWrites)
	if err := svc.Handle(topic, adoptingHandler(service, s.Release)); err != nil { //nolint:contextcheck // each message brings its own
		return err
	}
	return svc.Run(ctx)
}

// adoptingHandler is handler, with one more step while old processes run:
//
// 3: it still writes the event into the old table, and does nothing if the event is there already. Old processes
// know nothing of claims. So only this row keeps an old and a new process from handling the same order at the same
// time.
func adoptingHandler(service, release string) message.NoPublishHandlerFunc {
	return func(msg *message.Message) error {
		ctx := msg.Context()
		var o order
		if err := json.Unmarshal(msg.Payload, &o); err != nil {
			return inbox.Permanent(fmt.Errorf("order cannot be read: %w", err))
		}
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		writes(ctx, false)
		if release == beside {
			first, err := firstTime(ctx, tx, service, msg.Metadata.Get("event_id"))
			if err != nil || !first {
				return err // nil: the work was done before, so only the claim is committed
			}
		}
		writes(ctx, true)
		return handlers[service](ctx, tx, o, release)
	}
}

// The rest of this file is for the report: would the inbox have decided as the old table did? A service only
// counts Event.WouldBe.

type wroteKey struct{}

// noteWrites adds a place to the context of each message, where the handler notes whether it wrote.
func noteWrites(h message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		msg.SetContext(context.WithValue(msg.Context(), wroteKey{}, new(bool)))
		return h(msg)
	}
}

func writes(ctx context.Context, yes bool) {
	if wrote, ok := ctx.Value(wroteKey{}).(*bool); ok {
		*wrote = yes
	}
}

func adoptionHooks(w *fleet.Child, observes func() bool) inbox.Hooks {
	var told atomic.Bool
	return inbox.Hooks{Done: func(ctx context.Context, e inbox.Event) {
		wrote, ok := ctx.Value(wroteKey{}).(*bool)
		out := e.Outcome
		if out == inbox.Processed && ok {
			switch skips := e.WouldBe == inbox.Duplicate; {
			case skips && *wrote:
				w.Tell(lineWouldLose)
			case skips:
				w.Tell(lineWouldSkip)
			}
			if !*wrote {
				out = inbox.Duplicate
			}
		}
		w.Tell(out.String())
		if !observes() && told.CompareAndSwap(false, true) {
			w.Tell(lineEnforces)
		}
	}}
}
