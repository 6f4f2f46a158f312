//go:build !race

package pgxinbox_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// TestAllocations checks that a new message allocates little: a service does this for each one. The count covers
// the whole process, so the inbox runs on the fake clock of synctest, where it sends no heartbeat.
func TestAllocations(t *testing.T) {
	const most = 36 // of Do and the store, without the handler's own
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t, inbox.Config{})
		keys := make([]string, 256) // made beforehand, because most of them allocate
		for i := range keys {
			keys[i] = fmt.Sprint(i)
		}

		n := 0
		handle := func() {
			n++
			out, err := b.box.Do(t.Context(), inbox.Claim{Consumer: "c", Key: keys[n]}, func(ctx context.Context) error {
				_, err := pgxinbox.Tx(ctx)
				return err
			})
			if out != inbox.Processed {
				t.Fatal(out, err)
			}
		}

		if got := testing.AllocsPerRun(200, handle); got > most {
			t.Errorf("%.0f allocations, want at most %d", got, most)
		}
	})
}
