package recovery

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Audit is the table sekali_actions of an inbox. It needs none of this package's tables.
type Audit struct{ db *sqldb.DB }

// OpenAudit creates nothing.
func OpenAudit(ctx context.Context, pool *sql.DB) (*Audit, error) {
	db, err := sqldb.Open(ctx, pool, "sekali_actions")
	if err != nil {
		return nil, fmt.Errorf("open the audit log: %w", err)
	}

	return &Audit{db}, nil
}

// Record adds an action.
func (a *Audit) Record(ctx context.Context, n inbox.Note, action, consumer, detail string) error {
	return a.db.Write(ctx, func(q *sqldb.Tx) error {
		a.RecordIn(q, driver.Action{ID: n.ID, Who: n.Who, Why: n.Why, Action: action, Consumer: consumer, Detail: detail})
		return nil
	})
}

// RecordIn adds an action in a transaction on the same database.
func (a *Audit) RecordIn(q *sqldb.Tx, one driver.Action) {
	q.Action(a.db.Schema, one)
}

// Keys returns the keys of the actions of one kind since a time, for a consumer with these names.
func (a *Audit) Keys(ctx context.Context, names []string, action string, since time.Time) (keys []string, err error) {
	err = a.db.Read(ctx, func(q *sqldb.Tx) {
		keys = sqldb.Column[string](q,
			"SELECT message_key FROM sekali_actions WHERE consumer IN ? AND action = ? AND at >= ?", names, action, since)
	})

	return keys, err
}

// Latest returns when each of some kinds of action was last recorded for a consumer with these names.
func (a *Audit) Latest(ctx context.Context, names []string, kinds ...string) (map[string]time.Time, error) {
	latest := make(map[string]time.Time)
	err := a.db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var action string
			var at time.Time
			scan(&action, sqldb.Micros{Into: &at})
			latest[action] = at
		}, "SELECT action, "+q.Time("max(at)")+" FROM sekali_actions WHERE consumer IN ? AND action IN ? GROUP BY action", names, kinds)
	})

	return latest, err
}

// History returns the actions of some kinds for a consumer with these names, oldest first, without who and why.
func (a *Audit) History(ctx context.Context, names []string, kinds ...string) (all []driver.Action, err error) {
	err = a.db.Read(ctx, func(q *sqldb.Tx) {
		all = nil
		q.Each(func(scan func(...any)) {
			var one driver.Action
			scan(&one.Action, &one.Detail, sqldb.Micros{Into: &one.At})
			all = append(all, one)
		}, "SELECT action, detail, "+q.Time("at")+" FROM sekali_actions WHERE consumer IN ? AND action IN ? ORDER BY id", names, kinds)
	})

	return all, err
}
