package sqlqueue_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
)

// BenchmarkLane passes one message through a lane. The time should not depend on the rows that wait in the table.
func BenchmarkLane(b *testing.B) {
	for _, driver := range []string{"postgres", "mysql", "sqlite"} {
		for _, doublings := range []int{0, 16} {
			b.Run(fmt.Sprintf("%s/waiting=%d", driver, 2<<doublings), func(b *testing.B) {
				holder, row := blockedLanes(b, driver, doublings), queued.Row{Message: event("a", 0), Lane: "a"}
				for b.Loop() {
					lanes, lanesErr := holder.Lanes(b.Context(), 10)
					stored, putErr := holder.PutBehind(b.Context(), row)
					taken, takeErr := holder.Exchange(b.Context(), nil, queued.Demand{Pages: 10})
					if err := errors.Join(lanesErr, putErr, takeErr); len(lanes) != 2 || !stored || len(taken) != 1 {
						b.Fatalf("%d lanes, stored: %t, %d taken: %v", len(lanes), stored, len(taken), err)
					}
					_, err := holder.Exchange(b.Context(), taken, queued.Demand{})
					testkit.Must(b, err)
				}
			})
		}
	}
}

// blockedLanes returns a queue with the due lane "a", behind the older rows of a lane that is not due.
func blockedLanes(b *testing.B, driver string, doublings int) queued.Holder {
	const columns = "broker, topic, lane, lane_name, behind, event_id, uuid, metadata, payload, created_at"

	pool := testinbox.Open(b, driver, testinbox.NewSource(b, driver))
	testkit.Must(b, sqlqueue.Migrate(b.Context(), pool))
	db, err := queued.Open(b.Context(), pool)
	testkit.Must(b, err)

	u := queued.NewQueue(db, "memory", queue)
	for i, lane := range []string{"stuck", "a"} {
		row := queued.Row{Message: event(lane, 0), Lane: lane}
		testkit.Must(b, u.Put(b.Context(), time.Duration(1-i)*time.Hour, row))
		_, err := u.PutBehind(b.Context(), row)
		testkit.Must(b, err)
		for range doublings {
			testkit.Exec(b, pool, "INSERT INTO sekali_queued ("+columns+") SELECT "+columns+
				" FROM sekali_queued WHERE behind = 1 AND lane_name = '"+lane+"'")
		}
	}
	if driver == "postgres" {
		testkit.Exec(b, pool, "ANALYZE sekali_queued")
	}

	return queued.Holder{Queue: u, Name: "bench"}
}
