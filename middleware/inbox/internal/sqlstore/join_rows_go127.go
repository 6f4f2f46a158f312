//go:build go1.27

package sqlstore

import (
	"cmp"
	"database/sql"
	driversql "database/sql/driver"
	"reflect"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

var _ driversql.RowsColumnScanner = (*joinRows)(nil)

// NextRow implements driversql.RowsColumnScanner.
func (r *joinRows) NextRow() error { return r.Next(nil) }

// ScanColumn implements driversql.RowsColumnScanner. The driver's own result may be closed by now, so destinations
// that package sql does not know go to the types of pgx's connection.
func (r *joinRows) ScanColumn(scan driversql.ScanContext, i int, dest any) error {
	err := sql.ConvertAssign(scan, dest, r.current[i])
	if err == nil || !isComposite(reflect.TypeOf(dest)) {
		return err
	}

	var panicked any
	closed := r.conn.Raw(func(conn any) error { // its lock also guards the types
		defer func() { panicked = recover() }() // or Raw would wait for the end of the transaction
		if ok, failed := sqldb.ScanWithPgx(conn, r.columns[i].DatabaseTypeName(), r.current[i], dest); ok {
			err = failed
		}
		return nil
	})
	if panicked != nil {
		panic(panicked)
	}
	return cmp.Or(closed, err)
}

// isComposite reports whether t points to a slice, array, map or struct that is neither a time nor a sql.Scanner.
func isComposite(t reflect.Type) bool {
	if t == nil || t.Kind() != reflect.Pointer {
		return false
	}
	for ; t.Kind() == reflect.Pointer && t.Name() == ""; t = t.Elem() {
		if t.Implements(reflect.TypeFor[sql.Scanner]()) {
			return false
		}
	}

	switch t.Kind() {
	case reflect.Slice, reflect.Array, reflect.Map, reflect.Struct:
		return !t.ConvertibleTo(reflect.TypeFor[time.Time]())
	default:
		return false
	}
}
