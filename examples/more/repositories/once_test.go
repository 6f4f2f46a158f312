package repositories

import (
	"database/sql"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// The kit cuts the connection at each statement, and before and after COMMIT.
func TestRepositoriesTakeEffectOnce(t *testing.T) {
	url, seed, order := testkit.Postgres(t), schema+"; INSERT INTO stock VALUES ('lamp', 10)", Order{ID: 1, Item: "lamp"}
	shop := sekalitest.New(t, url, pginbox.Migrate, pginbox.Open, seed)
	for name, repository := range onSQL {
		t.Run(name, func(t *testing.T) {
			joining := map[*sql.DB]*sql.DB{}
			sekalitest.Once(t, shop, order, func(db *sql.DB) sell {
				if joining[db] == nil {
					_, joining[db] = join(t, db, inbox.Config{})
				}
				return repository(t, joining[db])
			})
		})
	}

	t.Run("pgx", func(t *testing.T) {
		shop := sekalitest.NewPool(t, pgxpool.New, url, pgxinbox.Migrate, pgxinbox.Open, seed)
		sekalitest.Once(t, shop, order, func(pool *pgxpool.Pool) sell { return PGX{pgxinbox.DB(pool, strict)}.Sell })
	})
}
