package producers

import (
	"context"
	"database/sql"
	"log/slog"
	"testing"
	"time"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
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
	w.db = testkit.Pool(t, "postgres", testinbox.NewServiceSource(t, "postgres"))
	// Without a unique key, so that a second effect is seen.
	testkit.Exec(t, w.db, "CREATE TABLE effects (body TEXT NOT NULL)")

	app, err := service.Open(t.Context(), pginbox.Database(w.db, pginbox.Config{}), broker, service.Config{
		Name: "stock", Logger: slog.New(slog.NewTextHandler(t.Output(), nil)),
		Hooks: inbox.Hooks{Done: func(_ context.Context, e inbox.Event) { w.events <- e }},
	})
	w.must(err)
	t.Cleanup(func() { _ = app.Close() })

	service.Handle(app, service.Topic[[]byte]{Name: queue}, func(ctx context.Context, body []byte) error {
		_, err := app.DB().ExecContext(ctx, "INSERT INTO effects VALUES ($1)", string(body))
		return err
	}, service.Options{})
	testkit.Serve(t, app)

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
