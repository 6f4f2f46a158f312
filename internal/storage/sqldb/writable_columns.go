package sqldb

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
)

// liveTable is what the database says about the table of a TableSpec.
type liveTable struct {
	TableSpec

	presence Presence
	columns  []column // none unless the table is Present
}

// column of a live table. The query of each dialect returns its fields in this order.
type column struct {
	name string
	// refusesNull: it is NOT NULL, and no trigger runs that could fill it.
	refusesNull           bool
	hasDefault, generated bool
	// privileges of this user, in lower case and separated by commas.
	privileges string
	// deniedSequence feeds its default, but this user may not use it.
	deniedSequence sql.NullString
}

func (d *Dialect) liveTables(ctx context.Context, tx *sql.Tx, schema string, specs []TableSpec) ([]liveTable, error) {
	tables := make([]liveTable, len(specs))
	for i, spec := range specs {
		tables[i] = liveTable{TableSpec: spec, presence: Present}
	}
	if err := d.readColumns(ctx, tx, schema, tables); err != nil {
		return nil, err
	}

	for i, t := range tables {
		if len(t.columns) > 0 {
			continue
		}
		presence, err := d.Find(ctx, tx, schema, d.quote(t.Name), "")
		if err != nil {
			return nil, err
		}
		tables[i].presence = presence
	}

	if d == MySQL {
		return tables, addDeletePrivileges(ctx, tx, schema, tables)
	}
	return tables, nil
}

// readColumns fills in the columns of all tables with one statement.
func (d *Dialect) readColumns(ctx context.Context, tx *sql.Tx, schema string, tables []liveTable) error {
	query, args := d.columnsQuery(schema, tables)
	rows, err := tx.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()

	for rows.Next() {
		var i int
		var c column
		err := rows.Scan(&i, &c.name, &c.refusesNull, &c.hasDefault, &c.generated, &c.privileges, &c.deniedSequence)
		if err != nil {
			return err
		}
		tables[i].columns = append(tables[i].columns, c)
	}
	return rows.Err()
}

// columnsQuery selects the index of a table, and then the fields of a column.
func (d *Dialect) columnsQuery(schema string, tables []liveTable) (query string, args []any) {
	var parts []string
	for i, t := range tables {
		switch d {
		case Postgres:
			parts = append(parts, fmt.Sprintf("(%d, to_regclass(%s))", i, postgresValue(qualified(`"`, schema, d.quote(t.Name)))))
		case MySQL:
			in := sql.NullString{String: schema, Valid: schema != ""}
			args = append(args, in, t.Name, in, t.Name)
			parts = append(parts, fmt.Sprintf("SELECT %d, %s", i, mysqlColumns))
		default:
			args = append(args, t.Name)
			parts = append(parts, fmt.Sprintf("SELECT %d, %s", i, sqliteColumns))
		}
	}
	if d != Postgres {
		return strings.Join(parts, " UNION ALL "), args
	}

	// PostgreSQL takes longer to plan this SELECT than to run it, so all tables share one. OFFSET keeps the planner from
	// calling its functions on other tables, which this user may not be allowed to name.
	return "SELECT wanted.n, found.* FROM (VALUES " + strings.Join(parts, ", ") + ") AS wanted (n, relation), " +
		"LATERAL (SELECT " + postgresColumns + "wanted.relation OFFSET 0) AS found", nil
}
