//go:build !race

package costs

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// heldLanes is a stopped shop whose lanes each have a hold for a day-old letter, and one message behind it.
type heldLanes struct {
	*shop

	queue  queued.Queue
	search queued.HoldSearch
}

func newHeldLanes(t *testing.T, driver string, lanes int) *heldLanes {
	s := newShop(t, driver, 0)
	s.open()
	db, err := queued.Open(t.Context(), s.pool)
	s.must(err)

	s.addNumbers(lanes)
	s.addLetters()
	const insert = "INSERT INTO sekali_queued (broker, topic, lane, lane_name, event_id, uuid, metadata, payload, created_at, " +
		"behind, due_at, held_for, held_key, held_print) SELECT 'kafka', 'stock', md5(concat(n)), concat(n), '', '', '', '', now(), "
	s.exec("UPDATE sekali_dead_letters SET changed_at = changed_at - INTERVAL '1' DAY WHERE id = 1",
		insert+"0, "+queued.Never(db.Dialect)+", n, '', '' FROM numbers",
		insert+"1, NULL, NULL, NULL, NULL FROM numbers")
	s.analyseTables("sekali_queued, sekali_dead_letters")

	return &heldLanes{shop: s, queue: queued.NewQueue(db, "kafka", "stock")}
}

func (h *heldLanes) wantOpened(want int) {
	h.Helper()
	letters := queued.Letters{Uncollected: h.queue} // it has rows, so a letter that was sent may have come back
	if opened, err := h.queue.OpenLanes(h.Context(), letters, &h.search); opened != want || err != nil {
		h.Fatalf("opened %d lanes, want %d: %v", opened, want, err)
	}
}

// poll does what an idle service repeats for its held lanes.
func (h *heldLanes) poll() counts {
	return lowest(3, func() counts {
		return h.measure(func() {
			h.wantOpened(0)
			_, _, err := h.queue.FindProbes(h.Context(), "", 0, 1)
			h.must(err)
		})
	})
}

func TestHeldLanesAreNotReadUntilALetterChanges(t *testing.T) {
	const few = 3000
	many := testkit.Size(15_000, 100_000)

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			base := newHeldLanes(t, driver, few).poll()
			large := newHeldLanes(t, driver, many)
			growsAtMost(t, "an idle poll", flat, base, large.poll())

			large.exec("UPDATE sekali_dead_letters SET state = 'discarded', changed_at = now() WHERE id = 7",
				"UPDATE sekali_dead_letters SET state = 'sent', changed_at = now() WHERE id = 8")
			large.wantOpened(1)

			// A hold whose redrive is under way is watched until it opens, however long ago its letter changed.
			large.exec("UPDATE sekali_dead_letters SET changed_at = changed_at - INTERVAL '1' DAY WHERE id IN (7, 8)")
			large.wantOpened(0)
			large.exec("UPDATE sekali_dead_letters SET state = 'resolved' WHERE id = 8")
			large.wantOpened(1)
		})
	}
}

func TestEachStepOfACountReadsTheSameBehindOneDeadLetter(t *testing.T) {
	const step = 2000

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			dearestStep := func(rows int) (most counts) {
				h := newHeldLanes(t, driver, 1)
				h.exec("DROP TABLE numbers")
				h.addNumbers(rows)
				h.exec("INSERT INTO sekali_queued (broker, topic, lane, lane_name, event_id, uuid, metadata, payload, created_at, behind) " +
					"SELECT 'kafka', 'stock', md5('1'), '1', '', '', '', '', now(), 1 FROM numbers")
				h.analyseTables("sekali_queued")

				var cursor queued.BehindCursor
				for range rows / step {
					after := cursor
					cost := lowest(2, func() counts {
						return h.measure(func() {
							n, last, err := h.queue.CountBehind(t.Context(), after, step)
							if n != step || err != nil {
								t.Fatalf("counted %d rows: %v", n, err)
							}
							cursor = last
						})
					})
					most = counts{max(most.trips, cost.trips), max(most.reads, cost.reads)}
				}

				return most
			}

			growsAtMost(t, "a step", flat, dearestStep(step), dearestStep(10*step))
		})
	}
}
