package replay_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// Stock joins "paid" and "reserved" to one event. The second causes it at first, and the first after the restore.
func TestRecoverFindsEventsThatWereNotPublishedAgain(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		cause, body string // in the second run
		problem     bool
		says        []string
	}{
		"same cause":    {"reserved", "confirmed", false, []string{"Recovered"}},
		"another cause": {"paid", "confirmed", true, []string{"ERROR", "withholds 1 repeated event", "same content as 1"}},
		"other content": {"paid", "changed", true, []string{"ERROR", "withholds 1 repeated event", "outbox retry"}},
		"no cause":      {"", "", true, []string{"ERROR", "received 1 event that stock does not know of"}},
	} {
		if name != "another cause" && testkit.Size(true, false) { // each waits for some seconds
			continue
		}
		t.Run(name, func(t *testing.T) {
			onEach(t, uncounted, func(t *testing.T, r *rig) {
				joined := service.Topic[string]{Name: "joined-" + testkit.Name(t)}
				publishes := func(cause, body string) {
					r.setFail(func(ctx context.Context, order string) error {
						if order != cause {
							return nil
						}
						return joined.Publish(ctx, r.stock.App, body)
					})
				}
				report := r.report(joined)

				r.start().stock.publish(joined, "before the backup")
				publishes("reserved", "confirmed")
				r.orders.publish(r.topic, "paid", "reserved")
				report.await(countClaims, 2)
				r.awaitClaims(2)
				r.stock.await("SELECT count(*) FROM sekali_sent", 2)

				r.stock.stop()
				r.lose("paid", "reserved")
				last := testkit.Count(t, r.stock.db, "SELECT max(id) FROM sekali_sent")
				testkit.Exec(t, r.stock.db, fmt.Sprint("DELETE FROM sekali_sent WHERE id = ", last))
				r.stock.shift("sekali_sent.sent_at", time.Second, "1 = 1") // the claim of that row is in the period, too
				publishes(c.cause, c.body)

				var log testkit.Log
				r.config.Logger = log.Logger()
				err := replay.Recover(t.Context(), r.config, replay.Recovery{Restored: []string{"stock"}, Start: func(context.Context) error {
					r.stock.start()
					return nil
				}}, note, r.services()...)

				if (err != nil) != c.problem || (log.Count("does not know of") > 0) != c.problem {
					t.Fatalf("error %v after:\n%s", err, log.String())
				}
				log.Line(t, c.says...)
				report.has("before the backup", "confirmed")
			})
		})
	}
}

// The restored producer has no consumers, so the recovery does not wait for stock, which is stopped.
func TestRecoverWarnsOfLostRequestsInTheQueueOfAStoppedConsumer(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, on := range map[string]func(*testing.T) connect{"uncounted": uncounted, "RabbitMQ": onRabbitMQ} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "sqlite", on).start()
			recoverOrders := func(c replay.Recovery) *testkit.Log {
				var log testkit.Log
				r.config.Logger, c.Restored = log.Logger(), []string{"orders"}
				if err := replay.Recover(t.Context(), r.config, c, note, r.services()...); err != nil {
					t.Fatalf("error %v after:\n%s", err, log.String())
				}
				return &log
			}

			r.process(1)
			r.stock.stop()
			lost := r.place(1)[0]
			r.orders.stop()
			testkit.Exec(t, r.orders.db, "DELETE FROM sekali_sent WHERE event_id = '"+lost+"'")

			log := recoverOrders(replay.Recovery{Start: func(context.Context) error { r.orders.start(); return nil }})
			log.Line(t, "WARN", r.consumer()+" has yet to drain its queue")
			log.Line(t, "Left: the lost requests", r.consumer()+" in stock", "sekali recover orders --at")

			r.stock.start()
			log = recoverOrders(replay.Recovery{})
			log.Line(t, "WARN", "received 1 event that orders does not know of", lost)
			log.Line(t, "Left: the lost requests above")
			if log.Count("may wait there") > 0 {
				t.Errorf("the warning stays after the queue has drained:\n%s", log.String())
			}
		})
	}
}
