package sqliteinbox_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

func TestEachTableOfClaimsHasItsOwnIndexOfLanes(t *testing.T) {
	t.Parallel()
	db := testkit.Pool(t, "sqlite", sqliteinbox.DSN(t.TempDir()+"/db"))
	for _, table := range []string{"", "claims", "other claims", "claims"} {
		testkit.Must(t, sqliteinbox.Migrate(t.Context(), db, sqliteinbox.Config{Table: table}))
	}

	var indexes, tables int
	const query = "SELECT count(*), count(DISTINCT tbl_name) FROM sqlite_master WHERE name LIKE 'sekali_claims_lane%'"
	testkit.Must(t, db.QueryRow(query).Scan(&indexes, &tables))
	if indexes != 3 || tables != 3 {
		t.Errorf("got %d indexes on %d tables, want one on each of 3", indexes, tables)
	}
}
