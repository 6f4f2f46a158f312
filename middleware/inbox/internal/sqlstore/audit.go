package sqlstore

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ sqldb.ActionEditor = (*Admin)(nil)

// record adds actions to the audit log. If they have an ID, that claims them: see sqldb.ErrRepeated.
func (a *Admin) record(ctx context.Context, tx *sql.Tx, actions ...driver.Action) error {
	for _, act := range actions {
		_, err := a.exec(ctx, tx, func(b *sqldb.Binder) string { return a.insertAction(b, act) })
		if act.ID != "" {
			err = sqldb.ExplainActionID(err)
		}
		if err != nil {
			return fmt.Errorf("write the audit log: %w", err)
		}
	}

	return nil
}

func (a *Admin) insertAction(b *sqldb.Binder, act driver.Action) string {
	columns := "at, who, why, action, consumer, message_key, detail"
	texts := []string{act.Who, act.Why, act.Action, act.Consumer, act.Key, act.Detail}
	if act.ID != "" {
		columns += ", action_id, action_step"
		texts = append(texts, act.ID, sqldb.ActionStep(act))
	}

	values := []string{a.d.TimeOf(a.d.Now())}
	for _, text := range texts {
		values = append(values, b.Text(text))
	}

	return "INSERT INTO " + a.t.Actions + " (" + columns + ") VALUES (" + strings.Join(values, ", ") + ")"
}

// ActionsOf implements sqldb.InboxStore.
func (a *Admin) ActionsOf(ctx context.Context, id string) ([]driver.Action, error) {
	b := a.d.Bind()
	where := " WHERE action_id = " + b.Text(id)
	return a.actions(ctx, where+" ORDER BY id", b.Args...)
}

// EditActions implements sqldb.ActionEditor.
func (a *Admin) EditActions(ctx context.Context, edit func(driver.Action) driver.Action) error {
	return a.write(ctx, "erase from the audit log", func(ctx context.Context, tx *sql.Tx) error {
		q := a.d.Within(ctx, tx)
		q.EditActions(a.t.Actions, edit)

		return q.Err
	})
}
