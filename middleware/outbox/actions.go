package outbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// actions is the audit log that operators made. It is beside the inbox, so a service without one has no list.
type actions struct {
	schema string
	exists bool
}

func (o *Outbox) actions(ctx context.Context) (actions, error) {
	list, err := o.db.Beside(ctx, "sekali_actions")
	switch {
	case errors.Is(err, sqldb.ErrNoTable):
		return actions{}, nil
	case err != nil:
		return actions{}, fmt.Errorf("find the audit log: %w", err)
	}
	return actions{schema: list.Schema, exists: true}, nil
}

// add a change to a message, in the transaction that makes it.
func (a actions) add(q *sqldb.Tx, n inbox.Note, action, key, detail string) {
	a.record(q, driver.Action{ID: n.ID, Who: n.Who, Why: n.Why, Action: action, Key: inbox.StoredKey(key), Detail: detail})
}

func (a actions) record(q *sqldb.Tx, entry driver.Action) {
	if a.exists {
		q.Action(a.schema, entry)
	}
}
