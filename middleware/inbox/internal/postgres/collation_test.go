package postgres_test

import (
	"strings"
	"testing"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/postgres"
)

func TestABoundKeyUsesTheIndexOfAnyCollation(t *testing.T) {
	t.Parallel()
	db := testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
	testkit.Exec(t, db, `CREATE TABLE keys (adopted VARCHAR(255) UNIQUE, own TEXT COLLATE "C" UNIQUE)`)

	for _, column := range []string{"adopted", "own"} {
		for _, b := range []*sqldb.Binder{postgres.Parameters(), postgres.Literals()} {
			var plan string
			query := "EXPLAIN (FORMAT JSON) SELECT 1 FROM keys WHERE " + column + " = " + b.Text("é")
			testkit.Must(t, db.QueryRowContext(t.Context(), query, b.Args...).Scan(&plan))
			if !strings.Contains(plan, "Index Cond") {
				t.Errorf("%s: %s", query, plan)
			}
		}
	}
}
