package store

import (
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Tx is a transaction on the tables of letters.
type Tx struct{ *sqldb.Tx }

// Field is a column with its value.
type Field struct {
	column string
	value  any
}

// Set returns a column with its value.
func Set(column string, value any) Field { return Field{column, value} }

// bytesOf returns the value of a binary column, or nil if the fields lack it.
func bytesOf(fields []Field, column string) []byte {
	for _, f := range fields {
		if value, ok := f.value.([]byte); ok && f.column == column {
			return value
		}
	}

	return nil
}

// ValuesOf returns the values of fields, in their order.
func ValuesOf(fields []Field) (values []any) {
	for _, f := range fields {
		values = append(values, f.value)
	}

	return values
}

// insertLetter adds a letter and returns its id.
func (q *Tx) insertLetter(fields []Field) (id int64) {
	return q.WriteWithBody(fields, func(stored []Field) int64 {
		statement, args := Insertion("sekali_dead_letters", stored)
		return q.Insert(statement, args...)
	})
}

// Insertion returns the INSERT for rows that have the same columns.
func Insertion(table string, rows ...[]Field) (statement string, args []any) {
	var columns, values []string
	for _, f := range rows[0] {
		columns = append(columns, f.column)
	}
	for _, row := range rows {
		places := slices.Repeat([]string{"?"}, len(row))
		for i, f := range row {
			if f.value == any(Now) { // as an argument, it becomes an expression that the database must plan for each row
				places[i] = "now()"
			} else {
				args = append(args, f.value)
			}
		}
		values = append(values, "("+strings.Join(places, ", ")+")")
	}

	return "INSERT INTO " + table + " (" + strings.Join(columns, ", ") + ") VALUES " + strings.Join(values, ", "), args
}

// Update changes fields of a letter.
func (q *Tx) Update(id int64, fields []Field) {
	if bytesOf(fields, "body") == nil {
		q.setColumns(id, q.keepSplit(id, fields))
		return
	}

	q.WriteWithBody(fields, func(stored []Field) int64 {
		q.setColumns(id, stored)
		return id
	})
}

func (q *Tx) setColumns(id int64, fields []Field) {
	set, args := assignments(fields)
	q.Exec("UPDATE sekali_dead_letters SET "+set+" WHERE id = ?", append(args, id)...)
}

// assignments returns the SET clause for fields.
func assignments(fields []Field) (set string, args []any) {
	var all []string
	for _, f := range fields {
		all = append(all, f.column+" = ?")
	}

	return strings.Join(all, ", "), ValuesOf(fields)
}

// NotNil returns b for a column that refuses NULL.
func NotNil(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}

// Now is the present time as an argument of a statement, see dialect.compose.
const Now = time.Duration(0)
