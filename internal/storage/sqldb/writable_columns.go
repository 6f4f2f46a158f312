package sqldb

import (
	"context"
	"database/sql"
	"strconv"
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
	var queries []string
	var args []any
	for i, t := range tables {
		query := "SELECT " + strconv.Itoa(i) + ", "
		switch d {
		case Postgres:
			query += postgresColumns + "to_regclass(" + PostgresText(qualified(`"`, schema, d.quote(t.Name))) + ")"
		case MySQL:
			in := sql.NullString{String: schema, Valid: schema != ""}
			args = append(args, in, t.Name, in, t.Name)
			query += mysqlColumns
		default:
			args = append(args, t.Name)
			query += sqliteColumns
		}
		queries = append(queries, query)
	}

	rows, err := tx.QueryContext(ctx, strings.Join(queries, " UNION ALL "), args...)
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
