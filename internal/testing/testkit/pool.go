package testkit

import (
	"context"
	"database/sql"
	"testing"
)

// Pool opens a pool that is closed at the end of the test. The test imports the driver.
func Pool(t testing.TB, driver, dsn string) *sql.DB {
	t.Helper()
	db, err := sql.Open(driver, dsn)
	Must(t, err)
	t.Cleanup(func() { _ = db.Close() }) // the test may have killed its server
	return db
}

// StrictPool is Pool, and fails the test if a connection does not close.
func StrictPool(t testing.TB, driver, dsn string) *sql.DB {
	t.Helper()
	db := Pool(t, driver, dsn)
	t.Cleanup(func() { Must(t, db.Close()) })
	return db
}

// PoolOf is Pool with at most size connections, which it keeps open.
func PoolOf(t testing.TB, size int, driver, dsn string) *sql.DB {
	t.Helper()
	db := Pool(t, driver, dsn)
	db.SetMaxOpenConns(size)
	db.SetMaxIdleConns(size)
	return db
}

// Exec executes statements that must succeed. It also works in a cleanup function.
func Exec(t testing.TB, db *sql.DB, statements ...string) {
	t.Helper()
	for _, statement := range statements {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		_, err := db.ExecContext(ctx, statement)
		cancel()
		if err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
}

// Count returns the number that a query selects.
func Count(t testing.TB, db *sql.DB, query string, args ...any) (n int) {
	t.Helper()
	if err := db.QueryRow(query, args...).Scan(&n); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return n
}
