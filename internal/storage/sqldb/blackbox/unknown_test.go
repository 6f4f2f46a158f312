package blackbox

import (
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestAWriteWithAnUnknownCommitFailsAndIsNotRepeated(t *testing.T) {
	t.Parallel()
	pool := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Exec(t, pool.DB, "CREATE TABLE jobs (id INT)")
	db, err := sqldb.Open(t.Context(), pool.DB, "jobs")
	testkit.Must(t, err)

	pool.LoseCommit("INSERT", true)
	err = db.Write(t.Context(), func(q *sqldb.Tx) error {
		q.Exec("INSERT INTO jobs VALUES (1)")
		return nil
	})
	if n := testkit.Count(t, pool.DB, "SELECT count(*) FROM jobs"); n != 1 || !errors.Is(err, faultdb.ErrLost) {
		t.Errorf("%d rows and %v, want 1 and the error of COMMIT", n, err)
	}
}
