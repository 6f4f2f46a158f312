package order

import (
	"context"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/erasure"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func refuse(format string, args ...any) error {
	return fmt.Errorf("%w: %s", orderview.ErrRefused, fmt.Sprintf(format, args...))
}

// Skip lets a group continue without the number that it waits for. If that message comes later, it is a dead letter.
// Operators call it through package groups, which first looks at the dead letters. To see whether it is being
// retried, call Progress.
func (s privateStore) Skip(ctx context.Context, consumer, group string, number int64, n inbox.Note) error {
	return wrap(fmt.Sprintf("skip number %d of group %q", number, group), s.move(ctx, consumer, group, number, true, n))
}

// Start makes number the next one of a group, for a consumer that joined late. It never moves past a held message.
// It moves only forward, unless the group is stopped: that resumes at any number, with
// the counter of the message that has it.
func (s privateStore) Start(ctx context.Context, consumer, group string, number int64, n inbox.Note) error {
	return wrap(fmt.Sprintf("start group %q at %d", group, number), s.move(ctx, consumer, group, number-1, false, n))
}

// move marks all numbers up to last as done. With single, that must be exactly one.
func (s *Store) move(ctx context.Context, consumer, group string, last int64, single bool, n inbox.Note) error {
	if strings.Trim(group, " \t") == "" || last < -1 || last == maxNumber {
		return refuse("give a group, and the number of a message")
	}
	group = wire.StoredForms(group)[0]

	return s.change(ctx, n, func(q *sqldb.Tx, registry string) error {
		at := s.lock(q, consumer, []string{group})[0]
		if err := at.checkVersion(n.Version); err != nil && q.Err == nil {
			return err
		}
		action := audit.ActionOrderStart
		if single {
			action = audit.ActionOrderSkip
		}

		switch {
		case !at.lowest.Valid && !q.One([]any{new(int)}, "SELECT 1 FROM "+registry+"sekali_consumers WHERE name = ?", consumer):
			return refuse("there is no consumer %q: check the name", consumer)
		case single && at.Stopped:
			return refuse("the group is stopped: see its first dead letter, and resume it with sekali order start")
		case single && last != at.Next:
			return refuse("the group waits for number %d: only that one can be skipped", at.Next)
		}
		if err := at.check(last); err != nil {
			return err
		}

		s.take(q, registry, consumer, []step{{at.position, last, action}}, n)
		return nil
	})
}

// checkVersion refuses a group that is not as the operator saw it. An empty version accepts any.
func (at locked) checkVersion(version string) error {
	now := orderview.Progress{Next: at.Next, Failed: at.Failed, Stopped: at.Stopped}
	if version == "" || version == now.Version() {
		return nil
	}

	state := fmt.Sprintf("waits for number %d", now.Next)
	if now.Stopped {
		state = fmt.Sprintf("is stopped at number %d", now.Next)
	} else if now.Failed {
		state += ", whose message has come and failed"
	}

	return shown.Changedf("%w: the group has changed since it was shown: it %s", orderview.ErrRefused, state)
}

// check refuses to mark all numbers up to last as done.
func (at locked) check(last int64) error {
	switch {
	case last < at.Next && !at.Stopped:
		return refuse("the group waits for number %d already: it can only move forward", at.Next)
	case at.lowest.Valid && at.lowest.Int64 <= last:
		return refuse("number %d is held and would never run: the group can move up to it, but not past it", at.lowest.Int64)
	}
	return nil
}

// step marks the numbers of a locked group up to last as done.
type step struct {
	from   position
	last   int64
	action string
}

// take takes steps of different groups, with a few statements for all of them.
func (s *Store) take(q *sqldb.Tx, registry, consumer string, steps []step, n inbox.Note) {
	var fresh, changed []any
	var actions []driver.Action
	var stale []string
	for _, st := range steps {
		at, group := st.from, st.from.Group
		if at.begun {
			changed = append(changed, consumer, group, st.last)
		} else {
			fresh = append(fresh, consumer, group, st.last)
		}
		if at.was == unnamed || at.was == stopped {
			changed = append(changed, consumer, numbering.CounterKey(group), int64(moved))
		}
		stale = append(stale, at.notes...)
		advance := audit.Advance{From: at.Next, To: st.last + 1}
		actions = append(actions, driver.Action{
			ID: n.ID, Who: n.Who, Why: n.Why,
			Action: st.action, Consumer: consumer, Key: group, Detail: advance.Detail(),
		})
	}

	insert := func(into, row, end string, args []any) {
		if len(args) > 0 {
			q.Exec("INSERT INTO "+into+" VALUES "+row+strings.Repeat(", "+row, len(args)/strings.Count(row, "?")-1)+end, args...)
		}
	}
	into, row := s.groups+" ("+groupsTable.Inserted+")", "(?, ?, ?, now())"
	replace := " ON CONFLICT (consumer, group_key) DO UPDATE SET done = excluded.done, sweep_at = excluded.sweep_at"
	if q.MySQL() {
		replace = " ON DUPLICATE KEY UPDATE done = VALUES(done), sweep_at = VALUES(sweep_at)"
	}

	insert(into, row, "", fresh) // this fails if a first message has taken effect meanwhile
	insert(into, row, replace, changed)
	q.Action(registry, actions...)
	if len(stale) > 0 {
		q.Exec("DELETE FROM "+s.groups+" WHERE consumer = ? AND group_key IN ?", consumer, stale)
	}
}

// Erase deletes the held messages of an idempotency key, for all consumers. Their groups then wait for a Skip.
func (s privateStore) Erase(ctx context.Context, key string, n inbox.Note) (erased int64, err error) {
	if strings.Trim(key, " \t") == "" {
		return 0, refuse("give the key to erase")
	}

	forms := wire.StoredForms(key)
	err = s.change(ctx, n, func(q *sqldb.Tx, registry string) error {
		if erased = q.Affected("DELETE FROM "+s.held+" WHERE message_key IN ?", forms); erased > 0 {
			q.Action(registry, erasure.Of(key).Entry(driver.Action{
				ID: n.ID, Who: n.Who, Why: n.Why,
				Action: audit.ActionOrderErase, Key: forms[0], Detail: fmt.Sprintf("held messages: %d", erased),
			}))
		}
		return nil
	})
	if err != nil {
		return 0, wrap("erase held messages", err)
	}
	return erased, nil
}

// change runs an operator's transaction. registry is the schema of the inbox's tables.
func (s *Store) change(ctx context.Context, n inbox.Note, fn func(q *sqldb.Tx, registry string) error) error {
	if strings.TrimSpace(n.Who) == "" || strings.TrimSpace(n.Why) == "" {
		return refuse("say who makes this change and why")
	}

	actions, err := s.db.Beside(ctx, "sekali_actions")
	if err != nil {
		return err
	}
	return s.db.Write(ctx, func(q *sqldb.Tx) error { return fn(q, actions.Schema) })
}
