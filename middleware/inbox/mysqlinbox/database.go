package mysqlinbox

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Database describes the store for service.Open. The caller keeps db and closes it.
func Database(db *sql.DB, c Config) inbox.Database {
	return inbox.Database{
		Pool: db, Config: c.Config, Table: c.Table, AllowLossOnCrash: c.AllowLossOnCrash,
		Migrate: func(ctx context.Context) error { return Migrate(ctx, db, c) },
		Open: func(ctx context.Context, completed inbox.Config) (*inbox.Inbox, error) {
			c := c
			c.Config = completed
			return Open(ctx, db, c)
		},
	}
}
