package dlq_test

import (
	"context"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
)

func TestAnIdleServeReportsADatabaseThatDoesNotAnswer(t *testing.T) {
	t.Parallel()
	r, db := newFaultyRig(t)
	db.Fail(") IS TRUE", sqldb.ErrUnresponsive)

	testkit.Run(t, func(ctx context.Context) error {
		private.Of(r.letters).Serve(ctx, memorybroker.New(memorybroker.Faults{}).Connect("test"), nil, queue)
		return nil
	}, nil)
	r.log.Line(t, "cannot look for redrives", "did not answer in time")
}
