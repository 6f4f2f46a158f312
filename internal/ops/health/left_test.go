package health

import (
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestTimersAreCountedUpToALimitAndAreWork(t *testing.T) {
	for _, driver := range []string{"sqlite", "postgres", "mysql"} {
		t.Run(driver, func(t *testing.T) {
			ctx := t.Context()
			db := testinbox.Open(t, driver, testinbox.NewSource(t, driver))
			testkit.Must(t, outbox.Migrate(ctx, db))
			testkit.Must(t, dlq.Migrate(ctx, db))
			box, err := outbox.Open(ctx, db, outbox.Config{})
			testkit.Must(t, err)
			parts := outboxlink.Of(box)

			const limit = 2
			var last time.Time
			for n := range int64(limit + 2) {
				timers, err := parts.Bounded.Timers(ctx, limit)
				testkit.Must(t, err)
				if timers.Count != min(n, limit) || timers.Partial != (n >= limit) || timers.Last.Sub(last).Abs() > time.Minute {
					t.Errorf("%d timers until %s are counted as %+v", n, last, timers)
				}
				if found, err := hasWork(ctx, parts.Recovery.Outbox); found != (n > 0) || err != nil {
					t.Errorf("with %d timers, hasWork returns %t, %v", n, found, err)
				}

				last = time.Now().Add(time.Duration(n+1) * time.Hour)
				testkit.Must(t, box.In(db).PublishAt(last, "", "overdue", message.NewMessage("", nil)))
			}
		})
	}
}
