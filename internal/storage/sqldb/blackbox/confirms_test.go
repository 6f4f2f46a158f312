package blackbox

import (
	"database/sql"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestConfirmsOnlyWhatIsTrue(t *testing.T) {
	t.Parallel()
	for _, driver := range []string{"pgx", "postgres", "mysql", "sqlite"} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			source := testinbox.NewSource(t, driver)
			pool, other := testinbox.Open(t, driver, source), testinbox.Open(t, driver, source)
			pool.SetMaxOpenConns(1)
			testkit.Exec(t, other, "CREATE TABLE jobs (id INT)")
			db, err := sqldb.Open(t.Context(), pool, "jobs")
			testkit.Must(t, err)

			const empty = "NOT EXISTS (SELECT 1 FROM jobs)"
			for condition, want := range map[string]bool{empty: true, "1 = 0": false, "NULL = 1": false, "missing = 1": false} {
				if got := db.Confirms(t.Context(), condition); got != want {
					t.Errorf("%s: %t", condition, got)
				}
			}

			if db.MySQL() {
				testkit.Exec(t, pool, "SET autocommit = 0", "SELECT count(*) FROM jobs") // leaves a snapshot
			}
			testkit.Exec(t, other, "INSERT INTO jobs VALUES (1)")
			if db.Confirms(t.Context(), empty) {
				t.Error("a committed row was missed")
			}
			if db.MySQL() && testkit.Count(t, pool, "SELECT count(*) FROM jobs") != 1 {
				t.Error("the old snapshot is still open")
			}
		})
	}
}

// On the clock of synctest, each statement is cheap enough to be shared.
func TestASharedPollDoesNotWaitForTheTableOfAnother(t *testing.T) {
	t.Parallel()
	const noJobs = "NOT EXISTS (SELECT 1 FROM jobs)"
	locks := map[string][]string{
		"pgx": {"BEGIN", "LOCK TABLE jobs"}, "postgres": {"BEGIN", "LOCK TABLE jobs"}, "mysql": {"LOCK TABLES jobs WRITE"},
	}

	for driver, lock := range locks {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			source := testinbox.NewSource(t, driver)

			synctest.Test(t, func(t *testing.T) {
				pool := testkit.Pool(t, driver, source)
				testkit.Exec(t, pool, "CREATE TABLE jobs (id INT)")
				db, err := sqldb.Open(t.Context(), pool, "jobs")
				testkit.Must(t, err)

				var resting, asking sqldb.IdleCheck
				wantTrue := func(check *sqldb.IdleCheck, condition string) {
					t.Helper()
					if holds, err := check.Confirms(t.Context(), db, condition); !holds || err != nil {
						t.Fatalf("%s: %t, %v", condition, holds, err)
					}
				}
				wantTrue(&resting, noJobs)
				wantTrue(&resting, noJobs)

				resting.Rest(time.Millisecond)
				wantTrue(&asking, "1 = 1")
				testkit.Exec(t, pool, "INSERT INTO jobs VALUES (1)")
				wantTrue(&resting, noJobs) // the answer is older than the row, so the statement was shared

				resting.Rest(time.Millisecond)
				holdLock(t, pool, lock)
				wantTrue(&asking, "1 = 1")
			})
		})
	}
}

// holdLock runs statements on one connection, which it keeps until the end of the test.
func holdLock(t *testing.T, pool *sql.DB, statements []string) {
	conn, err := pool.Conn(t.Context())
	testkit.Must(t, err)
	t.Cleanup(func() { _ = conn.Close() })

	for _, statement := range statements {
		_, err := conn.ExecContext(t.Context(), statement)
		testkit.Must(t, err)
	}
}
