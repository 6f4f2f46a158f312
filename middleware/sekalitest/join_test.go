package sekalitest_test

import (
	"context"
	"database/sql"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

func TestJoinedRepositoryTakesEffectOnce(t *testing.T) {
	t.Parallel()
	shop, msg := postgres(t), message.NewMessage("order-1", nil)

	sekalitest.Once(t, shop, msg, func(pool *sql.DB) func(context.Context, *message.Message) error {
		db := shop.Join(pool, inbox.DBConfig{Strict: true})
		return func(ctx context.Context, _ *message.Message) error {
			tx, err := db.BeginTx(ctx, nil)
			if err != nil {
				return err
			}
			defer tx.Rollback()

			var left int
			if err := tx.QueryRow("UPDATE stock SET n = n - 1 RETURNING n").Scan(&left); err != nil {
				return err
			}
			if err := tx.Commit(); err != nil {
				return err
			}
			return repository{db}.log(ctx, "sold")
		}
	})
}
