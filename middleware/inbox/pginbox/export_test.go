package pginbox

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// OpenEager opens an inbox whose consumers take shortcuts from their first run on.
func OpenEager(ctx context.Context, db *sql.DB, c Config) (*inbox.Inbox, error) {
	return openInbox(ctx, db, c, true)
}
