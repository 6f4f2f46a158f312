package outbox_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestFutureTimersAreNotRead(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for driver, analyze := range map[string]string{"pgx": "ANALYZE ", "mysql": "ANALYZE TABLE "} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			pool := testkit.Record(t, driver, testinbox.NewSource(t, driver))
			testkit.Must(t, outbox.Migrate(t.Context(), pool.DB))
			out, err := outbox.Open(t.Context(), pool.DB, outbox.Config{})
			testkit.Must(t, err)

			timers := make([]*message.Message, 2000)
			for i := range timers {
				timers[i] = message.NewMessage("", []byte("{}"))
			}
			testkit.Must(t, out.In(pool.DB).PublishAt(time.Now().Add(time.Hour), "later", "events", timers...))
			testkit.Must(t, out.In(pool.DB).Publish("events", message.NewMessage("", nil)))
			testkit.Exec(t, pool.DB, analyze+"sekali_outbox_later")

			for _, reads := range pool.Reads(t, func() {
				got := make(picky, 1)
				stop := (&rig{TB: t, outbox: out}).relay(middleware.Trust(got))
				<-got
				stop()
				_, _, err := out.Waiting(t.Context())
				testkit.Must(t, err)
			}) {
				if reads.Rows+reads.Entries > 10 {
					t.Errorf("a query read %+v", reads)
				}
			}
		})
	}
}

func TestTimersThatAreDueTogetherFireInTheOrderOfTheirTimes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, outbox.Config{})
		r.overdue("late", "early", "also-early")
		testkit.Exec(t, r.db, "UPDATE sekali_outbox_later SET send_at = 2 WHERE uuid = 'late'")

		same(t, "confirmed", r.relayAll(), []string{"early", "also-early", "late"})
	})
}
