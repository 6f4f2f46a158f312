package sqldb

import (
	"context"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// ActionEditor is a store from whose audit log personal data can be erased.
type ActionEditor interface {
	// EditActions stores the Why, Key and Detail that edit returns for each entry. edit may get an entry twice.
	EditActions(ctx context.Context, edit func(driver.Action) driver.Action) error
}

// EditActions is that of ActionEditor, for the table sekali_actions under its full name. It locks only the entries
// that change, and keeps their action_id and action_step.
func (q *Tx) EditActions(table string, edit func(driver.Action) driver.Action) {
	for id := range q.editedActions(table, edit) {
		// Another erase may have changed the entry since it was read.
		if a, changes := q.editedActions(table+" WHERE id = ? FOR UPDATE", edit, id)[id]; changes {
			q.Exec("UPDATE "+table+" SET why = ?, message_key = ?, detail = ? WHERE id = ?", a.Why, a.Key, a.Detail, id)
		}
	}
}

// editedActions returns the entries that edit changes, by their IDs.
func (q *Tx) editedActions(from string, edit func(driver.Action) driver.Action, args ...any) map[int64]driver.Action {
	edited := make(map[int64]driver.Action)
	columns := q.Text("action") + ", " + q.Text("why") + ", " + q.Text("message_key") + ", " + q.Text("detail")
	q.Each(func(scan func(...any)) {
		var id int64
		var a driver.Action
		scan(&id, &a.Action, &a.Why, &a.Key, &a.Detail)
		if after := edit(a); after != a {
			edited[id] = after
		}
	}, "SELECT id, "+columns+" FROM "+from, args...)

	return edited
}
