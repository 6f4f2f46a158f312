package service_test

import (
	"context"
	"database/sql"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

var serializable = map[string]func(t *testing.T) inbox.Database{
	"lib/pq": func(t *testing.T) inbox.Database {
		db := testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres"))
		return pginbox.Database(db, pginbox.Config{Isolation: sql.LevelSerializable})
	},
	"pgx": func(t *testing.T) inbox.Database {
		pool, err := pgxpool.New(t.Context(), testinbox.NewServiceSource(t, "pgx")+"&pool_max_conns=16")
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		return pgxinbox.Database(pool, pgxinbox.Config{Isolation: pgx.Serializable})
	},
	"mariadb": func(t *testing.T) inbox.Database {
		db := testinbox.Open(t, "mysql", testinbox.NewServiceSource(t, "mysql"))
		return mysqlinbox.Database(db, mysqlinbox.Config{Isolation: sql.LevelSerializable})
	},
}

// unrelated is how many messages run at once in a test of conflicts.
const unrelated = 4

// overlap makes the runs of a round wait for each other, and counts what a conflict would cause.
type overlap struct {
	t        *testing.T
	runs     atomic.Int64
	finished atomic.Int64
}

func (o *overlap) meet() {
	all := (o.runs.Add(1) + unrelated - 1) / unrelated * unrelated
	if !o.t.Failed() && !testkit.Poll(testkit.Patience, func() bool { return o.runs.Load() >= all }) {
		o.t.Error("a run was repeated, or waits for a lock of another one")
	}
}

func (o *overlap) done(_ context.Context, e inbox.Event) {
	switch {
	case e.Err != nil:
		o.t.Errorf("a run failed: %v", e.Err)
	case e.Outcome == inbox.Processed:
		o.finished.Add(1)
	}
}

func (o *overlap) await(n int64) {
	until(o.t, "the round is processed", func() bool { return o.finished.Load() == n })
}

// rounds publishes an event of each group, twice.
func (o *overlap) rounds(app *service.App, topic service.Topic[Order]) {
	start(o.t, app)
	for round := range int64(2) {
		for i := range unrelated {
			publish(o.t, app, topic, Order{ID: fmt.Sprint(i)})
		}
		o.await((round + 1) * unrelated)
	}
}

func TestOurTablesCauseNoConflictsBetweenUnrelatedMessages(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	in := service.Topic[Order]{Name: "in", Group: func(o Order) string { return o.ID }}
	atOnce := service.Options{Concurrency: unrelated}
	ordered := service.Options{Concurrency: unrelated, Order: &order.Config{}}

	// writes returns a feature whose handlers all begin before the first one writes, and all write before one commits.
	writes := func(write func(ctx context.Context, app *service.App, v Order) error) func(*overlap, *service.App, *sql.DB) {
		return func(o *overlap, app *service.App, _ *sql.DB) {
			service.Handle(app, in, func(ctx context.Context, v Order) error {
				o.meet()
				defer o.meet()
				return write(ctx, app, v)
			}, atOnce)
			o.rounds(app, in)
		}
	}
	numbers := func(prefix string) func(*overlap, *service.App, *sql.DB) {
		out := service.Topic[Order]{Name: "out", Group: func(o Order) string { return prefix + o.ID }}
		return writes(out.Publish)
	}

	features := map[string]func(o *overlap, app *service.App, db *sql.DB){
		"counters":                numbers(""),
		"counters of long groups": numbers(strings.Repeat("x", 300)),
		"timers": writes(func(ctx context.Context, app *service.App, v Order) error {
			return service.Topic[Order]{Name: "out"}.PublishAt(ctx, app, time.Now().Add(time.Hour), v.ID, v)
		}),
		"cancelled timers": writes(func(ctx context.Context, app *service.App, v Order) error {
			if _, err := app.Cancel(ctx, v.ID); err != nil {
				return err
			}
			return service.Topic[Order]{Name: "out"}.PublishAt(ctx, app, time.Now().Add(time.Hour), v.ID, v)
		}),
		"positions": func(o *overlap, app *service.App, _ *sql.DB) {
			service.Handle(app, in, func(context.Context, Order) error { o.meet(); return nil }, ordered)
			o.rounds(app, in)
		},
		"held messages": func(o *overlap, app *service.App, db *sql.DB) {
			service.Handle(app, in, func(context.Context, Order) error { o.meet(); return nil }, ordered)
			start(o.t, app)
			for _, number := range []string{"2", "1"} {
				for i := range unrelated {
					metadata := map[string]string{order.GroupHeader: fmt.Sprint(i), order.NumberHeader: number}
					publish(o.t, app, service.Topic[Order]{Name: "in", Metadata: metadata}, Order{ID: number})
				}
				if number == "2" {
					until(o.t, "all are held", func() bool { return count(o.t, db, "sekali_order_held") == unrelated })
					_, _ = db.Exec("ANALYZE sekali_order_held, sekali_order_groups") // PostgreSQL then prefers to scan them
				}
			}
			o.await(2 * unrelated)
		},
		"calls": func(o *overlap, app *service.App, _ *sql.DB) {
			service.HandleCall(app, in, service.Topic[Order]{Name: "out"}, func(_ context.Context, v Order) (Order, error) {
				o.meet()
				return v, nil
			}, calls.Config{MayRepeat: true}, atOnce)
			o.rounds(app, in)
		},
		"responses": func(o *overlap, app *service.App, _ *sql.DB) {
			handler := app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "ana" }})(
				http.HandlerFunc(func(http.ResponseWriter, *http.Request) { o.meet() }))
			var requests sync.WaitGroup
			for i := range unrelated {
				r := httptest.NewRequestWithContext(o.t.Context(), http.MethodPost, "/orders", nil)
				r.Header.Set("Idempotency-Key", fmt.Sprint("key-", i))
				requests.Go(func() { handler.ServeHTTP(httptest.NewRecorder(), r) })
			}
			requests.Wait()
			o.await(unrelated)
		},
	}

	for store, database := range serializable {
		for name, feature := range features {
			if name == "cancelled timers" && store != "mariadb" { // see docs/design/limits.md
				continue
			}

			t.Run(store+"/"+name, func(t *testing.T) {
				t.Parallel()
				o, db := &overlap{t: t}, database(t)
				c := service.Config{Name: "shop", KeepSent: time.Hour, Router: fewQueues(), Logger: new(testkit.Log).Logger()}
				c.Hooks.Done = o.done
				feature(o, open(t, db, testkit.NewVirtualHost(t), c), db.Pool)
			})
		}
	}
}
