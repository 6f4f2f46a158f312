//go:build !race

package costs

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The collector is held back until all letters wait, so that the count does not depend on how fast they die.
func TestABurstOfDeadLettersIsCollectedInOrderWithFewRoundTrips(t *testing.T) {
	const letters, tripsEach = 200, 4
	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			d := openDesk(t, driver, 1)

			unlock := d.lockLetters()
			for n := range letters {
				d.must(d.pubSub.Publish(busy.Name, message.NewMessage(fmt.Sprintf("dead-%03d", n), []byte(poison))))
				if n%19 == 0 { // or the circuit breaker would open
					d.message()
				}
			}

			trips := d.tripsOf(func() {
				unlock()
				d.awaitNone("sekali_queued")
			})

			t.Logf("%d letters: %d round trips", letters, trips)
			if trips > letters*tripsEach {
				t.Errorf("want at most %d round trips for each letter", tripsEach)
			}
			if n := d.count("SELECT count(*) FROM sekali_dead_letters"); n != letters {
				t.Errorf("%d letters were stored", n)
			}
			const swapped = "sekali_dead_letters a, sekali_dead_letters b WHERE a.id < b.id AND a.message_key > b.message_key"
			if n := d.count("SELECT count(*) FROM " + swapped); n > 0 {
				t.Errorf("%d pairs of letters have changed their order", n)
			}
		})
	}
}

func (d *desk) lockLetters() (unlock func()) {
	lock := "BEGIN; LOCK TABLE sekali_dead_letters IN EXCLUSIVE MODE"
	release := "COMMIT"
	if d.driver == mysql {
		lock = "LOCK TABLES sekali_dead_letters READ"
		release = "UNLOCK TABLES"
	}

	conn, err := d.admin.Conn(d.Context())
	d.must(err)
	d.Cleanup(func() { conn.Close() })
	_, err = conn.ExecContext(d.Context(), lock)
	d.must(err)

	return func() {
		_, err := conn.ExecContext(d.Context(), release)
		d.must(err)
	}
}

func TestABatchOfLettersSharesItsRoundTrips(t *testing.T) {
	const (
		letters   = 100
		bodyBytes = 15_000 // so they need two transactions

		collectTrips = 60
		redriveTrips = 150
	)
	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			d := openDesk(t, driver, 1)
			d.reopen()
			store := letter.CollectorOf(d.app.Letters())(letter.Collecting{Queue: "handler0"})

			var batch []*message.Message
			for n := range letters {
				msg := message.NewMessage(fmt.Sprint("dead-", n), []byte(strings.Repeat("x", bodyBytes)))
				msg.Metadata[wire.HeaderReason] = fmt.Sprintf("order %d: the vendor answers with status 503", n)
				batch = append(batch, msg)
			}
			collected := d.measure(func() {
				for _, err := range store(batch) {
					d.must(err)
				}
			})

			var run dlq.Run
			redriven := d.measure(func() { run = d.redriveAll(t.Context()) })

			t.Logf("collected: %+v, redriven: %+v", collected, redriven)
			if run.Sent != letters || collected.trips > collectTrips || redriven.trips > redriveTrips {
				t.Errorf("%d were sent; want %d, in at most %d and %d round trips", run.Sent, letters, collectTrips, redriveTrips)
			}
			if driver == postgres {
				const updates = "SELECT n_tup_upd FROM pg_stat_user_tables WHERE relname = 'sekali_dead_letters'"
				if n := testkit.Count(t, d.admin, updates); n != 2*letters {
					t.Errorf("%d rows were updated, want each before and after it is published", n)
				}
			}
		})
	}
}

func (d *desk) redriveAll(ctx context.Context) dlq.Run {
	run, err := d.app.Letters().Redrive(ctx, confirmsAll{}, dlq.RedriveConfig{
		Filter: dlq.Filter{All: true}, Rate: -1,
		Note: dlq.Note{Who: "ada", Why: "the vendor is back"}, AcceptUnknown: true,
	})
	d.must(err)

	return run
}
