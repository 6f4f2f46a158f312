package testkit

import (
	"database/sql"
	"testing"
	"time"
)

// Vacuum vacuums and analyzes a table of PostgreSQL until its indexes can answer without it. One VACUUM may not be
// enough while other tests have transactions open.
func Vacuum(t testing.TB, db *sql.DB, table string) {
	t.Helper()
	const ask = "SELECT relpages - relallvisible FROM pg_class WHERE oid = $1::regclass"

	tick := time.Tick(time.Second)
	for deadline := time.Now().Add(10 * time.Minute); time.Now().Before(deadline); <-tick {
		if _, err := db.ExecContext(t.Context(), "VACUUM ANALYZE "+table); err != nil {
			t.Fatal(err)
		}

		var left int
		if err := db.QueryRowContext(t.Context(), ask, table).Scan(&left); err != nil {
			t.Fatal(err)
		}
		if left == 0 {
			return
		}
	}
	t.Fatalf("%s still has pages that not all transactions see", table)
}
