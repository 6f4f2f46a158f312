package pgxinbox

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Database describes the store for service.Open. The caller keeps pool and closes it.
func Database(pool *pgxpool.Pool, c Config) inbox.Database {
	return inbox.Database{
		Pool: stdlib.OpenDBFromPool(pool), OwnsPool: true, Config: c.Config, Table: c.Table, AllowLossOnCrash: c.AllowLossOnCrash,
		Migrate: func(ctx context.Context) error { return Migrate(ctx, pool, c) },
		Open: func(ctx context.Context, completed inbox.Config) (*inbox.Inbox, error) {
			c := c
			c.Config = completed
			return Open(ctx, pool, c)
		},
	}
}
