package peek

import (
	"database/sql"
	"reflect"
)

// DriverTx returns the [Identity] of the driver's transaction in tx, or nil.
func DriverTx(tx *sql.Tx) *byte {
	if inner := ownField(reflect.ValueOf(tx).Elem(), "txi"); inner.Kind() == reflect.Interface {
		return Identity(inner.Elem())
	}

	return nil
}

// StmtText returns the text of a prepared statement, or "".
func StmtText(stmt *sql.Stmt) string {
	if query := ownField(reflect.ValueOf(stmt).Elem(), "query"); query.Kind() == reflect.String {
		return query.String()
	}

	return ""
}

// PooledConn returns the [Identity] of the pool's entry for a connection, or nil. The driver's statements do not refer to it.
func PooledConn(conn *sql.Conn) *byte { return Identity(ownField(reflect.ValueOf(conn).Elem(), "dc")) }
