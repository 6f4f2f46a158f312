package replay_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// unsend moves a kept event back into a table of the outbox. names and values continue the list of columns.
func (n *node) unsend(eventID, table, names, values string) {
	n.t.Helper()
	const columns = "event_id, topic, uuid, metadata, payload"
	from := " FROM sekali_sent WHERE event_id = '" + eventID + "'"
	testkit.Exec(n.t, n.db,
		"INSERT INTO "+table+" (created_at, "+columns+names+") SELECT sent_at, "+columns+values+from, "DELETE"+from)
}

func TestRecoverKeepsALaneInOrderFromKeptEventsThroughTheOutboxToTimers(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, tt := range map[string]struct {
		consumes, starts, twoTopics bool
		window                      time.Duration
	}{
		"producer only":          {},
		"wide window":            {window: time.Hour},
		"producer that consumes": {consumes: true, starts: true},
		"producer that starts":   {starts: true},
		"two topics":             {twoTopics: true},
	} {
		t.Run(name, func(t *testing.T) {
			onEach(t, uncounted, func(t *testing.T, r *rig) {
				r.topic.RecordKey = func(string) string { return "one account" }
				r.stock.config.Router.Concurrency = 1
				if tt.consumes {
					r.orders.handle = func(app *service.App) { service.Handle(app, reserved, r.handle, service.Options{}) }
				}
				r.stock.handle = func(app *service.App) {
					service.Handle(app, r.topic, r.handle, service.Options{})
					service.Handle(app, service.Topic[string]{Name: "cancelled"}, r.handle, service.Options{})
				}
				orders := r.loseInTurn(6)
				r.orders.stop()

				// The later timer was scheduled first. The relay lagged: it sent two events after four were written.
				r.orders.unsend(orders[5], "sekali_outbox_later", ", send_at, name", ", sent_at, event_id")
				r.orders.unsend(orders[4], "sekali_outbox_later", ", send_at, name", ", sent_at, event_id")
				testkit.Exec(t, r.orders.db,
					"UPDATE sekali_sent SET sent_at = (SELECT newest FROM (SELECT max(sent_at) AS newest FROM sekali_sent) AS s)")
				r.orders.unsend(orders[2], "sekali_outbox", "", "")
				r.orders.unsend(orders[3], "sekali_outbox", "", "")
				if tt.twoTopics {
					testkit.Exec(t, r.orders.db, "UPDATE sekali_outbox SET topic = 'cancelled' WHERE event_id = '"+orders[3]+"'")
				}

				c := replay.Recovery{Restored: []string{"orders", "stock"}, Window: tt.window}
				c.Start = func(context.Context) error {
					r.stock.start()
					if tt.starts {
						r.orders.start()
						r.orders.await("SELECT count(*) FROM sekali_sent", 4)
					}
					return nil
				}
				testkit.Must(t, replay.Recover(t.Context(), r.config, c, note, r.services()...))
				if got := r.ran(); !slices.Equal(got, orders) {
					t.Fatalf("they ran as %q", got)
				}

				if !tt.starts {
					r.orders.start()
				}
				r.orders.await("SELECT count(*) FROM sekali_sent", len(orders))
				r.ranOnce(orders, r.process(1))
			})
		})
	}
}
