package mysqlinbox

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// OpenPlain opens an inbox that uses only statements that MySQL has, too.
func OpenPlain(ctx context.Context, db *sql.DB, c Config) (*inbox.Inbox, error) {
	store, err := openStore(ctx, db, c, manner{plain: true})
	if err != nil {
		return nil, err
	}
	return inbox.New(store, c.Config)
}

// OpenEager opens an inbox whose consumers take shortcuts from their first run on, and hand their connections on.
func OpenEager(ctx context.Context, db *sql.DB, c Config) (*inbox.Inbox, error) {
	sqldb.ForceHandOn(db)
	store, err := openStore(ctx, db, c, manner{eager: true})
	if err != nil {
		return nil, err
	}
	return inbox.New(store, c.Config)
}

// OpenStore opens the store below an inbox.
func OpenStore(ctx context.Context, db *sql.DB, c Config, plain bool) (driver.Store, error) {
	return openStore(ctx, db, c, manner{plain: plain})
}
