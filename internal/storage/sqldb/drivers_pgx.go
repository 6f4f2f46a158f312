package sqldb

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

type pgxConn interface {
	Close(ctx context.Context) error
}

// PgxMode returns the DefaultQueryExecMode of a driver's connection, such as "cache statement", or "" if it is unknown.
func PgxMode(conn any) string {
	pgx, ok := peek.PgxConn(conn)
	if !ok {
		return ""
	}

	mode := peek.Public(result(pgx.MethodByName("Config")), "DefaultQueryExecMode")
	if !mode.IsValid() {
		return ""
	}
	return fmt.Sprint(mode)
}

// closePgx closes the pgx connection in a driver's connection. Otherwise it would return to its pgxpool.Pool.
func closePgx(driverConn any) {
	pgx, ok := peek.PgxConn(driverConn)
	if !ok {
		return
	}
	if conn, ok := reflect.TypeAssert[pgxConn](pgx); ok {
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
	v := peek.PgxPool(db)
	if !v.IsValid() {
		return
	}
	pool, ok := reflect.TypeAssert[pgxPool](v)
	counts := result(v.MethodByName("Stat"))
	if !ok || !counts.IsValid() {
		return
	}

	if stat, ok := reflect.TypeAssert[pgxStat](counts); ok && stat.IdleConns() > 0 {
		pool.Reset()
	}
}

// These match a connection string in both of its forms, URL and keywords.
var (
	severalHosts   = regexp.MustCompile(`^\w+://([^/?]*@)?[^/?@]*,[^/?@]*([/?]|$)|(^|[\s?&])host(addr)?\s*=\s*[^\s&]*,`)
	connectTimeout = regexp.MustCompile(`(^|[\s?&])connect_timeout\s*=\s*'?[1-9]`)
)

// unlimitedConnect2 reports whether a connection of pgx.Connect2 has several hosts and no connect_timeout. Its
// configuration keeps only the connection string, so settings in a service file are not seen.
func unlimitedConnect2(config reflect.Value) bool {
	text := peek.Public(config, "Connect2String")
	if text.Kind() != reflect.String {
		return false
	}

	limited := connectTimeout.MatchString(text.String()) || os.Getenv("PGCONNECT_TIMEOUT") != ""
	return !limited && severalHosts.MatchString(text.String())
}

// pgxTypes is a *pgtype.Map.
type pgxTypes interface {
	Encode(oid uint32, format int16, value any, buf []byte) ([]byte, error)
	Scan(oid uint32, format int16, src []byte, dest any) error
}

// ScanWithPgx converts a value that package sql has read into a destination that only pgx knows, such as a slice.
// conn is the argument of sql.Conn.Raw, and typeName that of sql.ColumnType. ok is false for other drivers.
func ScanWithPgx(conn any, typeName string, value, dest any) (ok bool, err error) {
	pgx, ok := peek.PgxConn(conn)
	if !ok {
		return false, nil
	}
	found := result(pgx.MethodByName("TypeMap"))
	if !found.IsValid() {
		return false, nil
	}
	types, ok := reflect.TypeAssert[pgxTypes](found)
	if !ok {
		return false, nil
	}

	const text, binary = 0, 1
	oid := pgxOID(found, typeName)
	if s, isText := value.(string); isText { // as the server sent it
		return true, types.Scan(oid, text, []byte(s), dest)
	}
	src, err := types.Encode(oid, binary, value, []byte{})
	if err != nil {
		return true, err
	}
	return true, types.Scan(oid, binary, src, dest)
}

// pgxOID returns the OID of a type, or 0. pgx names a type that it does not know by that number.
func pgxOID(types reflect.Value, typeName string) uint32 {
	if n, err := strconv.ParseUint(typeName, 10, 32); err == nil {
		return uint32(n)
	}

	find := types.MethodByName("TypeForName")
	if !find.IsValid() || find.Type().NumIn() != 1 || find.Type().NumOut() == 0 {
		return 0
	}
	found := peek.Public(find.Call([]reflect.Value{reflect.ValueOf(strings.ToLower(typeName))})[0], "OID")
	if !found.IsValid() {
		return 0
	}
	oid, _ := reflect.TypeAssert[uint32](found)
	return oid
}
