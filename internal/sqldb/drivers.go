package sqldb

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"net"
	"reflect"
	"sync"
)

// This file reads unexported fields: lib/pq and the MySQL driver do not expose their sockets, and no driver may be
// linked. If a field is missing, the driver's own handling of contexts applies.

// field returns a field of the struct behind v, or the zero Value.
func field(v reflect.Value, name string) reflect.Value {
	if v = behind(v); v.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	f, ok := v.Type().FieldByName(name)
	if !ok {
		return reflect.Value{}
	}

	v, _ = v.FieldByIndexErr(f.Index)
	return v
}

func behind(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return v
}

// exported returns a pointer to the value behind v whose methods can be called, or the zero Value.
func exported(v reflect.Value) reflect.Value {
	if v = behind(v); !v.CanAddr() {
		return reflect.Value{}
	}
	return reflect.NewAt(v.Type(), v.Addr().UnsafePointer())
}

// mysqlFields reads a *mysql.MySQLError. The name of the type keeps a user's error with a field Number from passing for one.
func mysqlFields(err error) (number uint16, state string) {
	v := behind(reflect.ValueOf(err))
	if v.Kind() != reflect.Struct || v.Type().Name() != "MySQLError" || !field(v, "Number").IsValid() {
		return 0, ""
	}

	number, _ = reflect.TypeAssert[uint16](field(v, "Number"))
	if f := field(v, "SQLState"); f.IsValid() {
		letters, _ := reflect.TypeAssert[[5]byte](f)
		state = string(letters[:])
	}
	return number, state
}

var (
	socketType = reflect.TypeFor[net.Conn]()
	connType   = reflect.TypeFor[driver.Conn]()
	inward     sync.Map // by type of struct: the index of the field that leads to the socket, or -1
)

// inner returns the next layer of a connection: that of a wrapped driver, one of pgx, or the socket.
func inner(v reflect.Value) reflect.Value {
	if v = behind(v); v.Kind() != reflect.Struct {
		return reflect.Value{}
	}

	index, known := inward.Load(v.Type())
	if !known {
		index = -1
		for f := range v.Type().Fields() {
			if f.Type == socketType || f.Type.Implements(connType) || f.Name == "conn" || f.Name == "pgConn" {
				index = f.Index[0]
				break
			}
		}
		inward.Store(v.Type(), index)
	}

	if i, _ := index.(int); i >= 0 {
		return v.Field(i)
	}
	return reflect.Value{}
}

// maxLayers ends the search in connections that refer to each other.
const maxLayers = 8

// layers calls visit for a driver's connection and each of its layers, and returns its socket or nil.
func layers(conn any, visit func(reflect.Value)) (socket net.Conn) {
	v := reflect.ValueOf(conn)
	for range maxLayers {
		visit(v)
		if v = inner(v); !v.IsValid() {
			break
		}
		if v.Type() == socketType && v.CanAddr() {
			return *(*net.Conn)(v.Addr().UnsafePointer())
		}
	}
	return nil
}

type pgxConn interface {
	Close(ctx context.Context) error
	IsClosed() bool
}

// closePgx closes the pgx connection in a layer. Otherwise it would return to its pgxpool.Pool.
func closePgx(layer reflect.Value) {
	if layer = exported(layer); !layer.IsValid() {
		return
	}
	if conn, ok := reflect.TypeAssert[pgxConn](layer); ok {
		ctx, cancel := context.WithTimeout(context.Background(), grace)
		defer cancel()
		_ = conn.Close(ctx)
	}
}

type (
	pgxPool interface{ Reset() }
	pgxStat interface{ IdleConns() int32 }
)

// resetPgxPool renews the pgxpool.Pool below db, if there is one and it has idle connections.
func resetPgxPool(db *sql.DB) {
	v := exported(field(field(reflect.ValueOf(db), "connector"), "pool"))
	if !v.IsValid() {
		return
	}
	pool, ok := reflect.TypeAssert[pgxPool](v)
	read := v.MethodByName("Stat")
	if !ok || !read.IsValid() || read.Type().NumIn() != 0 || read.Type().NumOut() != 1 {
		return
	}

	if stat, ok := reflect.TypeAssert[pgxStat](read.Call(nil)[0]); ok && stat.IdleConns() > 0 {
		pool.Reset()
	}
}

// StaysOnFirstHost reports whether the driver has several PostgreSQL hosts and no connect_timeout. It then never gets
// past one that is frozen.
func (c *Conn) StaysOnFirstHost() (stays bool) {
	_ = c.Raw(func(conn any) error {
		layers(conn, func(v reflect.Value) {
			stays = stays || unlimited(field(v, "cfg"), "Multi") || unlimited(field(v, "config"), "Fallbacks")
		})
		return nil
	})
	return stays
}

func unlimited(config reflect.Value, otherHosts string) bool {
	timeout, others := field(config, "ConnectTimeout"), field(config, otherHosts)
	if !timeout.CanInt() || others.Kind() != reflect.Slice {
		return false
	}
	if timeout.Int() > 0 && timeout.Int() < int64(ServiceTimeout) { // pgxpool's default is longer
		return false
	}

	for _, other := range others.Seq2() {
		if !field(other, "Host").Equal(field(config, "Host")) || !field(other, "Port").Equal(field(config, "Port")) {
			return true
		}
	}
	return false
}
