package sqlstore

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// CopyClaims implements sqldb.InboxStore. If a handler claims one of the keys meanwhile, it fails, and copies nothing.
func (a *Admin) CopyClaims(ctx context.Context, from, to driver.Consumer, action driver.Action) (copied int64, err error) {
	columns := "message_key, processed_at" + a.t.OptionalColumns()

	err = a.writeWithin(ctx, "copy the claims", sqldb.NoTimeout, func(ctx context.Context, tx *sql.Tx) error {
		copied, err = a.exec(ctx, tx, func(b *sqldb.Binder) string {
			return "INSERT INTO " + a.t.Claims + " (consumer_name, " + columns + ")" +
				" SELECT " + b.Text(to.Name) + ", " + columns + " FROM " + a.t.Claims + " p" +
				" WHERE p.consumer_name = " + b.Text(from.Name) + " AND NOT EXISTS (SELECT 1 FROM " + a.t.Claims + " own" +
				" WHERE own.consumer_name = " + b.Text(to.Name) + " AND own.message_key = p.message_key)"
		})
		if err != nil {
			return err
		}

		for _, seen := range []driver.Consumer{from, to} { // last, because the copy may take minutes
			if err := a.lockAsShown(ctx, tx, seen); err != nil {
				return err
			}
		}

		return a.record(ctx, tx, action)
	})

	return copied, err
}
