package sqlstore

import (
	"context"
	"database/sql"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// responseStep is small, because each response can have a megabyte.
const responseStep = 200

// ResponseBody implements sqldb.InboxStore.
func (a *Admin) ResponseBody(ctx context.Context, consumer, key string) (body []byte, err error) {
	b := a.d.Bind()
	statement := "SELECT body FROM " + sqldb.ResponsesTable +
		" WHERE message_key = " + b.Text(key) + " AND consumer = " + b.Text(consumer)

	err = a.query(ctx, "read "+sqldb.ResponsesTable, sqldb.ServiceTimeout, statement, b.Args, func(rows *sql.Rows) error {
		return rows.Scan(&body)
	})
	return body, err
}

// PurgeResponses implements sqldb.InboxStore.
func (a *Admin) PurgeResponses(ctx context.Context, consumer string, cutoff time.Time) (more bool, err error) {
	old := func(b *sqldb.Binder) string {
		return sqldb.ResponsesTable + " WHERE consumer = " + b.Text(consumer) +
			" AND stored_at < " + a.d.TimeOf(b.Int(cutoff.UnixMicro()))
	}

	var keys []string
	err = a.write(ctx, "delete old responses", func(ctx context.Context, tx *sql.Tx) error {
		if presence, err := a.d.Find(ctx, tx, "", sqldb.ResponsesTable, ""); presence == sqldb.Missing {
			return err
		}

		b := a.d.Bind()
		statement := "SELECT " + a.d.Text("message_key") + " FROM " + old(b) + " LIMIT " + strconv.Itoa(responseStep)
		err := Each(ctx, tx, statement, b.Args, func(rows *sql.Rows) error {
			keys = append(keys, "")
			return rows.Scan(&keys[len(keys)-1])
		})
		if err != nil || len(keys) == 0 {
			return err
		}

		_, err = a.exec(ctx, tx, func(b *sqldb.Binder) string {
			return "DELETE FROM " + old(b) +
				" AND message_key IN (" + Join(keys, ", ", func(_ int, key string) string { return b.Text(key) }) + ")"
		})
		return err
	})
	return len(keys) == responseStep, err
}

// renameResponses moves the responses of a consumer, in the transaction that moves its claims.
func (a *Admin) renameResponses(ctx context.Context, tx *sql.Tx, from, to string) error {
	if presence, err := a.d.Find(ctx, tx, "", sqldb.ResponsesTable, ""); presence == sqldb.Missing {
		return err
	}

	_, err := a.exec(ctx, tx, func(b *sqldb.Binder) string {
		return "UPDATE " + sqldb.ResponsesTable + " SET consumer = " + b.Text(to) + " WHERE consumer = " + b.Text(from)
	})
	return err
}
