package recovery

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// Notice is how long a running instance may still act on the phase before. Handlers that began by then can finish.
	Notice = 1500 * time.Millisecond
	// PollEvery is the age at which the phase is read again.
	PollEvery = Notice / 3
	// readTimeout includes the wait for a connection: a busy pool is no outage.
	readTimeout = time.Minute
)

// ErrInProgress is in the errors of everything that a phase forbids.
var ErrInProgress = errors.New("the database is being recovered after a restore")

// Err says why work waits in a phase, and is nil for Done.
func (p Phase) Err() error {
	if p == Done {
		return nil
	}

	err := fmt.Errorf("%w (phase %s): finish that with sekali recover", ErrInProgress, p)
	if p == Hold { // a service that misses its claims begins this phase by itself
		return fmt.Errorf("%w. %s", err, advice.AfterReset)
	}

	return err
}

// Admits reports whether the handler of a message may run. A phase of a later release admits none.
func (p Phase) Admits(replayed bool) bool { return p == Done || p == Replay && replayed }

// watch is the latest restore, as far as a process knows.
type watch struct {
	mu      sync.Mutex
	restore Restore
	at      time.Time       // before it was read
	reading *reading        // nil while nothing reads it
	check   sqldb.IdleCheck // belongs to the reading

	notify    sync.Mutex // one change at a time
	listeners map[string]func(Phase)
}

type reading struct {
	done chan struct{}
	err  error
}

// Restore returns the latest restore as it was at most Notice ago. It asks the database only now and then, and waits
// for it only if it has not been called for a while. Without the setting, there is none.
//
// It needs a connection then, so do not call it in a transaction: see Known. Now can be much older.
func (l *Link) Restore(ctx context.Context) (Restore, error) {
	if !l.follows() {
		return Restore{Phase: Done}, nil
	}

	return l.RestoreSince(ctx, time.Now().Add(-Notice))
}

// Check returns an error during a recovery, and if it is not known whether there is one.
func (l *Link) Check(ctx context.Context) error {
	r, err := l.Restore(ctx)
	if err != nil {
		return err
	}

	return r.Phase.Err()
}

// CheckCommits is Check for this moment, after a new search for lost commits.
func (l *Link) CheckCommits(ctx context.Context) error {
	if !l.follows() {
		return nil
	}
	if w := l.losses.Load(); w != nil {
		w.mu.Lock()
		w.checked = time.Time{}
		w.idle = sqldb.IdleCheck{} // it may have an earlier answer
		w.mu.Unlock()
	}

	r, err := l.RestoreSince(ctx, time.Now())
	if err != nil {
		return err
	}

	return r.Phase.Err()
}

// RestoreSince is Restore as it was at a time, or later.
func (l *Link) RestoreSince(ctx context.Context, since time.Time) (Restore, error) {
	w := &l.watch
	for {
		w.mu.Lock()
		restore, fresh := w.restore, !w.at.Before(since)
		if w.reading == nil && (!fresh || time.Since(w.at) > PollEvery) {
			w.reading = &reading{done: make(chan struct{})}
			go l.read(w.reading) //nolint:contextcheck,gosec // others wait for it, too
		}
		r := w.reading
		w.mu.Unlock()
		if fresh {
			return restore, nil
		}

		select {
		case <-ctx.Done():
			return Restore{}, &driver.Error{Op: "read sekali_restores", Class: driver.Cancelled, Err: context.Cause(ctx)}
		case <-r.done:
		}
		if r.err != nil {
			return Restore{}, &driver.Error{Op: "read sekali_restores", Class: driver.Down, Err: r.err}
		}
	}
}

// Known returns the latest restore that was read, and whether that was at most Notice ago. It never waits.
func (l *Link) Known() (r Restore, fresh bool) {
	if !l.follows() {
		return Restore{Phase: Done}, true
	}

	l.watch.mu.Lock()
	defer l.watch.mu.Unlock()
	if l.watch.at.IsZero() {
		return Restore{Phase: Done}, false
	}

	return l.watch.restore, time.Since(l.watch.at) <= Notice
}

// Listen calls fn with the known phase, and then with each new one. It replaces the func of the same name.
func (l *Link) Listen(name string, fn func(Phase)) {
	w := &l.watch
	w.notify.Lock()
	defer w.notify.Unlock()
	if w.listeners == nil {
		w.listeners = make(map[string]func(Phase))
	}

	w.listeners[name] = fn
	known, _ := l.Known()
	fn(known.Phase)
}

func (l *Link) read(r *reading) {
	ctx, cancel := context.WithTimeout(context.Background(), readTimeout)
	defer cancel()
	defer close(r.done)

	restore, _ := l.Known()
	store, err := l.Store(ctx)
	at, latest := time.Now(), false
	if err == nil {
		latest, err = store.isLatest(ctx, &l.watch.check, restore)
	}
	if err == nil && !latest {
		err = store.DB.Poll(ctx, func(q *sqldb.Tx) { at = time.Now(); restore = store.RestoreIn(q) })
	}
	missed := false
	if err == nil { // after an outage, nothing runs before the latest commits are checked
		missed, err = l.losses.Load().missedSince(ctx, at)
	}
	if missed {
		restore, err = store.Restore(ctx)
	}

	w := &l.watch
	w.notify.Lock()
	defer w.notify.Unlock()
	before, _ := l.Known()

	w.mu.Lock()
	if w.reading, r.err = nil, err; err == nil {
		w.restore, w.at = restore, at
	}
	w.mu.Unlock()

	if err == nil && restore.Phase != before.Phase {
		l.announce(ctx, restore.Phase)
	}
}

// announce logs a new phase, and calls the listeners. The caller holds notify.
func (l *Link) announce(ctx context.Context, p Phase) {
	const fix = "; sekali recover ends this"
	switch p {
	case Done:
		l.Logger.InfoContext(ctx, "the recovery has ended: deferred messages and timers follow")
	case Replay:
		l.Logger.WarnContext(ctx, "recovery after a restore: only replayed messages are handled, and others are deferred"+fix)
	default:
		l.Logger.WarnContext(ctx, "recovery after a restore: handlers, timers and numbered messages wait"+fix,
			"hint", advice.AfterReset)
	}

	for _, fn := range l.watch.listeners {
		fn(p)
	}
}
