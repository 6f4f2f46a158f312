package dlq_test

import (
	"database/sql"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheQueriesOfARedriveMayTakeAsLongAsItsLease(t *testing.T) {
	dsn, postgres := testkit.NewPostgresDatabase(t), databases[0]
	postgres.open = func(t testing.TB) *sql.DB { return pool(t, "postgres", dsn) }
	r, recorded := newRig(t, postgres, dlq.Config{}), testkit.Record(t, "postgres", dsn)
	r.store(r.died("k", "x"))
	r.db = recorded.DB
	r.reopen()

	c := all()
	c.Lease = 10 * time.Minute
	forget := sync.OnceFunc(func() { recorded.Timeouts() }) // those before the run
	c.Progress = func(dlq.Run) { forget() }
	r.redrive(c)
	if got := recorded.Timeouts(); got[0] != c.Lease {
		t.Errorf("they end after %s", got)
	}
}
