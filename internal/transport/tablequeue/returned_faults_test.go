package tablequeue_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
)

func TestReturnedMessagesAreStoredInBatchesAndKeepTheirOrder(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ concurrency, lanes int }{{1, 1}, {1, 50}, {4, 1}, {4, 50}} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t)
			r.concurrency = c.concurrency
			r.transport.returned = true

			var inserts atomic.Int64
			r.pool.Set(faultdb.Faults{Statement: func(ctx context.Context, text string) error {
				if strings.HasPrefix(text, "INSERT") {
					inserts.Add(1)
					backoff.Sleep(ctx, time.Millisecond) // meanwhile, the transport fetches the other messages
				}
				return nil
			}})

			var want []string
			for n := range 250 {
				want = append(want, fmt.Sprintf("%c%03d", 'A'+n%c.lanes, n))
			}
			handled, stop := r.consume(nil, want...)
			defer stop()
			r.awaitAcks()
			testkit.Until(t, "all messages have run", func() bool { return len(handled.get()) == len(want) })

			// Each worker may begin alone, and the workers may then share the lanes of each of those batches.
			if n := inserts.Load(); n > int64(c.concurrency*(c.concurrency+1)) {
				t.Errorf("%+v: %d INSERTs", c, n)
			}
			got := handled.get()
			if c.concurrency > 1 {
				byLane := func(a, b string) int { return int(a[0]) - int(b[0]) }
				slices.SortStableFunc(got, byLane)
				want = slices.SortedStableFunc(slices.Values(want), byLane)
			}
			if !slices.Equal(got, want) {
				t.Errorf("%+v: they ran as %v", c, got)
			}
		})
	}
}
