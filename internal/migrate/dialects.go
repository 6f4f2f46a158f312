package migrate

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/failover"
)

// Dialect says how a database lists its tables, and keeps two migrations apart.
type Dialect struct {
	// Name is "postgres", "mysql" or "sqlite".
	Name string

	// begin opens a transaction that other migrations wait for. Its DDL waits so long for a table.
	begin func(wait time.Duration) string
	// lock does that where DDL ends every transaction, and unlock undoes it. Nil: begin is enough.
	lock   func(ctx context.Context, conn *sql.Conn, wait time.Duration) error
	unlock string
	// catalog selects the fields of each object. The main table has the name "".
	catalog func(schema, main string, search bool) (query string, args []any)
	// afterRecordTable follows its CREATE TABLE.
	afterRecordTable string
}

// Postgres runs all steps in one transaction. The number of the lock is "sekali", read as bytes.
var Postgres = &Dialect{
	Name: "postgres",
	begin: func(wait time.Duration) string {
		return "BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL lock_timeout = 0; SET LOCAL statement_timeout = 0; " +
			fmt.Sprintf("SELECT pg_advisory_xact_lock(126879430437993); SET LOCAL lock_timeout = %d", wait.Milliseconds())
	},
	catalog: func(schema, main string, search bool) (string, []any) {
		return `WITH t AS (
				SELECT oid, CASE WHEN relname = $2::text::name THEN '' ELSE relname::text END AS name FROM pg_class
				WHERE (relname = $2::text::name OR relname LIKE 'sekali%') AND relkind NOT IN ('i', 'I', 'S') AND relnamespace = coalesce(
					(SELECT relnamespace FROM pg_class WHERE $3::boolean AND oid = to_regclass(quote_ident($2::text))),
					(SELECT oid FROM pg_namespace WHERE nspname = coalesce(nullif($1::text, '')::name, current_schema()))))
			SELECT name, 'column', attname::text FROM t JOIN pg_attribute ON attrelid = t.oid WHERE attnum > 0 AND NOT attisdropped
			UNION ALL SELECT name, 'index', i.relname::text FROM t JOIN pg_index ON indrelid = t.oid JOIN pg_class i ON i.oid = indexrelid
			UNION ALL SELECT name, 'denied', '' FROM t WHERE NOT has_table_privilege(oid, 'SELECT')`,
			[]any{schema, main, search && schema == ""}
	},
	afterRecordTable: ";\nGRANT SELECT ON " + recordTable + " TO PUBLIC",
}

// MySQL is also for MariaDB. DDL cannot be rolled back there, so each step commits.
var MySQL = &Dialect{
	Name:   "mysql",
	begin:  func(time.Duration) string { return "START TRANSACTION" },
	lock:   lockMySQL,
	unlock: "SET SESSION lock_wait_timeout = @sekali_lock_wait, @sekali_released = RELEASE_LOCK(" + mysqlLock + ")",
	catalog: func(schema, main string, _ bool) (string, []any) {
		// With a constant for the schema, MariaDB opens no table of another one.
		in, args := "DATABASE()", []any{main, main, main}
		if schema != "" {
			in, args = "?", append(args, schema)
		}
		from := func(kind, view string) string {
			return "SELECT CASE WHEN CAST(table_name AS BINARY) = ? OR @@lower_case_table_names <> 0 AND table_name = ? " +
				"THEN '' ELSE table_name END, '" + kind + "', " + kind + "_name FROM information_schema." + view +
				" WHERE (table_name LIKE 'sekali%' OR table_name = ?) AND table_schema = " + in
		}
		return from("column", "columns") + " UNION ALL " + from("index", "statistics"), slices.Concat(args, args)
	},
	afterRecordTable: " ENGINE = InnoDB",
}

// SQLite runs all steps in one transaction.
var SQLite = &Dialect{
	Name:  "sqlite",
	begin: func(time.Duration) string { return "BEGIN IMMEDIATE" },
	catalog: func(_, main string, _ bool) (string, []any) {
		return `WITH t AS (
				SELECT name AS real, CASE WHEN name = ? COLLATE NOCASE THEN '' ELSE name END AS ours FROM sqlite_master
				WHERE type IN ('table', 'view') AND (name = ? COLLATE NOCASE OR name LIKE 'sekali%'))
			SELECT ours, 'column', c.name FROM t, pragma_table_xinfo(t.real) c
			UNION ALL SELECT ours, 'index', i.name FROM t, pragma_index_list(t.real) i`, []any{main, main}
	},
}

// mysqlLock contains the database, because such locks have one name on the whole server.
const mysqlLock = "CONCAT('sekali ', LEFT(SHA2(COALESCE(DATABASE(), ''), 256), 32))"

// lockMySQL takes a lock of the connection, since DDL ends every transaction.
func lockMySQL(ctx context.Context, conn *sql.Conn, wait time.Duration) error {
	limit := fmt.Sprintf("SET @sekali_lock_wait = @@SESSION.lock_wait_timeout, SESSION lock_wait_timeout = %d",
		max(1, int(wait.Seconds())))
	if _, err := conn.ExecContext(ctx, limit); err != nil {
		return err
	}

	var got sql.NullBool
	if err := conn.QueryRowContext(ctx, "SELECT GET_LOCK("+mysqlLock+", 60)").Scan(&got); err != nil {
		return err
	}
	if !got.Bool {
		return errors.New("another process has been migrating for a minute: try again when it is done")
	}
	return nil
}

// lockTimeout reports that a statement did not get its table, or lost a deadlock for it.
func lockTimeout(err error) bool { return failover.HasCode(err, "55P03", "40P01", "1205", "1213") }
