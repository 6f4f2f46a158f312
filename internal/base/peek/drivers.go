package peek

import (
	"database/sql"
	"database/sql/driver"
	"net"
	"reflect"
	"slices"
	"sync"
)

// Socket returns the socket of a driver's connection, or nil.
func Socket(conn any) net.Conn {
	return descend(reflect.ValueOf(conn), func(reflect.Value) {}, maxLayers)
}

// HasLayerOf reports whether a driver's connection, or one that it wraps, has a type from one of the packages.
func HasLayerOf(conn any, packages ...string) (found bool) {
	visit := func(layer reflect.Value) { found = found || slices.Contains(packages, layer.Type().PkgPath()) }
	descend(reflect.ValueOf(conn), visit, maxLayers)

	return found
}

// PgxConn returns the *pgx.Conn in a driver's connection. Its methods can be called.
func PgxConn(conn any) (pgx reflect.Value, ok bool) {
	descend(reflect.ValueOf(conn), func(layer reflect.Value) {
		if layer.Type().String() == "pgx.Conn" {
			pgx = unlock(layer)
		}
	}, maxLayers)

	return pgx, pgx.IsValid()
}

var (
	socketType = reflect.TypeFor[net.Conn]()
	connType   = reflect.TypeFor[driver.Conn]()
	inward     sync.Map // by type of struct: the result of inwardFields
)

// inwardFields returns the fields that may lead to the socket. A wrapper can keep the connection in any interface that
// it implements.
func inwardFields(t reflect.Type) (fields []reflect.StructField) {
	if known, ok := inward.Load(t); ok {
		fields, _ = known.([]reflect.StructField)
		return fields
	}

	for f := range t.Fields() {
		if f.Type.Kind() == reflect.Interface || f.Type.Implements(connType) || isPgxLayer(f) {
			fields = append(fields, f)
		}
	}
	inward.Store(t, fields)
	return fields
}

func isPgxLayer(f reflect.StructField) bool { return f.Name == "conn" || f.Name == "pgConn" }

// maxLayers ends the search in connections that refer to each other.
const maxLayers = 8

// descend calls visit for a driver's connection and each of its layers: those of wrappers, and those of pgx. It returns
// the socket, or nil.
func descend(v reflect.Value, visit func(reflect.Value), depth int) net.Conn {
	if v = Behind(v); v.Kind() != reflect.Struct || depth == 0 {
		return nil
	}
	visit(v)

	for _, f := range inwardFields(v.Type()) {
		next := v.Field(f.Index[0])
		if f.Type == socketType && next.CanAddr() {
			return *(*net.Conn)(next.Addr().UnsafePointer())
		}

		if next.Kind() == reflect.Interface {
			next = next.Elem()
		}
		if next.IsValid() && (isPgxLayer(f) || next.Type().Implements(connType)) {
			if socket := descend(next, visit, depth-1); socket != nil {
				return socket
			}
		}
	}
	return nil
}

const pgxAdapter = "github.com/jackc/pgx/v5/stdlib"

// PgxResetHook returns the OptionResetSession of a driver's connection. The hook is the zero Value if the field is missing.
func PgxResetHook(conn any) (hook reflect.Value, isPgx bool) {
	v := Behind(reflect.ValueOf(conn))
	if v.Type().PkgPath() != pgxAdapter {
		return hook, false
	}

	return ownField(v, "resetSessionFunc"), true
}

// PgxPool returns the *pgxpool.Pool below db, or the zero Value. Its methods can be called.
func PgxPool(db *sql.DB) reflect.Value { return unlock(field("pool").Of(PgxConnector(db))) }

// PgxConnector returns the connector of pgx's adapter, also from inside wrappers, or the zero Value.
func PgxConnector(db *sql.DB) reflect.Value {
	return findConnector(field("connector").Of(reflect.ValueOf(db)), maxLayers)
}

func findConnector(v reflect.Value, depth int) reflect.Value {
	if v.Kind() != reflect.Struct || depth == 0 {
		return reflect.Value{}
	}
	if v.Type().PkgPath() == pgxAdapter {
		return v
	}

	for f, inner := range v.Fields() {
		if !f.Type.Implements(reflect.TypeFor[driver.Connector]()) {
			continue
		}
		if found := findConnector(Behind(inner), depth-1); found.IsValid() {
			return found
		}
	}

	return reflect.Value{}
}
