package outbox_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strings"
	"sync/atomic"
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

	fault    fault
	failAt   int64
	requests atomic.Int64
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

// fault says how a request to the database fails. A request is a statement or a COMMIT.
type fault string

const (
	oneRequest fault = "one failure"   // the request is not executed
	outage     fault = "an outage"     // no request is executed for outageLasts
	lostAnswer fault = "a lost answer" // only COMMITs count, and the one that fails is executed

	// outageLasts is longer than all tries of one transaction.
	outageLasts = time.Second
)

// eachFault runs a test for each kind of fault at each request that follows faultyRig.arm, and also without a fault. The
// test runs in a synctest bubble, and begins with an empty outbox.
func eachFault(t *testing.T, c outbox.Config, test func(t *testing.T, r *faultyRig)) {
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, c)
		defer func() {
			if t.Failed() {
				t.Logf("the fault was %s at request %d", r.fault, r.failAt)
			}
		}()

		for _, r.fault = range []fault{oneRequest, outage, lostAnswer} {
			for r.failAt = 1; ; r.failAt++ {
				r.reset(c)
				test(t, r)
				if t.Failed() {
					return
				}
				if r.requests.Load() < r.failAt {
					break
				}
			}
		}
	})
}

func (r *faultyRig) reset(c outbox.Config) {
	r.heal()
	r.requests.Store(0)
	testkit.Exec(r, r.db, "DELETE FROM sekali_outbox", "DELETE FROM sekali_outbox_later", "DELETE FROM sekali_outbox_aside",
		"DELETE FROM sekali_outbox_relay WHERE id <> 0")
	if c.KeepSent > 0 {
		testkit.Exec(r, r.db, "DELETE FROM sekali_sent")
	}
	time.Sleep(time.Hour) // the outbox's caches expire, so each run makes the same requests
}

// arm begins to count requests towards the fault.
func (r *faultyRig) arm() {
	var outageEnds atomic.Int64
	fails := func() bool {
		reached := r.requests.Add(1) == r.failAt
		if reached && r.fault == outage {
			outageEnds.Store(time.Now().Add(outageLasts).UnixNano())
		}
		return reached || time.Now().UnixNano() < outageEnds.Load()
	}

	r.pool.Set(faultdb.Faults{
		Statement: func(context.Context, string) error {
			if r.fault != lostAnswer && fails() {
				return faultdb.ErrLost
			}
			return nil
		},
		Commit: func(_ string, tx driver.Tx) error {
			switch {
			case !fails():
				return tx.Commit()
			case r.fault == lostAnswer:
				return errors.Join(faultdb.ErrLost, tx.Commit())
			default:
				return errors.Join(faultdb.ErrLost, tx.Rollback())
			}
		},
	})
}

func (r *faultyRig) heal() { r.pool.Set(faultdb.Faults{}) }

// uuids returns the messages of a table, in the order of their rows.
func (r *faultyRig) uuids(table string) []string {
	var all string
	testkit.Must(r, r.direct.QueryRow("SELECT coalesce(group_concat(uuid, ' ' ORDER BY id), '') FROM "+table).Scan(&all))

	return strings.Fields(all)
}
