package producers

import (
	"context"
	"database/sql"
	"log/slog"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// patience limits how long a test waits. Nothing should take that long.
const patience = 2 * time.Minute

// queue is where the example programs send to.
const queue = "orders"

// world has a consumer with default settings, and a database of its own.
type world struct {
	testing.TB

	broker string
	db     *sql.DB
	events chan inbox.Event
}

// newWorld starts the consumer.
func newWorld(t testing.TB, broker string) *world {
	t.Helper()
	w := &world{TB: t, broker: broker, events: make(chan inbox.Event, 100)}
	var err error
	w.db = testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
	w.must(pginbox.Migrate(t.Context(), w.db, pginbox.Config{}))
	// Without a unique key, so that a second effect is seen.
	_, err = w.db.ExecContext(t.Context(), "CREATE TABLE effects (body TEXT NOT NULL)")
	w.must(err)
	log := slog.New(slog.NewTextHandler(t.Output(), nil))
	box, err := pginbox.Open(t.Context(), w.db, pginbox.Config{Config: inbox.Config{Service: "stock", Logger: log, Hooks: inbox.Hooks{
		Done: func(_ context.Context, e inbox.Event) { w.events <- e },
	}}})
	w.must(err)
	svc, err := router.New(broker, box, router.Config{Topology: &rabbit.Topology{}, Logger: log})
	w.must(err)
	w.must(svc.Handle(queue, func(msg *message.Message) error {
		tx, err := inbox.Tx(msg.Context())
		if err != nil {
			return err
		}
		_, err = tx.ExecContext(msg.Context(), "INSERT INTO effects VALUES ($1)", string(msg.Payload))
		return err
	}))
	testkit.Run(t, svc.Run, svc.Watermill().Running())
	return w
}

func (w *world) must(err error) { w.Helper(); testkit.Must(w, err) }

// twice sends a message two times. The first one must take effect under this key, and the second
// one must be its duplicate.
func (w *world) twice(key, body string, send func()) {
	w.Helper()
	for _, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
		send()
		select {
		case e := <-w.events:
			if e.Outcome != want || e.Claim.Key != key {
				w.Errorf("%s under the key %q, want %s under %q (%v)", e.Outcome, e.Claim.Key, want, key, e.Err)
			}
		case <-time.After(patience):
			w.Fatalf("no message came, want one that is %s under %q", want, key)
		}
	}
	var n int
	var got string
	w.must(w.db.QueryRowContext(w.Context(), "SELECT count(*), min(body) FROM effects").Scan(&n, &got))
	if n != 1 || body != "" && got != body {
		w.Errorf("%d effects with the body %s, want one with %s", n, got, body)
	}
	_, err := w.db.ExecContext(w.Context(), "DELETE FROM effects")
	w.must(err)
}
