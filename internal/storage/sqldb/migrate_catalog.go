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

// Index reports whether the table has the index.
func (c Catalog) Index(table, name string) bool { return c.objects[object{table, "index", name}] }

// transaction is a *sql.Tx, or a *sql.Conn after BEGIN.
type transaction interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// catalog reads the schema in which tables are created. With search, it prefers the one in which
// PostgreSQL's search path finds the main table.
func (s Migrations) catalog(ctx context.Context, tx transaction, search bool) (Catalog, error) {
	objects, err := s.objects(ctx, tx, search)
	if err != nil {
		return Catalog{}, fmt.Errorf("list the tables: %w", err)
	}
	c := Catalog{objects: objects, rowZero: make(map[string]bool)}

	// On PostgreSQL, a statement without the privilege would end the transaction.
	read := func(table, columns, where string, into ...any) {
		if err != nil || !c.Table(table) || objects[object{table, "denied", ""}] {
			return
		}
		err = tx.QueryRowContext(ctx, s.rename("SELECT "+columns+" FROM "+table+" WHERE "+where)).Scan(into...)
		if IsDenied(err) {
			err = nil
		}
	}

	for _, step := range s.steps() {
		if step.seeds != "" {
			var rows int
			read(step.seeds, "count(*)", "id = 0", &rows)
			c.rowZero[step.seeds] = rows > 0
		}
	}
	read(recordTable, "coalesce(max(version), 0), coalesce(max(oldest_reader), 0)", "component = '"+s.Component+"'",
		&c.record.version, &c.record.oldestReader)

	return c, err
}

func (s Migrations) objects(ctx context.Context, tx transaction, search bool) (map[object]bool, error) {
	main := s.main()
	query, args := s.Dialect.catalog(s.Schema, cmp.Or(s.Table, main), s.otherTables(), search)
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

// otherTables returns the condition on a name that selects the catalog's tables beside the main one.
func (s Migrations) otherTables() string {
	if s.allComponents {
		return "LIKE 'sekali%'"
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
