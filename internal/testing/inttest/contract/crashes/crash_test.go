package crashes

import (
	"context"
	"database/sql"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// patience limits what a test waits for. Nothing should take that long.
const patience = 2 * time.Minute

// stores are pginbox on lib/pq, and pgxinbox.
var stores = []string{"pginbox", "pgxinbox"}

// TestKilledConsumer checks that a consumer which is killed at any point leaves claim and effect, or
// neither, and the message in the queue. The next consumer brings it to one effect.
func TestKilledConsumer(t *testing.T) {
	testkit.FullOnly(t)
	for _, crash := range []struct {
		name      string
		point     string // in the child
		hold      *holder
		committed bool
	}{
		{name: "before claim", point: beforeClaim},
		{name: "in handler", point: inHandler},
		{name: "before commit", hold: &holder{}},
		{name: "commit delivered, answer lost", hold: &holder{deliver: true}, committed: true},
		{name: "after commit, before ack", point: beforeAck, committed: true},
	} {
		for _, store := range testkit.Sample(t, stores...) {
			t.Run(crash.name+"/"+store, func(t *testing.T) {
				w := newWorld(t, store)
				first := w.settings
				first.Point = crash.point
				var h *holder
				if crash.hold != nil {
					h = &holder{deliver: crash.hold.deliver}
					first.Database = hold(t, first.Database, h)
				}
				victim := start(t, first)
				victim.says(ready)
				w.publish()
				if crash.point == beforeAck {
					victim.says(inbox.Processed.String())
				}
				if h != nil {
					w.await("COMMIT to be held", h.held)
				} else {
					victim.says(crash.point)
				}
				victim.kill()

				want := 0
				if crash.committed {
					want = 1
				}
				w.left(want)
				w.queued(1)

				outcome := inbox.Processed
				if crash.committed {
					outcome = inbox.Duplicate
				}
				next := start(t, w.settings)
				next.says(ready, outcome.String())
				next.stop()
				w.left(1)
				w.queued(0)
			})
		}
	}
}

// TestNextConsumerWaitsForTheTransactionOfADeadOne checks a server that has not noticed the death of a
// consumer. Its transaction still holds the claim, so the next consumer waits for the end of it.
func TestNextConsumerWaitsForTheTransactionOfADeadOne(t *testing.T) {
	for _, store := range testkit.Sample(t, stores...) {
		t.Run(store, func(t *testing.T) {
			w := newWorld(t, store)
			h := &holder{outlive: true}
			first := w.settings
			first.Database = hold(t, first.Database, h)
			victim := start(t, first)
			victim.says(ready)
			w.publish()
			w.await("COMMIT to be held", h.held)
			victim.kill()

			next := start(t, w.settings)
			next.says(ready)
			testkit.Until(w.t, "the claim of the next consumer waits for a lock", func() bool {
				var n int
				testkit.Must(t, w.db.QueryRowContext(t.Context(), `SELECT count(*) FROM pg_stat_activity
					WHERE datname = current_database() AND wait_event_type = 'Lock' AND query LIKE '%processed_messages%' AND pid <> pg_backend_pid()`).Scan(&n))
				return n == 1
			})
			h.release()
			next.says(inbox.Processed.String())
			next.stop()
			w.left(1)
			w.queued(0)
		})
	}
}

// world is a database and a virtual host for one test, with plain clients.
type world struct {
	t        *testing.T
	db       *sql.DB
	raw      *amqp.Channel
	settings settings
}

func newWorld(t *testing.T, store string) *world {
	t.Helper()
	w := &world{t: t, settings: settings{
		Store: store, Database: testinbox.NewServiceSource(t, "postgres"), Broker: testkit.NewVirtualHost(t), Queue: "orders.stock",
	}}
	var err error
	w.db = testkit.StrictPool(t, "postgres", w.settings.Database)
	// No key, so that a second effect is seen.
	_, err = w.db.ExecContext(t.Context(), "CREATE TABLE effects (payload TEXT NOT NULL)")
	testkit.Must(t, err)
	w.raw = testkit.Channel(t, w.settings.Broker)
	return w
}

func (w *world) publish() {
	w.t.Helper()
	testkit.Must(w.t, w.raw.PublishWithContext(w.t.Context(), "", w.settings.Queue, true, false, amqp.Publishing{
		DeliveryMode: amqp.Persistent, Headers: amqp.Table{"event_id": "order-1"}, Body: []byte("lamp"),
	}))
}

// left checks that there are n claims and n effects after all open transactions have ended.
func (w *world) left(n int) {
	w.t.Helper()
	tx, err := w.db.BeginTx(w.t.Context(), nil)
	testkit.Must(w.t, err)
	defer func() { _ = tx.Rollback() }()
	// A dead session keeps its locks until the server notices.
	_, err = tx.ExecContext(w.t.Context(), "LOCK TABLE processed_messages, effects IN ACCESS EXCLUSIVE MODE")
	testkit.Must(w.t, err)
	for _, table := range []string{"processed_messages", "effects"} {
		var got int
		testkit.Must(w.t, tx.QueryRowContext(w.t.Context(), "SELECT count(*) FROM "+table).Scan(&got))
		if got != n {
			w.t.Errorf("%d rows in %s, want %d", got, table, n)
		}
	}
}

// queued waits until n messages are ready in the queue, and checks that there is no dead letter.
func (w *world) queued(n int) {
	w.t.Helper()
	testkit.Until(w.t, "messages in the queue are as many as they must be", func() bool { return w.ready(w.settings.Queue) == n })
	if letters := testkit.Count(w.t, w.db, "SELECT count(*) FROM sekali_dead_letters"); letters != 0 {
		w.t.Errorf("%d dead letters, want none", letters)
	}
}

func (w *world) ready(queue string) int {
	w.t.Helper()
	q, err := w.raw.QueueDeclarePassive(queue, true, false, false, false, nil)
	testkit.Must(w.t, err)
	return q.Messages
}

func (w *world) await(what string, c <-chan struct{}) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), patience)
	defer cancel()
	select {
	case <-c:
	case <-ctx.Done():
		w.t.Fatalf("still waiting for %s", what)
	}
}
