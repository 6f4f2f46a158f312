package outbox_test

import (
	"database/sql"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// faultyRig is an outbox on SQLite, without a broker, whose database fails where the test says.
type faultyRig struct {
	rig

	pool   *faultdb.Pool
	direct *sql.DB // never fails
	log    testkit.Log

	fault *faultdb.Fault // of the current run
}

func newFaultyRig(t *testing.T, c outbox.Config) *faultyRig {
	source := testinbox.NewSource(t, "sqlite")
	r := &faultyRig{pool: faultdb.Open(t, "sqlite", source), direct: testinbox.Open(t, "sqlite", source)}
	r.TB, r.db, c.Logger = t, r.pool.DB, r.log.Logger()
	testkit.Must(t, outbox.Migrate(t.Context(), r.db))
	if c.KeepSent > 0 {
		testkit.Must(t, replay.Migrate(t.Context(), r.db))
	}

	var err error
	r.outbox, err = outbox.Open(t.Context(), r.db, c)
	testkit.Must(t, err)
	return r
}

// eachFault runs a test for each kind of fault at each request that follows Arm, and also without a fault. The
// test runs in a synctest bubble, and begins with an empty outbox.
func eachFault(t *testing.T, c outbox.Config, test func(t *testing.T, r *faultyRig)) {
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, c)
		r.pool.EachFault(t, func(f *faultdb.Fault) {
			r.reset(c)
			r.fault = f
			test(t, r)
		})
	})
}

func (r *faultyRig) reset(c outbox.Config) {
	testkit.Exec(r, r.db, "DELETE FROM sekali_outbox", "DELETE FROM sekali_outbox_later", "DELETE FROM sekali_outbox_aside",
		"DELETE FROM sekali_outbox_relay WHERE id <> 0")
	if c.KeepSent > 0 {
		testkit.Exec(r, r.db, "DELETE FROM sekali_sent")
	}
	time.Sleep(time.Hour) // the outbox's caches expire, so each run makes the same requests
}

// uuids returns the messages of a table, in the order of their rows.
func (r *faultyRig) uuids(table string) []string {
	var all string
	testkit.Must(r, r.direct.QueryRow("SELECT coalesce(group_concat(uuid, ' ' ORDER BY id), '') FROM "+table).Scan(&all))

	return strings.Fields(all)
}
