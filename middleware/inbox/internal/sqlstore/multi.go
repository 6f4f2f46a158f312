package sqlstore

import (
	"context"
	"database/sql"
	"time"

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var (
	_ driver.MultiSession = (*session)(nil)
	_ keyalias.Renewer    = (*Admin)(nil)
)

// Claim implements driver.MultiSession.
func (s *session) Claim(ctx context.Context, c driver.Claim, wait time.Duration) (driver.Record, error) {
	proof := s.inserted
	record, err := s.claim(c, wait)
	if !record.New {
		s.inserted = proof
	}
	if err != nil {
		return record, Because(ctx, err)
	}
	return record, nil
}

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
