package sqlstore

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.OrderStore = (*Admin)(nil)

const groupsTable = "sekali_order_groups"

// OrderRows implements driver.OrderStore.
func (a *Admin) OrderRows(ctx context.Context, consumers ...string) (positions bool, held int64, err error) {
	err = a.read(ctx, "look for ordered groups", func(ctx context.Context, tx *sql.Tx) error {
		for _, table := range []string{groupsTable, heldTable} {
			if presence, err := a.d.Find(ctx, tx, "", table, ""); presence != sqldb.Present {
				return err
			}
		}

		b := a.d.Bind()
		where := " WHERE " + IsIn(b, "consumer", consumers)
		if positions, err = exists(ctx, tx, "SELECT 1 FROM "+groupsTable+where+" LIMIT 1", b.Args); err != nil {
			return err
		}
		return tx.QueryRowContext(ctx, "SELECT count(*) FROM "+heldTable+where, b.Args...).Scan(&held)
	})
	return positions, held, err
}
