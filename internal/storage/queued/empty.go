package queued

import (
	"context"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Empty reports with one query which of some queues have no rows.
func Empty(ctx context.Context, db *sqldb.DB, queues []Queue) ([]bool, error) {
	empty := make([]bool, len(queues))
	if len(queues) == 0 {
		return empty, nil
	}

	columns := make([]string, len(queues))
	targets := make([]any, len(queues))
	for i, u := range queues { // ORDER BY makes the database use the index
		columns[i] = "(SELECT id" + u.rows(byDue) + " ORDER BY due_at LIMIT 1) IS NULL"
		targets[i] = &empty[i]
	}
	err := db.Poll(ctx, func(q *sqldb.Tx) { q.One(targets, "SELECT "+strings.Join(columns, ", ")) })

	return empty, err
}
