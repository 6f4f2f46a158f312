package environment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Waiting counts stored work of all services of a database.
type Waiting struct {
	Events   int64 `json:"events"`
	Timers   int64 `json:"timers"`
	Queued   int64 `json:"queued"`
	Held     int64 `json:"held"`
	Calls    int64 `json:"calls"`
	Redrives int64 `json:"redrives"`
}

// Summary names the kinds of work that wait.
func (w Waiting) Summary() string {
	var parts countList
	parts.add(w.Events, "unsent event")
	parts.add(w.Timers, "timer")
	parts.add(w.Queued, "queued message")
	parts.add(w.Held, "held message")
	parts.add(w.Calls, "unfinished call")
	parts.add(w.Redrives, "unfinished redrive")

	return cmp.Or(parts.String(), "nothing")
}

// countList spells counts such as "2 timers, 1 held message". It leaves out those that are 0.
type countList []string

func (l *countList) add(n int64, noun string) {
	if n > 0 {
		*l = append(*l, advice.Plural(n, noun))
	}
}

func (l countList) String() string { return strings.Join(l, ", ") }

// CountWaiting returns an error if it cannot read a table that exists.
func CountWaiting(ctx context.Context, db *sqldb.DB) (Waiting, error) {
	var w Waiting
	var parked int64
	for _, count := range []struct {
		into                    *int64
		component, table, where string
	}{
		{&w.Events, "outbox", "sekali_outbox", ""},
		{&parked, "outbox", "sekali_outbox_aside", " WHERE " + outboxrow.IsParked},
		{&w.Timers, "outbox", "sekali_outbox_later", ""},
		{&w.Queued, "queues", "sekali_queued", ""},
		{&w.Held, "order", "sekali_order_held", ""},
		{&w.Calls, "calls", "sekali_calls", " WHERE state <> 'done'"},
		{&w.Redrives, "dlq", "sekali_runs", " WHERE state IN ('running', 'paused')"},
	} {
		table, err := openOptional(ctx, db, count.component, count.table)
		if table != nil {
			err = table.Read(ctx, func(q *sqldb.Tx) {
				q.One([]any{count.into}, "SELECT count(*) FROM "+count.table+count.where)
			})
		}
		if err != nil {
			return Waiting{}, fmt.Errorf("count the rows of %s: %w", count.table, err)
		}
	}
	w.Events += parked

	return w, nil
}

// Change replaces the environment from, which an operator has seen, and returns the new mark. An empty to clears the mark.
// The audit log records the change, if the database has one.
func Change(ctx context.Context, db *sqldb.DB, from, to string, note inbox.Note) (mark Mark, err error) {
	log, err := openOptional(ctx, db, "inbox", "sekali_actions")
	if err != nil {
		return Mark{}, fmt.Errorf("find the audit log: %w", err)
	}

	err = db.Write(ctx, func(q *sqldb.Tx) error {
		mark = selectMark(q, " FOR UPDATE")
		if mark.Name != from {
			return shown.Changedf("it has just become %q: check that, and repeat the command", mark.Name)
		}

		mark.Name = to
		if to == "" {
			mark.Services = nil
		}
		updateMark(q, mark)
		if log != nil {
			q.Action(log.Schema, driver.Action{
				ID: note.ID, Who: note.Who, Why: note.Why,
				Action: "environment", Detail: fmt.Sprintf("%q -> %q", from, to),
			})
		}
		return nil
	})
	if err != nil {
		return Mark{}, fmt.Errorf("change the database's environment: %w", err)
	}

	return mark, nil
}

// openOptional returns nil if the table does not exist.
func openOptional(ctx context.Context, db *sqldb.DB, component, table string) (*sqldb.DB, error) {
	found, err := db.Beside(ctx, table)
	if errors.Is(err, sqldb.ErrNoTable) {
		return nil, db.Hidden(ctx, component, table)
	}

	return found, err
}
