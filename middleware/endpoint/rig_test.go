package endpoint_test

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// drivers of database/sql, by store. The pool of pgxinbox is native.
var drivers = map[string]string{"pq": "postgres", "pgx": "postgres", "mariadb": "mysql", "sqlite": "sqlite"}

// database is shared by the tests of a store, one after the other.
type database struct {
	store, source string
	pool          *sql.DB
	lockWait      time.Duration // of the processes that start; 0 for the default
}

func newDatabase(t *testing.T, store string) *database {
	d := &database{store: store, source: testinbox.NewSource(t, drivers[store])}
	d.pool = testinbox.Open(t, drivers[store], d.source)
	testkit.Must(t, testinbox.Migrate(t, drivers[store], d.pool))
	testkit.Must(t, endpoint.Migrate(t.Context(), d.pool))
	testkit.Exec(t, d.pool, "CREATE TABLE orders (item VARCHAR(100) PRIMARY KEY)", "CREATE TABLE effects (item VARCHAR(100))",
		"CREATE TABLE stock (id INT PRIMARY KEY, n INT)", "INSERT INTO stock VALUES (1, 0), (2, 0)")
	return d
}

// unprepared returns the database as a service sees it without prepared statements, and behind a pooler if there is one.
func (d *database) unprepared(t *testing.T) *database {
	other := *d
	if drivers[d.store] == "postgres" {
		other.source = testkit.BehindPgBouncer(t, d.source)
	}

	separator := "?"
	if strings.Contains(other.source, "?") {
		separator = "&"
	}
	other.source += separator + map[string]string{
		"pq": "binary_parameters=yes", "pgx": "default_query_exec_mode=simple_protocol", "mariadb": "interpolateParams=true",
	}[d.store]
	return &other
}

// rig is one process of a service.
type rig struct {
	*database

	t         *testing.T
	box       *inbox.Inbox
	responses *endpoint.Store
	log       *testkit.Log
	runs      atomic.Int64 // of handlers
	// joined sends a statement through the joining pool, and direct through the handle of the transaction.
	joined, direct func(ctx context.Context, statement string) error

	mu       sync.Mutex
	outcomes []string
}

// newRig empties the database. The test fails if a warning is logged that it has not asked for.
func newRig(t *testing.T, d *database) *rig {
	for _, table := range []string{"orders", "effects", "processed_messages", "sekali_responses", "sekali_consumers", "sekali_processes"} {
		testkit.Exec(t, d.pool, "DELETE FROM "+table)
	}
	return d.start(t)
}

func sqliteRig(t *testing.T) *rig { return newRig(t, newDatabase(t, "sqlite")) }

// start opens another process.
func (d *database) start(t *testing.T) *rig {
	r := &rig{database: d, t: t, log: &testkit.Log{Level: slog.LevelWarn}}
	config := inbox.Config{Service: "shop", Logger: r.log.Logger(), Hooks: inbox.Hooks{Done: func(_ context.Context, e inbox.Event) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.outcomes = append(r.outcomes, e.Outcome.String())
	}}}
	config.LockWait = d.lockWait
	config.Deadline = 2 * d.lockWait
	open := r.openSQL
	if d.store == "pgx" {
		open = r.openPgx
	}

	var err error
	r.responses, err = endpoint.Open(t.Context(), open(config))
	testkit.Must(t, err)

	t.Cleanup(func() {
		if r.log != nil && r.log.String() != "" {
			t.Errorf("the log is not empty:\n%s", r.log)
		}
	})
	return r
}

const poolSize = 4

func (r *rig) openSQL(c inbox.Config) *sql.DB {
	var err error
	pool := testkit.PoolOf(r.t, poolSize, drivers[r.store], r.source)
	r.box, err = testinbox.Inbox(r.t, drivers[r.store], pool, c)
	testkit.Must(r.t, err)
	db, err := r.box.DB(inbox.DBConfig{Strict: true})
	testkit.Must(r.t, err)
	r.t.Cleanup(func() { db.Close() })

	r.joined = func(ctx context.Context, statement string) error {
		_, err := db.ExecContext(ctx, statement)
		return err
	}
	r.direct = func(ctx context.Context, statement string) error {
		tx, err := inbox.Tx(ctx)
		if err == nil {
			_, err = tx.ExecContext(ctx, statement)
		}
		return err
	}
	return pool
}

func (r *rig) openPgx(c inbox.Config) *sql.DB {
	pool, err := pgxpool.New(r.t.Context(), r.source)
	testkit.Must(r.t, err)
	r.t.Cleanup(pool.Close)
	r.box, err = pgxinbox.Open(r.t.Context(), pool, pgxinbox.Config{Config: c})
	testkit.Must(r.t, err)
	db := pgxinbox.DB(pool, inbox.DBConfig{Strict: true})

	r.joined = func(ctx context.Context, statement string) error {
		_, err := db.Exec(ctx, statement)
		return err
	}
	r.direct = func(ctx context.Context, statement string) error {
		tx, err := pgxinbox.Tx(ctx)
		if err == nil {
			_, err = tx.Exec(ctx, statement)
		}
		return err
	}

	tables := stdlib.OpenDBFromPool(pool)
	r.t.Cleanup(func() { tables.Close() })
	return tables
}

// logged requires a text in the log, and allows warnings.
func (r *rig) logged(text string) {
	r.t.Helper()
	if r.log.Count(text) == 0 {
		r.t.Errorf("the log lacks %q:\n%s", text, r.log)
	}
	r.t.Cleanup(func() { r.log = nil })
}

func account(r *http.Request) string { return r.Header.Get("Account") }

func (r *rig) middleware(c endpoint.Config) func(http.Handler) http.Handler {
	if c.Logger = r.log.Logger(); c.Caller == nil {
		c.Caller = account
	}
	wrap, err := r.responses.Middleware(r.t.Context(), r.box, c)
	testkit.Must(r.t, err)
	return wrap
}

// serve wraps a handler that runs after one effect was written.
func (r *rig) serve(c endpoint.Config, then http.HandlerFunc) http.Handler {
	return r.middleware(c)(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		r.runs.Add(1)
		if err := r.joined(req.Context(), "INSERT INTO effects VALUES ('lamp')"); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		then(w, req)
	}))
}

// created answers with the number of the run, the caller and the body.
func (r *rig) created(w http.ResponseWriter, req *http.Request) {
	body, _ := io.ReadAll(req.Body)
	w.Header().Set("Location", "/orders/1")
	w.WriteHeader(http.StatusCreated)
	fmt.Fprintf(w, "%d %s %s", r.runs.Load(), account(req), body)
}

func (r *rig) shop() http.Handler { return r.serve(endpoint.Config{}, r.created) }

// has checks the committed effects, and the claims with their responses.
func (r *rig) has(effects, claims int) {
	r.t.Helper()
	count := func(table string) int { return testkit.Count(r.t, r.pool, "SELECT count(*) FROM "+table) }
	if e, c, s := count("effects"), count("processed_messages"), count("sekali_responses"); e != effects || c != claims || s != claims {
		r.t.Errorf("%d effects, %d claims and %d responses; want %d effects and %d of the others", e, c, s, effects, claims)
	}
}

// failed requires exactly one failure with this text in the history, or none for "".
func (r *rig) failed(text string) {
	r.t.Helper()
	inboxlink.Of(r.box).History.Flush(r.t.Context())
	report, err := history.Read(r.t.Context(), inboxlink.Of(r.box).History, history.Hour)
	testkit.Must(r.t, err)

	var sum history.Counts
	past := report.Consumers["shop.http"]
	for _, b := range past.Buckets {
		sum.Add(b.Counts)
	}
	if int(sum.Failed) != min(len(text), 1) || sum.FirstFailed != sum.Failed ||
		!strings.Contains(fmt.Sprint(past.Errors), text) {
		r.t.Errorf("the history has %+v with %+v, want the failure %q", sum, past.Errors, text)
	}
}

func (r *rig) saw(outcomes string) {
	r.t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if got := strings.Join(r.outcomes, " "); got != outcomes {
		r.t.Errorf("the hook saw %q, want %q", got, outcomes)
	}
}

// request is a POST of JSON by alice. headers are pairs of name and value.
func request(key, body string, headers ...string) *http.Request {
	req := httptest.NewRequest(http.MethodPost, "/orders", strings.NewReader(body))
	req.Header.Set("Account", "alice")
	req.Header.Set("Content-Type", "application/json")
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	for i := 0; i < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
	}
	return req
}

func send(h http.Handler, req *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, req)
	return w
}

func sendLater(h http.Handler, req *http.Request) <-chan *httptest.ResponseRecorder {
	done := make(chan *httptest.ResponseRecorder, 1)
	go func() { done <- send(h, req) }()
	return done
}

// want checks a response of the handler.
func want(t *testing.T, w *httptest.ResponseRecorder, status int, body string, replayed bool) {
	t.Helper()
	if got := w.Header().Get("Idempotent-Replayed") == "true"; w.Code != status || w.Body.String() != body || got != replayed {
		t.Errorf("%d %q, replayed %t; want %d %q, replayed %t", w.Code, w.Body, got, status, body, replayed)
	}
}

// wantProblem checks a response of the middleware.
func wantProblem(t *testing.T, w *httptest.ResponseRecorder, status int) {
	t.Helper()
	var p struct {
		Title  string `json:"title"`
		Detail string `json:"detail"`
		Status int    `json:"status"`
	}
	err := json.Unmarshal(w.Body.Bytes(), &p)
	kind, wait := w.Header().Get("Content-Type"), w.Header().Get("Retry-After")
	if w.Code != status || err != nil || p.Status != status || p.Title == "" || p.Detail == "" || kind != "application/problem+json" {
		t.Errorf("%d %s %.200q; want a problem with status %d", w.Code, kind, w.Body, status)
	}
	if retry := status == http.StatusConflict || status == http.StatusServiceUnavailable; retry != (wait != "") {
		t.Errorf("status %d has Retry-After %s", w.Code, cmp.Or(wait, "missing"))
	}
}

var note = inbox.Note{Who: "ann", Why: "ticket 7", Stopped: true}
