package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// rangeStep is how many ranges one statement reads. SQLite allows 500 parts in a UNION.
const rangeStep = 100

// likeEscape escapes with "!", because a backslash in a literal depends on the server's settings.
var likeEscape = strings.NewReplacer("!", "!!", "%", "!%", "_", "!_")

// errEnoughKeys ends the reading of a result.
var errEnoughKeys = errors.New("enough keys were read")

// keyReader implements sqldb.KeyReader. It lasts as long as its transaction.
type keyReader struct {
	admin *Admin
	// each runs a statement that selects keys.
	each         func(statement string, args []any, visit func(key string) (more bool)) error
	sortsByBytes bool
}

// ReadKeys implements sqldb.InboxStore.
func (a *Admin) ReadKeys(ctx context.Context, read func(sqldb.KeyReader) error) error {
	return a.run(ctx, "search the keys of claims", readOnly, sqldb.NoTimeout, func(ctx context.Context, tx *sql.Tx) error {
		r := keyReader{admin: a, sortsByBytes: true} // Open refuses other collations on MySQL and SQLite
		r.each = func(statement string, args []any, visit func(string) bool) error {
			return eachKey(ctx, tx, statement, args, visit)
		}
		if a.d.Dialect != sqldb.Postgres {
			return read(r)
		}

		if _, err := tx.ExecContext(ctx, sqldb.PreferIndexes); err != nil {
			return err
		}
		// The UNION gives "|" the collation of the column. Every language sorts it before the letters.
		probe := "SELECT k > 'z' FROM (SELECT message_key AS k FROM " + a.t.Claims + " WHERE false UNION ALL SELECT '|') probe"
		if err := tx.QueryRowContext(ctx, probe).Scan(&r.sortsByBytes); err != nil {
			return err
		}

		return read(r)
	})
}

func eachKey(ctx context.Context, tx *sql.Tx, statement string, args []any, visit func(string) bool) error {
	err := Each(ctx, tx, statement, args, func(rows *sql.Rows) error {
		var key string
		if err := rows.Scan(&key); err != nil {
			return err
		}
		if !visit(key) {
			return errEnoughKeys
		}

		return nil
	})
	if errors.Is(err, errEnoughKeys) {
		return nil
	}

	return err
}

func (r keyReader) SortsByBytes() bool { return r.sortsByBytes }

func (r keyReader) selectKeys(b *sqldb.Binder, consumer string) string {
	return "SELECT " + r.admin.d.Text("message_key") + " AS k FROM " + r.admin.t.Claims + " WHERE consumer_name = " + b.Text(consumer)
}

func (r keyReader) InRanges(consumer string, limit int, ranges ...sqldb.KeyRange) (keys []string, err error) {
	for some := range slices.Chunk(ranges, rangeStep) {
		b := r.admin.d.Bind()
		statement := Join(some, " UNION ALL ", func(n int, keys sqldb.KeyRange) string {
			query := r.selectKeys(b, consumer) + " AND message_key >= " + b.Text(keys.From)
			if keys.Below != "" {
				query += " AND message_key < " + b.Text(keys.Below)
			}

			return fmt.Sprintf("SELECT k FROM (%s ORDER BY message_key LIMIT %d) range%d", query, limit, n)
		})

		err := r.each(statement, b.Args, func(key string) bool {
			keys = append(keys, key)
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	slices.Sort(keys) // SQL does not promise that a subquery keeps its order

	return keys, nil
}

func (r keyReader) Containing(consumer string, texts []string, visit func(key string) bool) error {
	b := r.admin.d.Bind()
	statement := r.selectKeys(b, consumer)
	statement += " AND (" + Join(texts, " OR ", func(_ int, text string) string {
		return "message_key LIKE " + b.Text("%"+likeEscape.Replace(text)+"%") + " ESCAPE '!'"
	}) + ")"

	return r.each(statement, b.Args, visit)
}
