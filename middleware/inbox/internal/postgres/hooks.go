package postgres

import (
	"context"
	"database/sql"
	"log/slog"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// WarnOfPoolHook warns if db has a hook that may set a tenant from the context. A plain pool calls the hook for each
// statement, but a run takes its only connection before the handler has put the tenant there.
func WarnOfPoolHook(ctx context.Context, db *sql.DB, log *slog.Logger) {
	hook := sqldb.PgxPoolHook(db)
	if hook == "" {
		return
	}

	log.WarnContext(ctx, "a hook of the pool runs before the handler and its middleware: "+
		"if it sets a tenant from their context, messages commit without effect or for the wrong tenant",
		"hook", hook,
		"fix", "set the tenant inside the transaction (see "+advice.Manual+"guides/databases.md#row-level-security); once no "+
			"handler relies on the hook, set AllowPoolHooks in the store's Config")
}
