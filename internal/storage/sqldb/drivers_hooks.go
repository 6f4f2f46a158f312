package sqldb

import (
	"database/sql"
	"reflect"
	"runtime"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// PgxPoolHook names a hook that pgx calls with the caller's context each time that db takes a connection, or returns "".
func PgxPoolHook(db *sql.DB) string {
	var config reflect.Value
	if pool := peek.PgxPool(db); pool.IsValid() {
		config = result(pool.MethodByName("Config"))
	}

	switch {
	case isUserHook(peek.Public(config, "PrepareConn")):
		return "PrepareConn"
	case isUserHook(peek.Public(config, "BeforeAcquire")):
		return "BeforeAcquire"
	case isUserHook(peek.Public(peek.PgxConnector(db), "ResetSession")):
		return "OptionResetSession"
	}

	return ""
}

// mayHaveResetHook reports whether a connection of pgx's adapter has OptionResetSession, or does not show it.
func mayHaveResetHook(conn any) bool {
	hook, isPgx := peek.PgxResetHook(conn)
	return isPgx && (hook.Kind() != reflect.Func || isUserHook(hook))
}

// isUserHook reports whether v is a func other than the empty defaults of pgx's adapter. A default is known by its
// file, because inlining changes the name of a closure.
func isUserHook(v reflect.Value) bool {
	if v.Kind() != reflect.Func || v.IsNil() {
		return false
	}

	file, _ := runtime.FuncForPC(v.Pointer()).FileLine(v.Pointer())
	return !strings.HasSuffix(file, "/stdlib/sql.go") && !strings.HasSuffix(file, "/stdlib/connect2.go")
}
