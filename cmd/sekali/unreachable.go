package main

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/backoff"
	"github.com/sekali-mq/sekali/internal/ops"
)

// tolerantCommands go on without a database that does not answer, and say so.
var tolerantCommands = []string{"sekali status", "sekali explain", "sekali pause", "sekali resume", "sekali console"}

// inboxes opens the inboxes that were named. A tolerant command needs only one of them.
func (a *app) inboxes(ctx context.Context) (opened []openInbox, err error) {
	all, err := a.sources()
	if err != nil {
		return nil, err
	}

	for _, o := range all {
		what := "inbox " + o.name
		if slices.ContainsFunc(a.unreachable, func(u ops.Unknown) bool { return u.What == what }) {
			continue
		}

		switch err := a.open(ctx, &o, source.Options{Logger: a.logger()}); {
		case err == nil:
			opened = append(opened, o)
		case len(all) == 1:
			return nil, err
		case !a.tolerant:
			return nil, fmt.Errorf("%w; to work with another inbox, choose it with --in NAME", err)
		default:
			a.unreachable = append(a.unreachable, ops.Unknown{What: what, Err: err})
		}
	}
	if len(opened) == 0 {
		a.warnUnknown(a.unreachable)
		return nil, failf("no inbox answers")
	}

	return opened, nil
}

// reopenEvery is how often the console tries the databases that it could not open.
const reopenEvery = 2 * time.Second

// reopen replaces the console's system whenever more of it answers, until all of it does or ctx ends.
func (a *app) reopen(ctx context.Context, current *atomic.Pointer[ops.System]) {
	for len(current.Load().Unknown) > 0 && backoff.Sleep(ctx, reopenEvery) == nil {
		try := newApp(a.stdin, a.stdout, a.stderr, nil)
		try.env, try.flags, try.deprecated, try.tolerant = a.env, a.flags, a.deprecated, true

		if l, err := try.letters(ctx); err == nil {
			if s, before := try.system(ctx, l), current.Load(); len(s.Unknown) < len(before.Unknown) {
				s.Broker = before.Broker
				current.Store(s)
				a.opened = append(a.opened, try.opened...)
				continue
			}
		}

		for _, c := range try.opened {
			_ = c.Close()
		}
	}
}

// serveSystem serves the console, and reconnects meanwhile.
func (a *app) serveSystem(ctx context.Context, address string, page *console.Handler, system *ops.System) error {
	var current atomic.Pointer[ops.System]
	current.Store(system)

	var reopening sync.WaitGroup
	defer reopening.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	reopening.Go(func() { a.reopen(ctx, &current) })

	return a.serve(ctx, address, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page.For(ops.Visit{System: current.Load()}).ServeHTTP(w, r)
	}))
}
