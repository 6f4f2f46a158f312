package sqldb

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
)

// Presence says whether a table or column exists.
type Presence int

// The results of Find.
const (
	Missing Presence = iota
	Present
	// Hidden: MySQL does not tell a user who has no privilege on the table. See CheckHidden.
	Hidden
)

// Find looks for one of our tables, and for its column unless that is "". The schema "" is that of the session.
func (d *Dialect) Find(ctx context.Context, q Querier, schema, table, column string) (Presence, error) {
	var n int
	var err error
	switch d {
	case Postgres: // a failed statement would abort the transaction
		err = q.QueryRowContext(ctx, "SELECT count(*) FROM pg_attribute WHERE attrelid = to_regclass($1::text) "+
			"AND $2::text IN ('', attname::text) AND NOT attisdropped", qualified(`"`, schema, table), column).Scan(&n)
	case SQLite:
		err = q.QueryRowContext(ctx, "SELECT count(*) FROM pragma_table_xinfo(?) WHERE ? IN ('', lower(name))",
			table, column).Scan(&n)
	default: // the catalog lists only the tables on which the user has a privilege
		query := "SELECT 1 + count(" + cmp.Or(column, "*") + ") FROM " + qualified("`", schema, table) + " WHERE 1 = 0"
		if err = unlessMissing(q.QueryRowContext(ctx, query).Scan(&n)); IsDenied(err) {
			return Hidden, nil
		}
	}

	if n == 0 {
		return Missing, err
	}
	return Present, err
}

// hasTable reports whether one of our tables exists now. It is for the transactions of Read and Write.
func (q *Tx) hasTable(table string) bool {
	presence := Missing
	if q.Err == nil {
		presence, q.Err = q.Find(q.ctx, q.sql, "", table, "")
	}

	return presence == Present
}

// ErrMayBeMissing marks a refused statement whose table may not exist: MySQL gives a user without a privilege the same
// answer in both cases.
var ErrMayBeMissing = errors.New("the table may also be missing")

// Querier is a *sql.DB or a *sql.Tx.
type Querier interface {
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// CheckHidden is for a table of MySQL that seems to be missing. It returns an error if the table exists, and this user
// has no privilege on it. Only the record of its component's migration can show that, if the user may read it.
func CheckHidden(ctx context.Context, q Querier, component, table string) error {
	if presence, err := MySQL.Find(ctx, q, "", table, ""); presence != Hidden {
		return err
	}

	var n int
	err := q.QueryRowContext(ctx, "SELECT count(*) FROM sekali_schema WHERE component = '"+component+"'").Scan(&n)
	switch {
	case IsDenied(err):
		return nil
	case err != nil || n == 0:
		return unlessMissing(err)
	}
	return fmt.Errorf("table %s exists, but this user has no privilege on it: GRANT SELECT on it, and for changes also "+
		"INSERT, UPDATE, DELETE", table)
}

func unlessMissing(err error) error {
	if HasCode(err, mysqlNoTable, mysqlNoColumn) {
		return nil
	}
	return err
}

func qualified(quote, schema, table string) string {
	if schema == "" {
		return table
	}
	return quote + strings.ReplaceAll(schema, quote, quote+quote) + quote + "." + table
}
