package outbox_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestTheRelayBacksOffWhileItsDatabaseFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, outbox.Config{})
		var statements atomic.Int64
		r.pool.Set(faultdb.Faults{Statement: func(context.Context, string) error {
			statements.Add(1)
			time.Sleep(10 * time.Millisecond) // so that the bubble's clock also advances during a hot loop
			return faultdb.ErrLost
		}})

		r.relayAll()

		if n := statements.Load(); n == 0 || n > 300 {
			t.Errorf("the relay sent %d statements in a minute, want 1 to 300", n)
		}
	})
}
