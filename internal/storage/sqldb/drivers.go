package sqldb

import (
	"reflect"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// No driver may be linked, so this file and drivers_pgx.go use their public fields and methods by reflection.

// result calls a method without arguments, and returns its only result. It returns the zero Value for any other method.
func result(method reflect.Value) reflect.Value {
	if !method.IsValid() || method.Type().NumIn() != 0 || method.Type().NumOut() != 1 {
		return reflect.Value{}
	}
	return method.Call(nil)[0]
}

// mysqlFields reads a *mysql.MySQLError. The name of the type keeps a user's error with a field Number from passing for one.
func mysqlFields(err error) (number uint16, state string) {
	v := peek.Behind(reflect.ValueOf(err))
	if v.Kind() != reflect.Struct || v.Type().Name() != "MySQLError" || !peek.Public(v, "Number").IsValid() {
		return 0, ""
	}

	number, _ = reflect.TypeAssert[uint16](peek.Public(v, "Number"))
	if f := peek.Public(v, "SQLState"); f.IsValid() {
		letters, _ := reflect.TypeAssert[[5]byte](f)
		state = string(letters[:])
	}
	return number, state
}

// ReportsRollback reports whether a connection is that of lib/pq or pgx, also behind a wrapper. These return an error if
// PostgreSQL answers COMMIT with ROLLBACK.
func ReportsRollback(conn any) bool {
	return peek.HasLayerOf(conn, "github.com/lib/pq", "github.com/jackc/pgx/v5")
}

// StaysOnFirstHost reports whether pgx has several hosts and no connect_timeout. It then never gets past one that is frozen.
func (c *Conn) StaysOnFirstHost() bool {
	pgx, ok := peek.PgxConn(c.Driver)
	if !ok {
		return false
	}

	config := result(pgx.MethodByName("Config"))
	return unlimited(config) || unlimitedConnect2(config)
}

func unlimited(config reflect.Value) bool {
	timeout, others := peek.Public(config, "ConnectTimeout"), peek.Public(config, "Fallbacks")
	if !timeout.CanInt() || others.Kind() != reflect.Slice {
		return false
	}
	if timeout.Int() > 0 && timeout.Int() < int64(ServiceTimeout) { // pgxpool's default is longer
		return false
	}

	for _, other := range others.Seq2() {
		isSame := func(name string) bool { return peek.Public(other, name).Equal(peek.Public(config, name)) }
		if !isSame("Host") || !isSame("Port") {
			return true
		}
	}
	return false
}
