package sqldb

// An audit log's entry commits with its change, so it can also be the claim of the operator's action. An action has an
// ID, and may write several entries, such as one for each call that it resolves. The unique index on action_id and
// action_step refuses the same entry under the same ID, and so rolls back a change that is submitted twice.

import (
	"errors"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// ErrRepeated means that the audit log has this change under the same action ID. Nothing was changed a second time.
var ErrRepeated = errors.New("this action has already been carried out")

// Action adds entries to an inbox's audit log. They must all have the same ID, or none. schema is where the log is, see
// DB.Schema.
func (q *Tx) Action(schema string, entries ...driver.Action) {
	if len(entries) == 0 || q.Err != nil {
		return
	}

	columns := "at, who, why, action, consumer, message_key, detail"
	row := "now(), ?, ?, ?, ?, ?, ?"
	claims := entries[0].ID != ""
	if claims {
		columns += ", action_id, action_step"
		row += ", ?, ?"
	}

	var rows []string
	var args []any
	for _, e := range entries {
		rows = append(rows, "("+row+")")
		args = append(args, e.Who, e.Why, e.Action, e.Consumer, e.Key, e.Detail)
		if claims {
			args = append(args, e.ID, ActionStep(e))
		}
	}
	q.Exec("INSERT INTO "+schema+"sekali_actions ("+columns+") VALUES "+strings.Join(rows, ", "), args...)
	if claims {
		q.Err = ExplainActionID(q.Err)
	}
}

// ActionStep tells an entry from the other entries of its action.
func ActionStep(e driver.Action) string { return shown.Version(e.Action, e.Consumer, e.Key, e.Detail) }

// ExplainActionID returns ErrRepeated in place of the error of an INSERT whose action_id is taken. Other errors stay.
func ExplainActionID(err error) error {
	const sqliteUnique = 2067

	sqlite, isSQLite := errors.AsType[sqliteError](err)
	if HasCode(err, "23505", "1062") || isSQLite && sqlite.Code() == sqliteUnique {
		return ErrRepeated
	}

	return err
}
