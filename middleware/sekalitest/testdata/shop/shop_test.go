package shop

import (
	"context"
	"database/sql"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// TestSell must fail: its handler ignores an error.
func TestSell(t *testing.T) {
	s := sekalitest.New(t, "sqlite", sqliteinbox.Migrate, sqliteinbox.Open, "CREATE TABLE sales (item TEXT)")
	sekalitest.Once(t, s, "apple", func(*sql.DB) func(context.Context, string) error {
		return func(ctx context.Context, item string) error {
			tx, err := inbox.Tx(ctx)
			if err != nil {
				return err
			}
			sell(ctx, tx, item)
			return nil
		}
	})
}

func sell(ctx context.Context, tx inbox.DBTX, item string) {
	_, _ = tx.ExecContext(ctx, "INSERT INTO sales VALUES (?)", item)
}
