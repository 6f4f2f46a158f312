//go:build !race

package costs

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestALanesHistoryCostsTheSameAmongMoreClaims(t *testing.T) {
	explain := func(d *desk) { d.page("/key?key=1234", "History of 1234", "order.placed", "order.shipped") }
	laneJob := job{"explain of a lane", explain, counts{1, 1}}

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			var desks []*desk
			for _, claims := range []int{10_000, testkit.Size(40_000, 1_000_000)} {
				d := newDesk(t, driver, 2, claims/4) // its statistics know of no lane
				d.addLanes()
				desks = append(desks, d)
			}
			compareJobs(t, desks[0], desks[1], laneJob)

			for _, d := range desks {
				d.analyseTables("processed_messages")
			}
			compareJobs(t, desks[0], desks[1], laneJob)

			for _, d := range desks {
				began := time.Now()
				explain(d)
				t.Logf("the page takes %s", time.Since(began).Round(time.Millisecond))
			}
		})
	}
}

// addLanes adds four claims for each number, which is their lane. Their keys say nothing.
func (d *desk) addLanes() {
	lane := "concat(n)"
	if d.driver == postgres {
		lane = "convert_to(n::text, 'UTF8')"
	}

	for _, kind := range []string{"'order.placed'", "'order.paid'", "'order.packed'", "'order.shipped'"} {
		d.exec("INSERT INTO processed_messages (consumer_name, message_key, processed_at, sekali_lane, sekali_type) " +
			"SELECT 'handler0', md5(concat(n, " + kind + ")), now(), " + lane + ", " + kind + " FROM numbers")
	}
}
