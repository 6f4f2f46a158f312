package dlq

import (
	"context"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// tx is a transaction on the tables of letters.
type tx struct{ *sqldb.Tx }

func (l *Letters) write(ctx context.Context, fn func(q *tx) error) error {
	return l.db.Write(ctx, func(q *sqldb.Tx) error { return fn(&tx{q}) })
}

func (l *Letters) read(ctx context.Context, fn func(q *tx)) error {
	return l.db.Read(ctx, func(q *sqldb.Tx) { fn(&tx{q}) })
}

// field is a column with its value.
type field struct {
	column string
	value  any
}

// bytesOf returns the value of a binary column, or nil if the fields lack it.
func bytesOf(fields []field, column string) []byte {
	for _, f := range fields {
		if value, ok := f.value.([]byte); ok && f.column == column {
			return value
		}
	}

	return nil
}

func valuesOf(fields []field) (values []any) {
	for _, f := range fields {
		values = append(values, f.value)
	}

	return values
}

// insert adds a letter and returns its id.
func (q *tx) insert(fields []field) (id int64) {
	return q.writeWithBody(fields, func(stored []field) int64 {
		statement, args := insertion("sekali_dead_letters", stored)
		return q.Insert(statement, args...)
	})
}

// insertion returns the INSERT for rows that have the same columns.
func insertion(table string, rows ...[]field) (statement string, args []any) {
	var columns, values []string
	for _, f := range rows[0] {
		columns = append(columns, f.column)
	}
	for _, row := range rows {
		values = append(values, "(?"+strings.Repeat(", ?", len(row)-1)+")")
		for _, f := range row {
			args = append(args, f.value)
		}
	}

	return "INSERT INTO " + table + " (" + strings.Join(columns, ", ") + ") VALUES " + strings.Join(values, ", "), args
}

// update changes fields of a letter.
func (q *tx) update(id int64, fields []field) {
	if bytesOf(fields, "body") == nil {
		q.setColumns(id, q.keepSplit(id, fields))
		return
	}

	q.writeWithBody(fields, func(stored []field) int64 {
		q.setColumns(id, stored)
		return id
	})
}

func (q *tx) setColumns(id int64, fields []field) {
	set, args := assignments(fields)
	q.Exec("UPDATE sekali_dead_letters SET "+set+" WHERE id = ?", append(args, id)...)
}

// assignments returns the SET clause for fields.
func assignments(fields []field) (set string, args []any) {
	var all []string
	for _, f := range fields {
		all = append(all, f.column+" = ?")
	}

	return strings.Join(all, ", "), valuesOf(fields)
}
