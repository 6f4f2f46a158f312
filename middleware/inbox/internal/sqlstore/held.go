package sqlstore

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.HeldStore = (*Admin)(nil)

// heldTable belongs to package order, which finds it on the search path. Most databases do not have it.
const heldTable = "sekali_order_held"

// Held implements driver.HeldStore.
func (a *Admin) Held(ctx context.Context, consumer string, keys []string) (held []string, err error) {
	err = a.run(ctx, "read held messages", readOnly, sqldb.ServiceTimeout, func(ctx context.Context, tx *sql.Tx) error {
		presence, err := a.d.Find(ctx, tx, "", heldTable, "")
		if presence == sqldb.Missing {
			return err
		}

		held, err = a.heldAmong(ctx, tx, consumer, keys)

		const grant = "%w: GRANT SELECT ON " + heldTable + " TO this user"
		switch {
		case !sqldb.IsDenied(err):
			return err
		case presence == sqldb.Hidden && sqldb.CheckHidden(ctx, tx, "order", heldTable) == nil:
			return fmt.Errorf(grant+" (%w)", err, sqldb.ErrMayBeMissing)
		}
		return fmt.Errorf(grant, err)
	})
	return held, err
}

// heldAmong first asks whether the consumer holds any message. Most hold none, and a purge has thousands of keys.
func (a *Admin) heldAmong(ctx context.Context, tx *sql.Tx, consumer string, keys []string) (held []string, err error) {
	ofConsumer := func(b *sqldb.Binder) string { return " FROM " + heldTable + " WHERE consumer = " + b.Text(consumer) }

	b := a.d.Bind()
	statement := "SELECT 1" + ofConsumer(b) + " ORDER BY group_key LIMIT 1" // the order leads the planner to the index
	if holdsAny, err := exists(ctx, tx, statement, b.Args); err != nil || !holdsAny {
		return nil, err
	}

	for part := range slices.Chunk(keys, keyStep) {
		b := a.d.Bind()
		statement := "SELECT DISTINCT " + a.d.Text("message_key") + ofConsumer(b) + " AND " + a.d.Among(b, "message_key", part)
		err := Each(ctx, tx, statement, b.Args, func(rows *sql.Rows) error {
			held = append(held, "")
			return rows.Scan(&held[len(held)-1])
		})
		if err != nil {
			return nil, err
		}
	}

	return held, nil
}
