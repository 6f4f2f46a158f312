package postgres

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// heap reads claims with TID range scans. In its conditions, IS TRUE keeps the planner from indexes and joins
// whatever the statistics say, and a value in a subquery is computed once instead of for each row.
type heap struct{}

// heapPages is 0 without TID range scans: before PostgreSQL 14, and for partitions or another access method.
const heapPages = `SELECT coalesce(max(pg_relation_size(c.oid)), 0) / current_setting('block_size')::bigint
	FROM pg_class c JOIN pg_am am ON am.oid = c.relam
	WHERE current_setting('server_version_num')::int >= 140000 AND c.relkind = 'r' AND am.amname = 'heap' AND c.oid = `

// samplePages is about how many pages are read to estimate a consumer's share of the table.
const samplePages = 256

// Count implements sqlstore.PageReader. Following the key reads a page for each claim, so it is the shorter way
// for a consumer that has fewer claims than the table has pages.
func (heap) Count(ctx context.Context, tx *sql.Tx, t sqlstore.Table, consumer string) (pages int64, err error) {
	b := Parameters()
	statement := heapPages + "to_regclass(" + b.Text(t.Claims) + ")"
	if err := tx.QueryRowContext(ctx, statement, b.Args...).Scan(&pages); err != nil || pages == 0 {
		return 0, err
	}

	b = Parameters()
	sample := min(pages, samplePages)
	statement = "SELECT count(*) FROM " + t.Claims +
		" TABLESAMPLE SYSTEM (100.0 * " + b.Int(sample) + "::bigint / " + b.Int(pages) + "::bigint)" +
		" WHERE consumer_name = (SELECT " + b.Text(consumer) + ")"

	var claims int64
	if err := tx.QueryRowContext(ctx, statement, b.Args...).Scan(&claims); err != nil || claims < sample {
		return 0, err
	}
	return pages, nil
}

// Within implements sqlstore.PageReader.
func (heap) Within(b *sqldb.Binder, consumer string, pages driver.PageRange) string {
	start := func(page int64) string { return b.Value(fmt.Sprintf("(%d,0)", page)) + "::text::tid" }

	return "ctid >= " + start(pages.First) + " AND ctid < " + start(pages.First+pages.Count) +
		" AND (consumer_name = (SELECT " + b.Text(consumer) + ")) IS TRUE"
}

// Old implements sqlstore.PageReader.
func (heap) Old(b *sqldb.Binder, cutoff time.Time) string {
	return "(processed_at < (SELECT " + sqldb.Postgres.TimeOf(b.Int(cutoff.UnixMicro())) + ")) IS TRUE"
}

// Among implements sqlstore.PageReader. The server makes a hash table of the keys.
func (heap) Among(b *sqldb.Binder, keys []string) string {
	return "(message_key IN (" + selectKeys(b, keys) + ")) IS TRUE"
}
