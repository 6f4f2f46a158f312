package sqlstore

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

var _ crashes.ShortcutStore = (*Admin)(nil)

// MarkShortcut is how a backend implements crashes.ShortcutStore.
type MarkShortcut struct {
	// Write is TryFirstMarks. It binds no arguments, and unless it fails, leaves no transaction open between two requests.
	// So a pooler cannot split it, and a client that falls silent holds no locks.
	Write func(ctx context.Context, conn *sql.Conn, t Table, m crashes.FirstMarks) (done bool, err error)
	// UnmarkStep is the result of Admin.UnmarkStep.
	UnmarkStep int
}

// UnmarkStep implements crashes.ShortcutStore.
func (a *Admin) UnmarkStep() int {
	if a.d.MarkShortcut == nil {
		return 1
	}
	return a.d.MarkShortcut.UnmarkStep
}

// TryFirstMarks implements crashes.ShortcutStore. It drops its errors: the transaction that follows meets them again.
func (a *Admin) TryFirstMarks(ctx context.Context, m crashes.FirstMarks) (done bool) {
	shortcut := a.d.MarkShortcut
	if shortcut == nil || len(m.Subjects) > markStep || len(m.Unmark) > markStep {
		return false
	}

	db, release := a.open()
	defer func() { _ = release() }()
	conn, err := a.d.Connect(ctx, db)
	if err != nil {
		return false
	}

	err = conn.Within(sqldb.ReplyTimeout, func() (err error) {
		done, err = shortcut.Write(context.WithoutCancel(ctx), conn.Conn, a.t, m) // the socket is watched
		return err
	})
	if err != nil {
		conn.Discard()
	}
	conn.Release(err)

	return done && err == nil
}
