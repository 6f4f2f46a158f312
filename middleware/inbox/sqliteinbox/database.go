package sqliteinbox

import (
	"context"
	"database/sql"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Connect describes the store for service.Open or middleware.Attach. The service opens a pool, sizes it for its
// handlers, and closes it in App.Close. So the result serves one call, which also returns any error of the arguments.
//
// path names the database's file, which gets the settings of [DSN], and is created if it is missing.
func Connect(path string, c Config) inbox.Database {
	const op = "sqliteinbox.Connect"
	if path == "" || path == ":memory:" || strings.HasPrefix(path, "file:") || strings.Contains(path, "://") {
		return inbox.Database{Err: driver.ConfigErrorf(op, `the argument is not the path of a file: pass one such as "shop.db"`)}
	}
	db, err := sql.Open("sqlite", DSN(path))
	if err != nil {
		return inbox.Database{Err: driver.ConfigErrorf(op, "%w", err)}
	}

	store := Database(db, c)
	store.OwnsPool = true
	store.SizesPool = true
	return store
}

// Database is [Connect] for a pool of your own, which you size and close. Give your repositories App.DB in its place.
func Database(db *sql.DB, c Config) inbox.Database {
	return inbox.Database{
		Pool: db, Config: c.Config, Table: c.Table, AllowLossOnCrash: c.AllowLossOnPowerFailure,
		Migrate: func(ctx context.Context) error { return Migrate(ctx, db, c) },
		Open: func(ctx context.Context, completed inbox.Config) (*inbox.Inbox, error) {
			c := c
			c.Config = completed
			return Open(ctx, db, c)
		},
	}
}
