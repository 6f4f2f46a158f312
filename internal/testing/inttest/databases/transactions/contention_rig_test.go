package transactions

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	libPQ      = "postgres"
	pgxAdapter = "pgx"
	pgxNative  = "pgxpool"
	mariaDB    = "mysql"

	queue = "orders"
)

// each runs a test for each store, side by side.
func each(t *testing.T, test func(t *testing.T, w *world), stores ...string) {
	t.Helper()
	for _, store := range testkit.Sample(t, stores...) {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			test(t, newWorld(t, store))
		})
	}
}

// world is the database and the broker of one service.
type world struct {
	t                  *testing.T
	store, dsn, broker string
	admin              *sql.DB
	channel            *amqp.Channel
	rivals             bool     // several instances write the same rows
	firstRuns          sync.Map // when each order's first run began, by its key

	sent                    atomic.Int64 // orders, each with an ID of its own
	processed, runs, failed atomic.Int64 // failed counts delayed retries and dead letters
}

func newWorld(t *testing.T, store string) *world {
	w := &world{t: t, store: store, broker: testkit.NewVirtualHost(t)}
	if store == mariaDB {
		w.dsn = testkit.NewMariaDBDatabase(t)
		w.admin = testkit.Pool(t, mariaDB, w.dsn)
	} else {
		w.dsn = testinbox.NewServiceSource(t, "postgres")
		w.admin = testkit.Pool(t, libPQ, w.dsn)
	}
	w.channel = testkit.Channel(t, w.broker)
	return w
}

// order names a row of a table.
type order struct {
	ID    int64  `json:"id"`
	Table string `json:"table"`
	Row   int    `json:"row"`
	// Limit is the stock or the number of seats.
	Limit int `json:"limit"`
}

// instance is one process of the service.
type instance struct {
	*world
	*service.App

	log     *testkit.Log
	handler http.Handler
	stop    func() // set by start
	// exec and number take ? for arguments. number returns 0 without a row.
	exec   func(ctx context.Context, query string, args ...any) error
	number func(ctx context.Context, query string, args ...any) (int, error)
}

// open has the README's settings, except for the two that it is given.
func (w *world) open(concurrency int, level sql.IsolationLevel) *instance {
	const connections = 34

	in := &instance{world: w, log: new(testkit.Log)}
	var database inbox.Database
	var native *pgxpool.Pool
	switch w.store {
	case mariaDB:
		database = mysqlinbox.Database(testkit.PoolOf(w.t, connections, w.store, w.dsn), mysqlinbox.Config{Isolation: level})
	case pgxNative:
		config, err := pgxpool.ParseConfig(w.dsn)
		testkit.Must(w.t, err)
		config.MaxConns = connections
		native, err = pgxpool.NewWithConfig(context.Background(), config)
		testkit.Must(w.t, err)
		w.t.Cleanup(native.Close)

		var c pgxinbox.Config
		if level != sql.LevelDefault {
			c.Isolation = pgx.TxIsoLevel(strings.ToLower(level.String()))
		}
		database = pgxinbox.Database(native, c)
	default:
		database = pginbox.Database(testkit.PoolOf(w.t, connections, w.store, w.dsn), pginbox.Config{Isolation: level})
	}

	failed := func(_ context.Context, e inbox.Event) {
		w.t.Logf("order %s has failed: %v", e.Claim.Key, e.Err)
		w.failed.Add(1)
	}
	delayed := func(ctx context.Context, e inbox.Event) {
		if !w.lostToRivals(e) {
			failed(ctx, e)
		}
	}
	app, err := service.Open(context.Background(), database, w.broker, service.Config{
		Name: "shop", Concurrency: concurrency, Migrate: true, Keep: 30 * service.Day, Logger: in.log.Logger(),
		Hooks: inbox.Hooks{Delayed: delayed, DeadLetter: failed, Done: func(_ context.Context, e inbox.Event) {
			w.firstRuns.LoadOrStore(e.Claim.Key, time.Now().Add(-e.Duration))
			if e.Handler > 0 {
				w.runs.Add(1)
			}
			if e.Outcome == inbox.Processed || e.Outcome == inbox.Unclaimed {
				w.processed.Add(1)
			}
		}},
	})
	testkit.Must(w.t, err)
	w.t.Cleanup(func() { _ = app.Close() })

	if in.App = app; native != nil {
		in.onPgx(pgxinbox.DB(native, inbox.DBConfig{Strict: true}))
	} else {
		in.onSQL(app.DB())
	}
	return in
}

// lostToRivals reports whether a delayed retry is right: other instances have won a row for the 5 s in which a message is
// retried in place by default. That happens on a busy machine. The last backoff is not waited for, so half counts.
func (w *world) lostToRivals(e inbox.Event) bool {
	const inPlace = 5 * time.Second

	first, ran := w.firstRuns.Load(e.Claim.Key)
	return w.rivals && ran && inbox.ClassOf(e.Err) == driver.Transient && time.Since(first.(time.Time)) > inPlace/2
}

type sqlSender interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

type pgxSender interface {
	Exec(ctx context.Context, query string, args ...any) (pgconn.CommandTag, error)
	QueryRow(ctx context.Context, query string, args ...any) pgx.Row
}

func (in *instance) onSQL(db sqlSender) {
	in.exec = func(ctx context.Context, query string, args ...any) error {
		_, err := db.ExecContext(ctx, in.bind(query), args...)
		return err
	}
	in.number = func(ctx context.Context, query string, args ...any) (n int, err error) {
		if err = db.QueryRowContext(ctx, in.bind(query), args...).Scan(&n); errors.Is(err, sql.ErrNoRows) {
			err = nil
		}
		return n, err
	}
}

func (in *instance) onPgx(db pgxSender) {
	in.exec = func(ctx context.Context, query string, args ...any) error {
		_, err := db.Exec(ctx, in.bind(query), args...)
		return err
	}
	in.number = func(ctx context.Context, query string, args ...any) (n int, err error) {
		if err = db.QueryRow(ctx, in.bind(query), args...).Scan(&n); errors.Is(err, sql.ErrNoRows) {
			err = nil
		}
		return n, err
	}
}

func (w *world) bind(query string) string {
	for n := 1; w.store != mariaDB && strings.Contains(query, "?"); n++ {
		query = strings.Replace(query, "?", "$"+strconv.Itoa(n), 1)
	}
	return query
}

// handle gives each repository the messages of its type on a queue.
func (in *instance) handle(queue string, all ...repository) *instance {
	for _, r := range all {
		service.Handle(in.App, service.Topic[order]{Name: queue, Type: r.name}, func(ctx context.Context, o order) error {
			return r.apply(ctx, in, o)
		}, service.Options{Key: "json:/id"})
	}
	return in
}

// serve gives each repository a route.
func (in *instance) serve(all ...repository) *instance {
	mux := http.NewServeMux()
	for _, r := range all {
		mux.HandleFunc("POST /"+r.name, func(w http.ResponseWriter, request *http.Request) {
			var o order
			if errors.Join(json.NewDecoder(request.Body).Decode(&o), r.apply(request.Context(), in, o)) != nil {
				w.WriteHeader(http.StatusInternalServerError)
			}
		})
	}
	in.handler = in.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "ann" }})(mux)
	return in
}

func (in *instance) start() *instance {
	in.stop = testkit.Serve(in.t, in)
	return in
}

func (w *world) encode(o order) (id string, body []byte) {
	o.ID = w.sent.Add(1)
	body, _ = json.Marshal(o) //nolint:errchkjson // it has only numbers and text
	return fmt.Sprint(o.ID), body
}

// publish sends every tenth order twice.
func (w *world) publish(queue string, r repository, o order) {
	id, body := w.encode(o)
	for range 1 + strings.Count(id[len(id)-1:], "0") {
		testkit.Must(w.t, w.channel.Publish("", queue, false, false, amqp.Publishing{Type: r.name, Body: body}))
	}
}

func (in *instance) post(r repository, o order) {
	id, body := in.encode(o)
	request := httptest.NewRequest(http.MethodPost, "/"+r.name, strings.NewReader(string(body)))
	request.Header.Set("Idempotency-Key", id)

	response := httptest.NewRecorder()
	if in.handler.ServeHTTP(response, request); response.Code != http.StatusOK {
		in.t.Errorf("POST /%s: status %d, log:\n%s", r.name, response.Code, in.log)
	}
}

// settle waits until all orders are processed, without a needless delayed retry.
func (w *world) settle() {
	w.t.Helper()
	testkit.Until(w.t, "all orders", func() bool { return w.processed.Load()+w.failed.Load() >= w.sent.Load() })
	if n := w.failed.Load(); n > 0 {
		w.t.Fatalf("%d messages were retried later or became dead letters", n)
	}
}
