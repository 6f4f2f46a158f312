package sqldb

import (
	"context"
	"database/sql"
)

// column of a live table. The query of each dialect returns its fields in this order.
type column struct {
	name string
	// refusesNull: it is NOT NULL, and no trigger runs that could fill it.
	refusesNull           bool
	hasDefault, generated bool
	mayInsert, mayUpdate  bool
	// deniedSequence feeds its default, but this user may not use it.
	deniedSequence sql.NullString
}

// columns returns none for a table that is missing or hidden.
func (d *Dialect) columns(ctx context.Context, tx *sql.Tx, schema, table string) (all []column, err error) {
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
