package pginbox

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// OpenEager opens an inbox whose consumers take shortcuts from their first run on, and hand their connections on.
func OpenEager(ctx context.Context, db *sql.DB, c Config) (*inbox.Inbox, error) {
	sqldb.ForceHandOn(db)
	return openInbox(ctx, db, c, true)
}
