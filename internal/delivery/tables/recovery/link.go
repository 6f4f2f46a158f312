package recovery

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Link leads from an outbox to the tables in its database.
type Link struct {
	// Keep is outbox.Config.KeepSent. If it is positive, IDs and call keys are derived.
	Keep time.Duration
	// Owner is outbox.Config.Owner.
	Owner string
	// Database is the random name of the outbox's database. A restore keeps it.
	Database string
	// InTest leaves out what runs on a timer, because a test kit controls each statement: there is no restore, no
	// subscription and no receipt.
	InTest bool

	Pool   *sql.DB
	Outbox *sqldb.DB // on the Pool
	MySQL  bool      // which hides a table from a user without privileges on it
	Logger *slog.Logger
	// Environment says what a copy of the database withholds. It may be nil.
	Environment *environment.Watch

	store     atomic.Pointer[Store]
	inUse     atomic.Bool // see StoreInUse
	recorder  atomic.Pointer[history.Recorder]
	watch     watch
	losses    atomic.Pointer[LossWatch] // of a service
	receipts  receipts
	consumers sync.Map    // the *registered ones, by name
	unused    atomic.Bool // the tables were, at the first registration without the setting
}

// On reports whether the setting is on. l may be nil.
func (l *Link) On() bool { return l != nil && l.Keep > 0 }

// CopyWatch returns Environment. l may be nil.
func (l *Link) CopyWatch() *environment.Watch {
	if l == nil {
		return nil
	}

	return l.Environment
}

// ShowJobsIn shows the failures of the outbox's background jobs in the heartbeat of an instance. l may be nil.
func (l *Link) ShowJobsIn(recorder *history.Recorder) {
	if l != nil {
		l.recorder.Store(recorder)
	}
}

// Job returns a background job of the outbox, or nil before ShowJobsIn.
func (l *Link) Job(part history.Part, subject string) *history.Job {
	return l.recorder.Load().Job(part, subject)
}

// follows reports whether this process takes part in recoveries.
func (l *Link) follows() bool { return l.On() && !l.InTest }

// Store opens the tables at its first success, so they may be created later. If l is nil, the error is ErrNoTable.
func (l *Link) Store(ctx context.Context) (*Store, error) {
	if l == nil {
		return nil, ErrNoTable
	}
	if s := l.store.Load(); s != nil {
		return s, nil
	}

	s, err := Open(ctx, l.Pool)
	if err == nil {
		l.store.Store(s)
	}
	if l.MySQL && errors.Is(err, ErrNoTable) {
		err = cmp.Or(sqldb.CheckHidden(ctx, l.Pool, Component, "sekali_sent"), err)
	}

	return s, err
}

// StoreInUse is Store for code that asks whether the database has KeepSent. It returns nil if it has not.
//
// Every service has the tables, so only their rows can tell: a kept message, a restore, or a row of sekali_subscriptions,
// see Store.Declare. Receipts are no sign, because relays of b0b24ad7 write them wherever the tables exist.
func (l *Link) StoreInUse(ctx context.Context) (*Store, error) {
	store, err := l.Store(ctx)
	if errors.Is(err, ErrNoTable) {
		return nil, nil //nolint:nilnil // it is not in use
	}
	if err != nil || l.On() || l.inUse.Load() {
		return store, err
	}

	var inUse bool
	err = store.DB.PollAlone(ctx, func(q *sqldb.Tx) {
		hasRows := func(table string) string { return "EXISTS (SELECT 1 FROM " + store.DB.Schema + table + ")" }
		q.One([]any{&inUse},
			"SELECT "+hasRows("sekali_subscriptions")+" OR "+hasRows("sekali_restores")+" OR "+hasRows("sekali_sent"))
	})
	if err != nil || !inUse {
		return nil, err
	}
	l.inUse.Store(true)

	return store, nil
}
