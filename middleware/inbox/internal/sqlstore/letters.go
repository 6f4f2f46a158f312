package sqlstore

// These queries serve the verdicts on dead letters.

import (
	"context"
	"database/sql"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// NeverPurged implements sqldb.InboxStore.
func (a *Admin) NeverPurged(ctx context.Context, consumer string) (never bool, err error) {
	b := a.d.Bind()
	statement := "SELECT 1 FROM " + a.t.Consumers + " WHERE name = " + b.Text(consumer) + " AND horizon = first_horizon"

	err = a.read(ctx, "read the first horizon", func(ctx context.Context, tx *sql.Tx) error {
		never, err = exists(ctx, tx, statement, b.Args)
		return err
	})

	return never, err
}

// ResponseKeys implements sqldb.InboxStore.
func (a *Admin) ResponseKeys(ctx context.Context, consumer string, keys []string) (found []string, err error) {
	err = a.read(ctx, "read "+sqldb.ResponsesTable, func(ctx context.Context, tx *sql.Tx) error {
		if presence, err := a.d.Find(ctx, tx, "", sqldb.ResponsesTable, ""); presence == sqldb.Missing {
			return err
		}

		for some := range slices.Chunk(keys, responseStep) {
			b := a.d.Bind()
			statement := "SELECT " + a.d.Text("message_key") + " FROM " + sqldb.ResponsesTable +
				" WHERE consumer = " + b.Text(consumer) +
				" AND message_key IN (" + Join(some, ", ", func(_ int, key string) string { return b.Text(key) }) + ")"

			err := Each(ctx, tx, statement, b.Args, func(rows *sql.Rows) error {
				found = append(found, "")
				return rows.Scan(&found[len(found)-1])
			})
			if err != nil {
				return err
			}
		}
		return nil
	})

	return found, err
}
