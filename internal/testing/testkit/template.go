package testkit

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
)

// PostgresTemplate makes sure that the shared server has a database of this name, for [CopyPostgresDatabase]. If it has
// none, fill gets the URL of an empty one, and must close its connections. The template outlives the test, and all test
// processes share it, so its name must change whenever its content does.
func PostgresTemplate(t testing.TB, name string, fill func(url string)) {
	t.Helper()
	server := Postgres(t)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()

	conn, err := pgx.Connect(ctx, server)
	Must(t, err)
	defer func() { _ = conn.Close(context.Background()) }() // which also releases the lock
	exec := func(statement string, args ...any) {
		t.Helper()
		_, err := conn.Exec(ctx, statement, args...)
		Must(t, err)
	}

	exec("SELECT pg_advisory_lock(hashtext($1))", name)
	var exists bool
	Must(t, conn.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_database WHERE datname = $1)", name).Scan(&exists))
	if exists {
		return
	}

	// The template gets its name last, so a process that is killed leaves no half of one.
	partial := name + "_partial"
	exec("DROP DATABASE IF EXISTS " + partial + " WITH (FORCE)")
	exec("CREATE DATABASE " + partial)
	fill(databaseURL(t, server, partial))
	exec("ALTER DATABASE " + partial + " ALLOW_CONNECTIONS false") // a session would block each copy
	exec("ALTER DATABASE " + partial + " RENAME TO " + name)
}
