package main

import (
	"context"
	"database/sql"
	"sync"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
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
func serveAdopting(ctx context.Context, name string, s settings, w *fleet.Child) error {
	db, err := openPool(s)
	if err != nil {
		return err
	}
	defer db.Close()

	// 1: an event in the old table gets a claim, and is not handled again.
	var store pginbox.Config
	store.Already = func(ctx context.Context, c inbox.Claim) (already bool, err error) {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return false, err
		}
		err = tx.QueryRowContext(ctx, "SELECT EXISTS (SELECT FROM "+handledTable(name)+" WHERE event_id = $1)", c.Key).Scan(&already)
		return already, err
	}

	// 2: at first, the consumer only observes. Its row in the database has the mode, so later starts change
	// nothing.
	config := newConfig(w)
	config.Router.Stack.Mode = inbox.Observe

	var app *service.App
	var writes writeLog
	config.Hooks = adoptionHooks(w, &writes, func() bool { return private.Of(app.Inbox()).Observes(queueOf(name)) })
	if app, err = service.Open(ctx, pginbox.Database(db, store), s.Broker, config); err != nil {
		return err
	}
	defer app.Close()

	service.Handle(app, placed, adoptingHandler(app.DB(), name, s.Release, &writes), service.Options{})
	return w.Serve(ctx, app)
}

// adoptingHandler is the handler of serve, with one more step while old processes run:
//
// 3: it still writes the event into the old table, and does nothing if the event is there already. Old processes
// know nothing of claims. So only this row keeps an old and a new process from handling the same order at the same
// time.
func adoptingHandler(db *sql.DB, name, release string, writes *writeLog) func(ctx context.Context, o order) error {
	return func(ctx context.Context, o order) error {
		writes.note(o.eventID(), false)
		if release == beside {
			first, err := firstTime(ctx, db, name, o.eventID())
			if err != nil || !first {
				return err // nil: the work was done before, so only the claim is committed
			}
		}

		writes.note(o.eventID(), true)
		return handlers[name](ctx, db, o, release)
	}
}

// The rest of this file is for the report: would the inbox have decided as the old table did? A service only
// counts Event.WouldBe.

// writeLog says for each key whether the last run of the handler wrote. Copies of a message take turns in a process.
type writeLog struct{ byKey sync.Map }

func (l *writeLog) note(key string, wrote bool) { l.byKey.Store(key, wrote) }

func (l *writeLog) take(key string) (wrote, ran bool) {
	value, ran := l.byKey.LoadAndDelete(key)
	wrote, _ = value.(bool)
	return wrote, ran
}

func adoptionHooks(w *fleet.Child, writes *writeLog, observes func() bool) inbox.Hooks {
	var told atomic.Bool
	return inbox.Hooks{Done: func(_ context.Context, e inbox.Event) {
		wrote, ran := writes.take(e.Claim.Key)
		out := e.Outcome
		if out == inbox.Processed && ran {
			switch skips := e.WouldBe == inbox.Duplicate; {
			case skips && wrote:
				w.Tell(lineWouldLose)
			case skips:
				w.Tell(lineWouldSkip)
			}
			if !wrote {
				out = inbox.Duplicate
			}
		}
		w.TellOutcome(out)
		if !observes() && told.CompareAndSwap(false, true) {
			w.Tell(lineEnforces)
		}
	}}
}
