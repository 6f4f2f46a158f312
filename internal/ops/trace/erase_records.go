package trace

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/erasure"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// eraseRecords takes the message out of the audit log, the history and the claims' lanes of each inbox.
func (e *Erased) eraseRecords(ctx context.Context, s *system.System, keys erasure.Keys) {
	var done []*inbox.Inbox
	for _, d := range s.Databases {
		var err error
		switch {
		case d.Inbox != nil:
			err = e.eraseInInbox(ctx, d.Inbox, keys)
			done = append(done, d.Inbox)
		case d.Link != nil:
			err = eraseBesideOutbox(ctx, d.Link.Outbox, keys)
		}
		if err != nil {
			e.Unknown = system.AppendUnknown(e.Unknown, d.Unreachable(system.PartDatabase, err))
		}
	}
	if s.Letters == nil {
		return
	}

	inboxes := private.Of(s.Letters).Inboxes()
	for _, name := range slices.Sorted(maps.Keys(inboxes)) {
		if slices.Contains(done, inboxes[name]) {
			continue
		}
		if err := e.eraseInInbox(ctx, inboxes[name], keys); err != nil {
			e.Unknown = system.AppendUnknown(e.Unknown, system.Unknown{Kind: system.PartInbox, Name: name, Err: err})
		}
	}
}

func (e *Erased) eraseInInbox(ctx context.Context, box *inbox.Inbox, keys erasure.Keys) error {
	parts := inboxlink.Of(box)
	if log, canEdit := parts.Store.(sqldb.ActionEditor); canEdit {
		if err := log.EditActions(ctx, keys.Entry); err != nil {
			return err
		}
	}

	if store, isSQL := parts.Store.(sqldb.InboxStore); isSQL {
		n, err := store.EraseLanes(ctx, e.Key, e.storedKeys())
		e.Lanes += n
		if err != nil {
			return err
		}
	}

	err := parts.History.EraseErrors(ctx)
	if errors.Is(err, history.ErrNoStore) {
		return nil
	}

	return err
}

// eraseBesideOutbox reaches the audit log of a service whose inbox was not given.
func eraseBesideOutbox(ctx context.Context, outbox *sqldb.DB, keys erasure.Keys) error {
	log, err := outbox.Beside(ctx, "sekali_actions")
	if errors.Is(err, sqldb.ErrNoTable) {
		return nil
	}
	if err != nil {
		return err
	}

	return outbox.Write(ctx, func(q *sqldb.Tx) error {
		q.EditActions(log.Schema+"sekali_actions", keys.Entry)
		return nil
	})
}
