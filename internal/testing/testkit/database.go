package testkit

import (
	"context"
	"database/sql"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
)

// patience bounds what the helpers themselves ask of a server.
const patience = Patience

// NewPostgresDatabase creates an empty database on the shared PostgreSQL server and returns its URL; the database is dropped at
// the end of the test, also if a client is still connected. It skips the test when there is no server.
func NewPostgresDatabase(t testing.TB) string {
	t.Helper()
	return CopyPostgresDatabase(t, "DEFAULT")
}

// CopyPostgresDatabase is NewPostgresDatabase with the content of another database, which must have no session.
func CopyPostgresDatabase(t testing.TB, template string) string {
	t.Helper()
	server, name := Postgres(t), Name(t)
	exec := onPostgres(t, server)
	exec("CREATE DATABASE " + name + " TEMPLATE " + template)
	t.Cleanup(func() { exec("DROP DATABASE IF EXISTS " + name + " WITH (FORCE)") })
	return databaseURL(t, server, name)
}

func databaseURL(t testing.TB, server, name string) string {
	t.Helper()
	u, err := url.Parse(server)
	if err != nil {
		t.Fatalf("parse %s: %v", variables[postgres], err)
	}
	u.Path = "/" + name
	return u.String()
}

// onPostgres returns a function that executes statements. It has one connection until the end of the test, because a
// new one costs the server more than most tests.
func onPostgres(t testing.TB, server string) func(statement string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	conn, err := pgx.Connect(ctx, server)
	if err != nil {
		t.Fatalf("connect to the PostgreSQL of %s: %v (scripts/services status)", variables[postgres], err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return func(statement string) {
		t.Helper()
		// Not the test's context: it is cancelled before the cleanup functions run.
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		if _, err := conn.Exec(ctx, statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
}

// NewMariaDBDatabase creates an empty database on the shared MariaDB server and returns its data source name; the database is
// dropped at the end of the test. It skips the test when there is no server.
func NewMariaDBDatabase(t testing.TB) string {
	t.Helper()
	server, name := MariaDB(t), Name(t)
	dsn := newMariaDBDatabase(t, server, name)
	t.Cleanup(func() { mariaDBExec(t, server, "DROP DATABASE IF EXISTS "+name) })
	return dsn
}

// NewMySQLDatabase is [NewMariaDBDatabase] for a test that needs MySQL itself. On MariaDB it skips the test, or fails it
// if SEKALI_VERSIONS says that this run is meant for MySQL.
func NewMySQLDatabase(t testing.TB) string {
	t.Helper()
	if IsMariaDB(t) {
		if strings.Contains(os.Getenv("SEKALI_VERSIONS"), "mysql-server") {
			t.Fatalf("%s names a MariaDB, but this run is meant for MySQL", variables[mariaDB])
		}
		t.Skip(`needs MySQL, as in "make test-mysql"`)
	}

	return NewMariaDBDatabase(t)
}

func newMariaDBDatabase(t testing.TB, server, name string) string {
	t.Helper()
	mariaDBExec(t, server, "CREATE DATABASE "+name)
	config, err := mysql.ParseDSN(server)
	if err != nil {
		t.Fatalf("parse %s: %v", variables[mariaDB], err)
	}
	config.DBName = name
	return config.FormatDSN()
}

func mariaDBExec(t testing.TB, server, statement string) {
	t.Helper()
	config, err := mysql.ParseDSN(server)
	if err != nil {
		t.Fatalf("parse %s: %v", variables[mariaDB], err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	connector, err := mysql.NewConnector(config)
	if err != nil {
		t.Fatalf("use %s: %v", variables[mariaDB], err)
	}
	db := sql.OpenDB(connector)
	defer db.Close()
	if _, err := db.ExecContext(ctx, statement); err != nil {
		t.Fatalf("%s: %v (scripts/services status)", statement, err)
	}
}
