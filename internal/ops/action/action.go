// Package action makes an operator's action take effect once, however often it is submitted.
//
// An action has an ID, which is made when its form is rendered. Each of its transactions writes an entry with that ID to
// an audit log, whose unique index makes the entry a claim. So the entries with an ID are the action's stored result: a
// repeat shows them, and an action of several transactions continues after them. Package shown has the other half: an
// action takes only rows that are still as the operator saw them.
package action

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Record is what an action has committed: its entries in all audit logs, oldest first.
type Record []system.Action

// Read returns the Record of an action. unread has the logs that may have further entries.
func Read(ctx context.Context, s *system.System, id string) (record Record, unread []system.Unknown) {
	add := func(in string, read func(context.Context, string) ([]driver.Action, error)) error {
		entries, err := read(ctx, id)
		for _, entry := range entries {
			record = append(record, system.Action{Action: entry, In: s.Label(in)})
		}
		return err
	}

	unread = s.EachTable(func(t system.Table) error { return add(t.Name, private.Of(t).ActionsOf) })
	inboxes := private.Of(s.Letters).Inboxes()
	for _, name := range slices.Sorted(maps.Keys(inboxes)) {
		if err := add(name, private.Of(inboxes[name]).ActionsOf); err != nil {
			unread = system.AppendUnknown(unread, system.Unknown{Kind: system.PartInbox, Name: name, Err: err})
		}
	}
	slices.SortStableFunc(record, func(x, y system.Action) int { return x.At.Compare(y.At) })

	return record, unread
}

// Action is one submission of a change.
type Action struct {
	// ID must be that of the Note with which Apply writes.
	ID string
	// Continues says that the change takes several transactions, so that a repeat must call Apply again.
	Continues bool
	// Apply makes the change. If it Continues, done has the steps that are committed already: Apply takes the other
	// steps, and reports no error for these.
	Apply func(done Record) error
}

// Run carries the action out, unless an earlier submission has done so. It returns all that the action has committed,
// which after an error may be a part.
//
// A log that cannot be read does not stop Run, because the action may not concern its database. If it does, its
// index still refuses a second effect.
func (a Action) Run(ctx context.Context, s *system.System) (Record, error) {
	done, _ := Read(ctx, s, a.ID)
	for {
		if len(done) > 0 && !a.Continues {
			return done, nil
		}

		err := a.Apply(done)
		before := done
		done, _ = Read(ctx, s, a.ID)
		if err == nil || slices.Equal(done, before) {
			return done, err
		}
		if a.Continues && !mayBeOwnWork(err) {
			return done, err
		}
	}
}

// mayBeOwnWork reports whether a step can have failed because it is committed: by a concurrent submission of the same
// action, or without the database's confirmation.
func mayBeOwnWork(err error) bool {
	return errors.Is(err, shown.ErrChanged) || errors.Is(err, sqldb.ErrRepeated) || errors.Is(err, sqldb.ErrUnconfirmed)
}
