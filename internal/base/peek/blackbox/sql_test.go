package blackbox

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"reflect"
	"testing"

	_ "github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/base/peek"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func open(t *testing.T, name, dsn string) *sql.DB {
	db, err := sql.Open(name, dsn)
	testkit.Must(t, err)
	t.Cleanup(func() { db.Close() })

	return db
}

func withDriverConn(t *testing.T, db *sql.DB, use func(conn any)) {
	conn, err := db.Conn(t.Context())
	testkit.Must(t, err)
	defer conn.Close()

	testkit.Must(t, conn.Raw(func(raw any) error {
		use(raw)
		return nil
	}))
}

// stub is a connector, and its connection, transaction and statement.
type stub struct {
	driver.Connector
	driver.Tx
	driver.Stmt
}

func (s *stub) Connect(context.Context) (driver.Conn, error) { return s, nil }
func (s *stub) Begin() (driver.Tx, error)                    { return s, nil }
func (s *stub) Prepare(string) (driver.Stmt, error)          { return s, nil }
func (*stub) Rollback() error                                { return nil }
func (*stub) Close() error                                   { return nil }

func TestATransactionShowsTheDriversTransaction(t *testing.T) {
	inner := new(stub)
	db := sql.OpenDB(inner)
	defer db.Close()
	tx, err := db.Begin()
	testkit.Must(t, err)
	defer tx.Rollback()

	if got := peek.DriverTx(tx); got == nil || got != peek.Identity(reflect.ValueOf(inner)) {
		t.Errorf("got %p, want %p", got, inner)
	}
}

func TestAStatementShowsItsText(t *testing.T) {
	db := sql.OpenDB(new(stub))
	defer db.Close()
	stmt, err := db.Prepare("SELECT 1")
	testkit.Must(t, err)

	if got := peek.StmtText(stmt); got != "SELECT 1" {
		t.Errorf("got %q", got)
	}
}

func TestAPooledConnectionKeepsItsIdentity(t *testing.T) {
	db := sql.OpenDB(new(stub))
	defer db.Close()
	take := func() (*sql.Conn, *byte) {
		conn, err := db.Conn(t.Context())
		testkit.Must(t, err)
		return conn, peek.PooledConn(conn)
	}

	conn, first := take()
	conn.Close()
	conn, again := take()
	defer conn.Close()
	second, other := take()
	defer second.Close()

	if first == nil || first != again || first == other {
		t.Errorf("one connection is %p and then %p, and another one is %p", first, again, other)
	}
}

func TestEachDriverShowsItsSocket(t *testing.T) {
	type wrapper struct{ inner driver.Conn }

	for _, d := range []struct{ name, dsn, pkg string }{
		{"postgres", testkit.Postgres(t), "github.com/lib/pq"},
		{"pgx", testkit.Postgres(t), "github.com/jackc/pgx/v5"},
		{"mysql", testkit.MariaDB(t), "github.com/go-sql-driver/mysql"},
	} {
		withDriverConn(t, open(t, d.name, d.dsn), func(bare any) {
			for _, conn := range []any{bare, &wrapper{bare.(driver.Conn)}} {
				if peek.Socket(conn) == nil || !peek.HasLayerOf(conn, d.pkg) {
					t.Errorf("%s: %T hides its socket or its package", d.name, conn)
				}
				if _, isPgx := peek.PgxConn(conn); isPgx != (d.name == "pgx") {
					t.Errorf("%s: %T has a pgx.Conn: %t", d.name, conn, isPgx)
				}
			}
		})
	}
}

func TestPgxShowsItsPoolAndItsResetHook(t *testing.T) {
	pool, err := pgxpool.New(t.Context(), testkit.Postgres(t))
	testkit.Must(t, err)
	defer pool.Close()
	hook := func(context.Context, *pgx.Conn) error { return nil }
	isHook := func(v reflect.Value) bool { return v.IsValid() && v.Pointer() == reflect.ValueOf(hook).Pointer() }
	db := stdlib.OpenDBFromPool(pool, stdlib.OptionResetSession(hook))
	defer db.Close()

	if got := peek.PgxPool(db); !got.IsValid() || got.Interface() != pool {
		t.Error("the pool is not found")
	}
	if !isHook(peek.Public(peek.PgxConnector(db), "ResetSession")) {
		t.Error("the connector's hook is not found")
	}
	withDriverConn(t, db, func(conn any) {
		if got, isPgx := peek.PgxResetHook(conn); !isPgx || !isHook(got) {
			t.Error("the connection's hook is not found")
		}
	})
}

func TestPublicReadsNoPrivateField(t *testing.T) {
	v := reflect.ValueOf(&struct{ Shown, hidden int }{1, 2})
	if !peek.Public(v, "Shown").IsValid() || peek.Public(v, "hidden").IsValid() {
		t.Error("want only the exported field")
	}
}
