package mysqlinbox

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// Connect describes the store for service.Open or middleware.Attach. The service opens a pool, sizes it for its
// handlers, and closes it in App.Close. So the result serves one call, which also returns any error of the arguments.
//
// driverName is "mysql", or the name of a wrapper around that driver. dsn is used as it is, and can come from [DSN].
func Connect(driverName, dsn string, c Config) inbox.Database {
	db, err := sqlstore.OpenPool(driverName, dsn, "user:password@tcp(host:3306)/database",
		`_ "github.com/go-sql-driver/mysql" for "mysql"`)
	if err != nil {
		return inbox.Database{Err: driver.ConfigErrorf("mysqlinbox.Connect", "%w", err)}
	}

	store := Database(db, c)
	store.OwnsPool = true
	store.SizesPool = true
	return store
}

// Database is [Connect] for a pool of your own, which you size and close. Give your repositories App.DB in its place.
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
