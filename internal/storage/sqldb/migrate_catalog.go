package sqldb

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"strings"
)

// Catalog lists the tables of Sekali in one schema, under the names that they have in the files. DB.Catalog has the
// tables of all components. Migrations read only their own, which is several times cheaper.
type Catalog struct {
	objects map[object]bool
	rowZero map[string]bool // by table
	record  record
}

// object is a table, or a column or index of it.
type object struct{ table, kind, name string }

// Table reports whether the table exists.
func (c Catalog) Table(table string) bool { return c.objects[object{table: table}] }

// Column reports whether the table has the column.
func (c Catalog) Column(table, name string) bool { return c.objects[object{table, "column", name}] }

// Index reports whether the table has the index, valid or not.
func (c Catalog) Index(table, name string) bool {
	return c.objects[object{table, "index", name}] || c.objects[object{table, "invalid index", name}]
}

// transaction is a *sql.Tx, or a *sql.Conn after BEGIN.
type transaction interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// catalog reads the schema in which tables are created. With search, it prefers the one in which
// PostgreSQL's search path finds the main table.
func (s Migrations) catalog(ctx context.Context, tx transaction, search bool) (c Catalog, err error) {
	query, args := s.Dialect.catalog(s.Schema, cmp.Or(s.Table, s.main()), s.otherTables(), search)
	if c.objects, err = readObjects(ctx, tx, s.main(), query, args); err != nil {
		return Catalog{}, fmt.Errorf("list the tables: %w", err)
	}
	if c.rowZero, err = s.findRowsZero(ctx, tx, c); err != nil {
		return Catalog{}, err
	}

	err = s.readRow(ctx, tx, c, recordTable, "coalesce(max(version), 0), coalesce(max(oldest_reader), 0)",
		"component = '"+s.Component+"'", &c.record.version, &c.record.oldestReader)
	return c, err
}

// findRowsZero reports for each table that a migration seeds whether it has that row.
func (s Migrations) findRowsZero(ctx context.Context, tx transaction, c Catalog) (map[string]bool, error) {
	found := make(map[string]bool)
	for _, step := range s.steps() {
		if step.seeds == "" {
			continue
		}

		var rows int
		if err := s.readRow(ctx, tx, c, step.seeds, "count(*)", "id = 0", &rows); err != nil {
			return nil, err
		}
		found[step.seeds] = rows > 0
	}
	return found, nil
}

// readRow leaves into alone if the table is missing, or if the user may not read it.
func (s Migrations) readRow(
	ctx context.Context, tx transaction, c Catalog, table, columns, where string, into ...any,
) error {
	if !c.readable(table) {
		return nil
	}

	err := tx.QueryRowContext(ctx, s.rename("SELECT "+columns+" FROM "+table+" WHERE "+where)).Scan(into...)
	if IsDenied(err) {
		return nil
	}
	return err
}

// readable reports whether to try a SELECT. On PostgreSQL, one without the privilege would end the transaction.
func (c Catalog) readable(table string) bool {
	return c.Table(table) && !c.objects[object{table, "denied", ""}]
}

// readObjects runs a query of Dialect.catalog. main is the name of its main table in the files.
func readObjects(ctx context.Context, tx transaction, main, query string, args []any) (map[object]bool, error) {
	rows, err := tx.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	objects := make(map[object]bool)
	for rows.Next() {
		var o object
		var table sql.NullString // MariaDB has a mode in which '' is NULL
		if err := rows.Scan(&table, &o.kind, &o.name); err != nil {
			return nil, err
		}
		o.table, o.name = cmp.Or(table.String, main), strings.ToLower(o.name)
		objects[o], objects[object{table: o.table}] = true, true
	}
	return objects, rows.Err()
}

// ofAllComponents is the condition on a name that selects all our tables, except the table of claims.
const ofAllComponents = "LIKE 'sekali%'"

// otherTables returns the condition on a name that selects the catalog's tables beside the main one.
func (s Migrations) otherTables() string {
	if s.allComponents {
		return ofAllComponents
	}

	names := append([]string{recordTable}, s.Former...)
	for _, f := range s.Files {
		for _, step := range f.steps {
			if step.creates != "" && step.creates != s.main() {
				names = append(names, step.creates)
			}
		}
	}
	return "IN ('" + strings.Join(names, "', '") + "')"
}
