package order_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

func TestAnIdleSweepReportsADatabaseThatDoesNotAnswer(t *testing.T) {
	t.Parallel()
	r := newFaultyRig(t)
	r.pool.Fail(") IS TRUE", sqldb.ErrUnresponsive)
	r.log.Line(t, "could not be released", "did not answer in time")
}
