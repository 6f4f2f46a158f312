package dlq

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// action is one line in the list of actions. A command that changes letters in several
// transactions has only one.
type action struct {
	id           int64 // 0 until a transaction that has written it was committed
	what, detail string
	note         Note
}

// act writes an action, or adds letters to it. It returns its id.
func (q *tx) act(a *action, letters int64) (id int64) {
	if a.id == 0 {
		return q.Insert("INSERT INTO sekali_letter_actions (at, who, why, action, letters, detail) VALUES (?, ?, ?, ?, ?, ?)",
			now, clean(a.note.Who, maxText), clean(a.note.Why, maxText), a.what, letters, errorText(a.detail))
	}
	q.Exec("UPDATE sekali_letter_actions SET letters = letters + ? WHERE id = ?", letters, a.id)
	return a.id
}

// Actions returns what operators did: with letters, and with the consumers and claims of all
// inboxes. The newest comes first. A limit of 0 means 100.
func (l *Letters) Actions(ctx context.Context, limit int) (all []inbox.Action, err error) {
	defer explainf(&err, "list the actions")
	if limit <= 0 {
		limit = 100
	}
	err = l.read(ctx, func(q *tx) {
		q.Each(func(scan func(...any)) {
			var a inbox.Action
			var letters int64
			scan(sqldb.Micros{Into: &a.At}, &a.Who, &a.Why, &a.Action, &letters, &a.Detail)
			if a.Detail = secret.Mask(a.Detail); letters == 1 {
				a.Detail = "1 letter: " + a.Detail
			} else if letters > 0 {
				a.Detail = fmt.Sprintf("%d letters: %s", letters, a.Detail)
			}
			all = append(all, a)
		}, "SELECT "+q.Time("at")+", who, why, action, letters, detail FROM sekali_letter_actions ORDER BY id DESC LIMIT ?", limit)
	})
	if err != nil {
		return nil, err
	}
	for name, box := range l.config.Inboxes {
		actions, err := box.Actions(ctx, limit)
		if err != nil {
			return nil, fmt.Errorf("inbox %q: %w", name, err)
		}
		all = append(all, actions...)
	}
	slices.SortStableFunc(all, func(x, y inbox.Action) int { return y.At.Compare(x.At) })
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
