// Package store reads and writes the rows of letters, with their bodies, links, history and audit lines.
package store

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Table is the database of the letters, with the inboxes of their consumers by name.
type Table struct {
	DB      *sqldb.DB
	Inboxes map[string]*inbox.Inbox
}

// Consumers returns the registered consumers of all inboxes. They are read each time, because a service
// registers a consumer with its first message, which may be the one that died.
func (l *Table) Consumers(ctx context.Context) (all []dead.Registered, err error) {
	for _, name := range slices.Sorted(maps.Keys(l.Inboxes)) {
		found, err := l.Inboxes[name].Consumers(ctx)
		if err != nil {
			return nil, fmt.Errorf("inbox %q: %w", name, err)
		}
		for _, consumer := range found {
			r := dead.NewRegistered(consumer)
			r.InboxName = name
			r.Inbox = l.Inboxes[name]
			all = append(all, r)
		}
	}
	return all, nil
}

// Explainf puts the failed operation before an error.
func Explainf(err *error, format string, args ...any) {
	if *err != nil {
		*err = fmt.Errorf("%s: %w", fmt.Sprintf(format, args...), secret.Error(*err))
	}
}

// Write runs fn in a transaction, and commits it unless there is an error.
func (l *Table) Write(ctx context.Context, fn func(q *Tx) error) error {
	return l.DB.Write(ctx, func(q *sqldb.Tx) error { return fn(&Tx{q}) })
}

// Read runs fn, which only reads.
func (l *Table) Read(ctx context.Context, fn func(q *Tx)) error {
	return l.DB.Read(ctx, func(q *sqldb.Tx) { fn(&Tx{q}) })
}
