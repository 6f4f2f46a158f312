package blackbox

import (
	"testing"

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
