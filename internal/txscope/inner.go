package txscope

import (
	"database/sql"
	"database/sql/driver"
	"reflect"
)

// BindInner makes Of find s from the *sql.Tx that package sql wraps around tx, which must be a pointer.
func (s *Scope) BindInner(tx driver.Tx) {
	s.Bind((*byte)(reflect.ValueOf(tx).UnsafePointer()))
}

// ofInner returns the scope that BindInner gave to v, or nil. Package sql has no accessor for the driver's transaction.
func ofInner(v reflect.Value) *Scope {
	if v.Type() != reflect.TypeFor[*sql.Tx]() {
		return nil
	}

	field := v.Elem().FieldByName("txi")
	if field.Kind() != reflect.Interface {
		return nil
	}
	if tx := field.Elem(); tx.Kind() == reflect.Pointer {
		return load(&handlers, (*byte)(tx.UnsafePointer()))
	}
	return nil
}
