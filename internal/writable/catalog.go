package writable

import (
	"context"
	"database/sql"
	"strings"

	"github.com/sekali-mq/sekali/internal/failover"
)

// Dialect names a kind of database.
type Dialect string

// The dialects. MySQL includes MariaDB.
const (
	Postgres Dialect = "postgres"
	MySQL    Dialect = "mysql"
	SQLite   Dialect = "sqlite"
)

// column of a live table. The queries below return its fields in this order.
type column struct {
	name string
	// refusesNull: it is NOT NULL, and no trigger runs that could fill it.
	refusesNull           bool
	hasDefault, generated bool
	mayInsert, mayUpdate  bool
	// deniedSequence feeds its default, but this user may not use it.
	deniedSequence sql.NullString
}

// The bits 1, 2 and 4 of tgtype mean FOR EACH ROW, BEFORE and INSERT.
const postgresColumns = `SELECT attname::text,
	(attnotnull OR typnotnull) AND NOT EXISTS (
		SELECT 1 FROM pg_trigger WHERE tgrelid = attrelid AND tgtype & 7 = 7 AND tgenabled <> 'D'),
	atthasdef OR attidentity <> '' OR typdefault IS NOT NULL,
	attgenerated <> '' OR attidentity = 'a',
	has_column_privilege(attrelid, attnum, 'INSERT'), has_column_privilege(attrelid, attnum, 'UPDATE'),
	CASE WHEN atthasdef AND NOT has_sequence_privilege(serial, 'USAGE, UPDATE') THEN serial END
	FROM pg_attribute JOIN pg_type t ON t.oid = atttypid,
		pg_get_serial_sequence(attrelid::regclass::text, attname::text) AS serial
	WHERE attrelid = to_regclass($1::text) AND attnum > 0 AND NOT attisdropped ORDER BY attnum`

// An ENUM has an implicit default. Without strict mode, every type has one.
const mysqlColumns = `SELECT LOWER(COLUMN_NAME),
	IS_NULLABLE = 'NO' AND NOT EXISTS (
		SELECT 1 FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = COALESCE(?, DATABASE())
		AND EVENT_OBJECT_TABLE = ? AND EVENT_MANIPULATION = 'INSERT' AND ACTION_TIMING = 'BEFORE'),
	COLUMN_DEFAULT IS NOT NULL OR (EXTRA LIKE '%auto_increment%') IS TRUE OR DATA_TYPE = 'enum'
		OR (@@sql_mode LIKE '%STRICT%') IS NOT TRUE,
	(LENGTH(GENERATION_EXPRESSION) > 0) IS TRUE,
	(PRIVILEGES LIKE '%insert%') IS TRUE, (PRIVILEGES LIKE '%update%') IS TRUE, NULL
	FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = COALESCE(?, DATABASE()) AND TABLE_NAME = ?
	ORDER BY ORDINAL_POSITION`

// An INTEGER PRIMARY KEY numbers itself.
const sqliteColumns = `SELECT lower(name), "notnull", dflt_value IS NOT NULL OR pk = 1 AND lower(type) = 'integer',
	hidden IN (2, 3), TRUE, TRUE, NULL FROM pragma_table_xinfo(?)`

// columns returns none for a table that is missing or hidden.
func (d Dialect) columns(ctx context.Context, tx *sql.Tx, schema, table string) (all []column, err error) {
	var rows *sql.Rows
	switch d {
	case Postgres:
		rows, err = tx.QueryContext(ctx, postgresColumns, qualified(`"`, schema, table))
	case MySQL:
		in := sql.NullString{String: schema, Valid: schema != ""}
		rows, err = tx.QueryContext(ctx, mysqlColumns, in, table, in, table)
	default:
		rows, err = tx.QueryContext(ctx, sqliteColumns, table)
	}
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	for rows.Next() {
		var c column
		err := rows.Scan(&c.name, &c.refusesNull, &c.hasDefault, &c.generated, &c.mayInsert, &c.mayUpdate, &c.deniedSequence)
		if err != nil {
			return nil, err
		}
		all = append(all, c)
	}
	return all, rows.Err()
}

// hides reports whether a table may exist although the catalog lacks it: MySQL lists only those on which the user has
// a privilege.
func (d Dialect) hides(ctx context.Context, tx *sql.Tx, schema, table string) (bool, error) {
	if d != MySQL {
		return false, nil
	}

	err := tx.QueryRowContext(ctx, "SELECT count(*) FROM "+qualified("`", schema, table)+" WHERE 1 = 0").Scan(new(int))
	if err == nil || failover.Denied(err) {
		return true, nil
	}
	return false, unlessMissing(err)
}

func qualified(quote, schema, table string) string {
	if schema == "" {
		return table
	}
	return quote + strings.ReplaceAll(schema, quote, quote+quote) + quote + "." + table
}
