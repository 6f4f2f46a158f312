package sqlstore

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ keyalias.Renewer = (*Admin)(nil)

// Renew implements keyalias.Renewer.
func (a *Admin) Renew(ctx context.Context, cs []driver.Claim) error {
	return a.write(ctx, "renew an alias", func(ctx context.Context, tx *sql.Tx) error {
		for _, c := range cs {
			_, err := a.exec(ctx, tx, func(b *sqldb.Binder) string {
				return "UPDATE " + a.t.Claims + " SET processed_at = " + a.d.Renewed + " WHERE " + claimIs(b, c)
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
}
