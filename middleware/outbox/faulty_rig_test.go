package outbox_test

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// faultyRig is an outbox on SQLite, without a broker, whose database fails where the test says.
type faultyRig struct {
	rig

	pool *faultdb.Pool
	log  testkit.Log
}

func newFaultyRig(t *testing.T, c outbox.Config) *faultyRig {
	r := &faultyRig{pool: faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))}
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
