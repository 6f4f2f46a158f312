package pginbox

import (
	"context"
	driversql "database/sql/driver"
	"errors"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/postgres"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// guardQuery returns the text of a guard, and whether that is enough. It is not if a type can change without its table: a prepared
// statement keeps the default of a domain, the fields of a composite, and what a label of an enum or a cast has meant. A view can hide
// such a type. Nor is it enough if a doubtful name is a table: a guard must not wait for a table that its statement does not use.
//
//nolint:unqueryvet // the guard must notice every column
const guardQuery = `, tables AS (
	SELECT name, n, id, relkind, relpersistence, relnatts
	FROM given, unnest(relations) WITH ORDINALITY list(name, n) CROSS JOIN to_regclass(name) id
		LEFT JOIN pg_catalog.pg_class c ON c.oid = id
	WHERE id IS NOT NULL AND coalesce(relkind IN ('r', 'p', 'v', 'm', 'f'), true)
), types AS (
	SELECT atttypid AS id FROM tables JOIN pg_catalog.pg_attribute ON attrelid = id AND attnum > 0
	UNION
	SELECT t.oid FROM given, unnest(names) name
		JOIN pg_catalog.pg_type t ON typname IN (lower(name)::name, btrim(name, '"')::name)
		LEFT JOIN pg_catalog.pg_class c ON c.oid = typrelid
	WHERE constants AND coalesce(relkind = 'c', true)
)
SELECT format('SELECT * FROM %s WHERE false LIMIT CASE WHEN %s THEN 0 ELSE -1 END',
		string_agg(format('%s t%s', id, n), ', '), string_agg(format('to_regclass(%L)::oid = %s', name, id::oid), ' AND ')),
	bool_and(coalesce(has_table_privilege(id, 'SELECT') AND relkind IN ('r', 'p') AND relpersistence <> 't', false)) AND sum(relnatts) <= 1600
	AND NOT EXISTS (SELECT FROM given, unnest(doubtful) name WHERE to_regclass(name) IS NOT NULL)
	AND NOT EXISTS (
		SELECT FROM given, types JOIN pg_catalog.pg_type t ON t.oid = types.id
			JOIN pg_catalog.pg_type e ON e.oid = coalesce(nullif(t.typelem, 0), t.oid)
		WHERE e.typnamespace <> 'pg_catalog'::regnamespace AND e.typtype <> 'b' AND (e.typtype <> 'e' OR constants))
FROM tables`

// guard implements sqlstore.Shortcuts. After a migration the server plans a statement again, but keeps the types of its
// parameters: a value for a column that has become timestamptz would silently lose its zone. It does refuse a statement
// whose result has changed, so the guard is one that selects all columns of the same tables. Nor does the server notice
// a new table that hides one on the search path: then the guard's LIMIT is negative, which is an error.
func guard(ctx context.Context, conn sqlstore.DriverConn, r join.Reuse) (g sqlstore.Guard, ok bool, err error) {
	if len(r.Tables)+len(r.Doubtful) == 0 && !r.Constants { // it names no table and no type
		return g, true, nil
	}

	b := postgres.Literals()
	array := func(names []string) string {
		return "ARRAY[" + sqlstore.Join(names, ", ", func(_ int, name string) string { return b.Text(name) }) + "]::text[]"
	}
	given := fmt.Sprintf("WITH given AS (SELECT %s AS names, %s AS relations, %s AS doubtful, %t AS constants)",
		array(r.Names), array(r.Tables), array(r.Doubtful), r.Constants)
	rows, err := conn.QueryContext(ctx, given+guardQuery, nil) //nolint:unqueryvet // the guard must notice every column
	if err != nil {
		return g, false, err
	}
	row := make([]driversql.Value, 2)
	if err := errors.Join(rows.Next(row), rows.Close()); err != nil {
		return g, false, err
	}
	text, _ := row[0].(string)
	if ok, _ = row[1].(bool); !ok {
		return g, false, nil
	}

	name := sqlstore.NewName()
	_, err = conn.ExecContext(ctx, "PREPARE "+name+" AS "+text, nil)
	return sqlstore.Guard{Check: "EXECUTE " + name + "; ", Drop: "DEALLOCATE " + name + "; "}, true, err
}

// stale reports the errors of a statement or guard that is missing, or no longer fits the catalog.
func stale(err error) bool {
	const negativeLimit = "2201W"

	state := sqldb.SQLState(err)
	return sqldb.IsPoolerError(err) || sqldb.IsStalePlan(err) || state == negativeLimit ||
		strings.HasPrefix(state, "XX") || strings.HasPrefix(state, "42") && !sqldb.IsDenied(err)
}
