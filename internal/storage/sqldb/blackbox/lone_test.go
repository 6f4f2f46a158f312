package blackbox

import (
	"database/sql"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestALoneReadIgnoresWhatOthersLeftOnItsConnection(t *testing.T) {
	t.Parallel()
	database := testkit.NewPostgresDatabase(t)
	testkit.Exec(t, testkit.Pool(t, "postgres", database), "CREATE TABLE notes AS SELECT 1 AS id",
		"CREATE SCHEMA other", "CREATE TABLE other.notes AS SELECT 2 AS id")

	for name, leftover := range map[string]string{
		"nothing":             "SELECT 1",
		"a search path":       "SET search_path = other",
		"an isolation level":  "SET default_transaction_isolation = serializable",
		"an open transaction": "BEGIN; INSERT INTO notes VALUES (3)",
		"a dead session":      "",
	} {
		t.Run(name, func(t *testing.T) {
			pool := testkit.PoolOf(t, 1, "postgres", database)
			db, err := sqldb.Open(t.Context(), pool, "notes")
			testkit.Must(t, err)
			if leftover == "" {
				endSession(t, pool, database)
			} else {
				testkit.Exec(t, pool, leftover)
			}

			var sum int
			var level string
			testkit.Must(t, db.ReadAlone(t.Context(), func(q *sqldb.Tx) {
				q.One([]any{&sum, &level}, "SELECT sum(id), current_setting('transaction_isolation') FROM notes")
			}))
			if sum != 1 || level != "read committed" {
				t.Errorf("read %d at %s", sum, level)
			}
		})
	}
}

// endSession returns when the server has ended the session of a pool with one connection.
func endSession(t *testing.T, pool *sql.DB, database string) {
	pid := testkit.Count(t, pool, "SELECT pg_backend_pid()")
	admin := testkit.Pool(t, "postgres", database)

	testkit.Count(t, admin, "SELECT pg_terminate_backend($1)::int", pid)
	testkit.Until(t, "the end of the session", func() bool {
		return testkit.Count(t, admin, "SELECT count(*) FROM pg_stat_activity WHERE pid = $1", pid) == 0
	})
}
