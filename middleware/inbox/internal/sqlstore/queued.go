package sqlstore

import (
	"context"
	"database/sql"
	"net/url"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// queuedTable belongs to package queued. A database that has only an inbox may lack it.
const queuedTable = "sekali_queued"

// OldestQueued implements sqldb.InboxStore.
func (a *Admin) OldestQueued(ctx context.Context, queues []string) (oldest time.Time, err error) {
	topics := make([]string, len(queues))
	for i, queue := range queues {
		topics[i] = url.QueryEscape(queue)
	}

	b := a.d.Bind()
	statement := "SELECT " + a.d.Time("min(created_at)") + " FROM " + queuedTable + " WHERE " + IsIn(b, "topic", topics)

	err = a.read(ctx, "find the oldest message in "+queuedTable, func(ctx context.Context, tx *sql.Tx) error {
		if presence, err := a.d.Find(ctx, tx, "", queuedTable, ""); presence == sqldb.Missing {
			return err
		}
		return tx.QueryRowContext(ctx, statement, b.Args...).Scan(sqldb.Micros{Into: &oldest})
	})

	return oldest, err
}
