package queued

import (
	"context"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// polledConditions keeps one statement below the databases' limits for columns and expressions.
const polledConditions = 800

// Work says why the reader of a queue must look at it.
type Work struct {
	// Due reports that a row can be taken.
	Due bool
	// Blocked reports that a row waits for its lane.
	Blocked bool
}

// FindWork returns the Work of each queue. Idle queues take one round trip together, and another one if it is asked to look
// for blocked lanes, too.
func FindWork(ctx context.Context, db *sqldb.DB, check *sqldb.IdleCheck, queues []Queue, blockedToo bool) ([]Work, error) {
	work := make([]Work, len(queues))
	var due, blocked []question
	for i, u := range queues {
		due = append(due, question{u.hasDue(), &work[i].Due})
		if blockedToo {
			blocked = append(blocked, question{u.hasBlocked(), &work[i].Blocked})
		}
	}
	if err := ask(ctx, db, check, due); err != nil {
		return nil, err
	}

	return work, ask(ctx, db, new(sqldb.IdleCheck), blocked)
}

// Empty reports which of some queues have no rows.
func Empty(ctx context.Context, db *sqldb.DB, queues []Queue) ([]bool, error) {
	hasRows := make([]bool, len(queues))
	all := make([]question, len(queues))
	for i, u := range queues {
		all[i] = question{"(SELECT id" + u.rows(byDue) + " ORDER BY due_at LIMIT 1) IS NOT NULL", &hasRows[i]}
	}
	if err := ask(ctx, db, new(sqldb.IdleCheck), all); err != nil {
		return nil, err
	}

	empty := make([]bool, len(queues))
	for i := range empty {
		empty[i] = !hasRows[i]
	}

	return empty, nil
}

// question is a condition that is mostly false. holds is false until ask sets it.
type question struct {
	condition string
	holds     *bool
}

// ask takes one round trip if no condition holds.
func ask(ctx context.Context, db *sqldb.DB, check *sqldb.IdleCheck, all []question) error {
	for some := range slices.Chunk(all, polledConditions) {
		var conditions []string
		var targets []any
		for _, q := range some {
			conditions = append(conditions, q.condition)
			targets = append(targets, q.holds)
		}
		if none, _ := check.ConfirmsPatiently(ctx, db, "NOT ("+strings.Join(conditions, " OR ")+")"); none {
			continue
		}

		err := db.Poll(ctx, func(q *sqldb.Tx) { q.One(targets, "SELECT "+strings.Join(conditions, ", ")) })
		if err != nil {
			return err
		}
	}

	return nil
}

// HasNoneDue takes one round trip. It is false after an error.
func (u Queue) HasNoneDue(ctx context.Context) bool {
	return u.db.Confirms(ctx, "NOT ("+u.hasDue()+")")
}

// hasDue is the condition for Work.Due. ORDER BY makes the database use the index.
func (u Queue) hasDue() string {
	return "(SELECT id" + u.rows(byDue) + " AND due_at <= now() ORDER BY due_at LIMIT 1) IS NOT NULL"
}

// hasBlocked is the condition for Work.Blocked.
func (u Queue) hasBlocked() string {
	return "(SELECT id" + u.rows(byLane) + " AND behind > 0 ORDER BY behind, lane LIMIT 1) IS NOT NULL"
}
