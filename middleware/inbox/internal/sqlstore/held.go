package sqlstore

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.HeldStore = (*Admin)(nil)

// heldTable belongs to package order, which finds it on the search path. Most databases do not have it.
const heldTable = "sekali_order_held"

// Held implements driver.HeldStore.
func (a *Admin) Held(ctx context.Context, consumer string, keys []string) (held []string, err error) {
	b := a.d.Bind()
	statement := "SELECT DISTINCT " + a.d.Text("message_key") + " FROM " + heldTable +
		" WHERE consumer = " + b.Text(consumer) +
		" AND message_key IN (" + Join(keys, ", ", func(_ int, key string) string { return b.Text(key) }) + ")"

	err = a.run(ctx, "read held messages", readOnly, sqldb.ServiceTimeout, func(ctx context.Context, tx *sql.Tx) error {
		presence, err := a.d.Find(ctx, tx, "", heldTable, "")
		if presence == sqldb.Missing {
			return err
		}

		err = Each(ctx, tx, statement, b.Args, func(rows *sql.Rows) error {
			held = append(held, "")
			return rows.Scan(&held[len(held)-1])
		})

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
