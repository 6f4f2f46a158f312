package dlq

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// action is one line in the list of actions. A command that changes letters in several
// transactions has only one.
type action struct {
	id           int64 // 0 until a transaction that has written it was committed
	what, detail string
	note         Note
	// subject tells the line from others with the same Note.ID. It defaults to detail, and must be equal in a repeat.
	subject string
}

// act writes an action, or adds letters to it. It returns its id.
//
// With a Note.ID, the line is the action's claim. A repeat that changes further letters completes an interrupted
// action, and adds them to its line. The repeat of any other action fails with sqldb.ErrRepeated.
func (q *tx) act(a *action, letters int64) (id int64) {
	id = a.id
	step := shown.Version(a.what, cmp.Or(a.subject, a.detail))
	if a.note.ID != "" && q.Err == nil {
		defer func() { q.Err = sqldb.ExplainActionID(q.Err) }()
	}
	if a.note.ID != "" && id == 0 && letters > 0 {
		q.One([]any{&id}, "SELECT id FROM sekali_letter_actions WHERE action_id = ? AND action_step = ?", a.note.ID, step)
	}
	if id != 0 {
		q.Exec("UPDATE sekali_letter_actions SET letters = letters + ? WHERE id = ?", letters, id)
		return id
	}

	line := []field{
		{"at", now},
		{"who", clean(a.note.Who, maxText)},
		{"why", clean(a.note.Why, maxText)},
		{"action", a.what},
		{"letters", letters},
		{"detail", errorText(a.detail)},
	}
	if a.note.ID != "" {
		line = append(line, field{"action_id", a.note.ID}, field{"action_step", step})
	}
	statement, args := insertion("sekali_letter_actions", line)

	return q.Insert(statement, args...)
}

// ActionsOf returns what was done to letters with a Note.ID, oldest first. It does not read the inboxes.
func (l privateLetters) ActionsOf(ctx context.Context, id string) (all []driver.Action, err error) {
	defer explainf(&err, "read the audit log")
	err = l.read(ctx, func(q *tx) { all = q.actions(" WHERE action_id = ? ORDER BY id", id) })

	return all, err
}

// actions reads lines of the audit log. where is the rest of the SELECT.
func (q *tx) actions(where string, args ...any) (all []driver.Action) {
	var counts []int64
	q.Each(func(scan func(...any)) {
		var a driver.Action
		var letters int64
		scan(sqldb.Micros{Into: &a.At}, &a.Who, &a.Why, &a.Action, &letters, &a.Detail)
		a.Detail = secret.Mask(a.Detail)
		all = append(all, a)
		counts = append(counts, letters)
	}, "SELECT "+q.Time("at")+", who, why, action, letters, detail FROM sekali_letter_actions"+where, args...)

	q.nameKinds(all)
	q.nameLetters(all)
	q.countRuns(all)
	for i, letters := range counts {
		if letters > 0 {
			all[i].Detail = advice.Plural(letters, "letter") + ": " + all[i].Detail
		}
	}

	return all
}

// Actions returns what operators did: with letters, and with the consumers and claims of all
// inboxes. The newest comes first. A limit of 0 means 100.
func (l privateLetters) Actions(ctx context.Context, limit int) (all []driver.Action, err error) {
	defer explainf(&err, "list the actions")
	if limit <= 0 {
		limit = 100
	}
	err = l.read(ctx, func(q *tx) { all = q.actions(" ORDER BY id DESC LIMIT ?", limit) })
	if err != nil {
		return nil, err
	}
	for name, box := range l.config.Inboxes {
		actions, err := private.Of(box).Actions(ctx, limit)
		if err != nil {
			return nil, fmt.Errorf("inbox %q: %w", name, err)
		}
		all = append(all, actions...)
	}
	slices.SortStableFunc(all, func(x, y driver.Action) int { return y.At.Compare(x.At) })
	return all[:min(len(all), limit)], nil
}

// String returns the conditions for the list of actions.
func (f Filter) String() string {
	var all []string
	add := func(name string, value any) {
		if text := strings.Trim(fmt.Sprint(value), "[]"); text != "" && text != "0" && text != "0s" && text != "map" {
			all = append(all, name+"="+text)
		}
	}
	ids := f.IDs[:min(len(f.IDs), 20)]
	add("id", ids)
	if len(ids) < len(f.IDs) {
		all = append(all, "...")
	}
	add("state", f.States)
	add("queue", f.Queue)
	add("consumer", f.Consumer)
	add("kind", f.Kind)
	add("reason", f.Reason)
	add("error", f.Error)
	add("key", f.Key)
	add("min-age", f.MinAge)
	add("max-age", f.MaxAge)
	if len(f.Headers) > 0 {
		add("header", secret.Metadata(f.Headers))
	}
	add("verdict", f.Verdicts)
	add("run", f.Run)
	add("limit", f.Limit)
	if len(all) == 0 {
		return "all"
	}
	return strings.Join(all, " ")
}
