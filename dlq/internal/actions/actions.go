// Package actions reads the audit log, and puts words in place of its IDs.
package actions

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// OfNote returns what was done to letters with a Note.ID, oldest first. It does not read the inboxes.
func OfNote(ctx context.Context, l *store.Table, id string) (all []driver.Action, err error) {
	defer store.Explainf(&err, "read the audit log")
	err = l.Read(ctx, func(q *store.Tx) { all = readActions(q, " WHERE action_id = ? ORDER BY id", id) })

	return all, err
}

// readActions reads lines of the audit log. where is the rest of the SELECT.
func readActions(q *store.Tx, where string, args ...any) (all []driver.Action) {
	var counts []int64
	q.Each(func(scan func(...any)) {
		var a driver.Action
		var letters int64
		scan(sqldb.Micros{Into: &a.At}, &a.Who, &a.Why, &a.Action, &letters, &a.Detail)
		a.Detail = secret.Mask(a.Detail)
		all = append(all, a)
		counts = append(counts, letters)
	}, "SELECT "+q.Time("at")+", who, why, action, letters, detail FROM sekali_letter_actions"+where, args...)

	nameKinds(q, all)
	nameLetters(q, all)
	countRuns(q, all)
	for i, letters := range counts {
		if letters > 0 {
			all[i].Detail = advice.Plural(letters, "letter") + ": " + all[i].Detail
		}
	}

	return all
}

// Actions returns what operators did: with letters, and with the consumers and claims of all
// inboxes. The newest comes first. A limit of 0 means 100.
func Actions(ctx context.Context, l *store.Table, limit int) (all []driver.Action, err error) {
	defer store.Explainf(&err, "list the actions")
	if limit <= 0 {
		limit = 100
	}
	err = l.Read(ctx, func(q *store.Tx) { all = readActions(q, " ORDER BY id DESC LIMIT ?", limit) })
	if err != nil {
		return nil, err
	}
	for name, box := range l.Inboxes {
		actions, err := private.Of(box).Actions(ctx, limit)
		if err != nil {
			return nil, fmt.Errorf("inbox %q: %w", name, err)
		}
		all = append(all, actions...)
	}
	slices.SortStableFunc(all, func(x, y driver.Action) int { return y.At.Compare(x.At) })
	return all[:min(len(all), limit)], nil
}
