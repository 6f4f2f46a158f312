package databases

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// orderEndpoint is one instance of a service, behind a proxy of its own. It runs no relay, so its events stay in the outbox.
type orderEndpoint struct {
	http.Handler

	proxy *faultproxy.Proxy
	runs  atomic.Int64
	// beforeCommit is called once, at the end of the next run.
	beforeCommit atomic.Pointer[func()]
}

func driverOf(store string) string {
	return cmp.Or(map[string]string{"mariadb": "mysql"}[store], "postgres")
}

// commit is that statement on the wire. The word alone also occurs in settings, and in the names of test databases.
func commit(store string) string {
	if store == "mariadb" {
		return "\x03COMMIT"
	}
	return "COMMIT\x00"
}

// shortcutCommit is commit for a request with a key, unless it is the first of its endpoint.
func shortcutCommit(store string) string {
	if store == "mariadb" {
		return "/* COMMIT */"
	}
	return commit(store)
}

func throughProxy(t *testing.T, store, source string) (*faultproxy.Proxy, string) {
	if store == "mariadb" {
		config, err := mysql.ParseDSN(source)
		testkit.Must(t, err)
		proxy := faultproxy.New(t, config.Addr)
		config.Addr = proxy.Addr()
		return proxy, config.FormatDSN()
	}

	u, err := url.Parse(source)
	testkit.Must(t, err)
	proxy := faultproxy.New(t, u.Host)
	u.Host = proxy.Addr()
	return proxy, u.String()
}

func openEndpoint(t *testing.T, store, source string, level sql.IsolationLevel, done inbox.Hook) *orderEndpoint {
	s := new(orderEndpoint)
	s.proxy, source = throughProxy(t, store, source)

	var app *service.App
	var db inbox.Database
	exec := func(ctx context.Context, statement string) error {
		_, err := app.DB().ExecContext(ctx, statement)
		return err
	}
	switch store {
	case "mariadb":
		db = mysqlinbox.Database(testkit.PoolOf(t, 4, "mysql", source), mysqlinbox.Config{Isolation: level})
	case "pq":
		db = pginbox.Database(testkit.PoolOf(t, 4, "postgres", source), pginbox.Config{Isolation: level})
	default:
		config, err := pgxpool.ParseConfig(source)
		testkit.Must(t, err)
		config.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeExec // the proxy must see the text of each COMMIT
		pool, err := pgxpool.NewWithConfig(t.Context(), config)
		testkit.Must(t, err)
		t.Cleanup(pool.Close)

		levels := map[sql.IsolationLevel]pgx.TxIsoLevel{sql.LevelSerializable: pgx.Serializable}
		db = pgxinbox.Database(pool, pgxinbox.Config{Isolation: levels[level]})
		joining := pgxinbox.DB(pool, inbox.DBConfig{Strict: true})
		exec = func(ctx context.Context, statement string) error {
			_, err := joining.Exec(ctx, statement)
			return err
		}
	}

	app, err := service.Open(t.Context(), db, service.InProcess, service.Config{
		Name: "shop", Migrate: true, Logger: new(testkit.Log).Logger(), Hooks: inbox.Hooks{Done: done},
	})
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	idempotent := app.Idempotent(endpoint.Config{Optional: true, Caller: func(*http.Request) string { return "alice" }})
	s.Handler = idempotent(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		run := s.runs.Add(1)
		err := exec(r.Context(), "UPDATE sold SET n = n + 1")
		if err == nil {
			err = service.Topic[int64]{Name: "placed"}.Publish(r.Context(), app, run)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}

		fmt.Fprintf(w, "run %d of %p", run, s)
		if fn := s.beforeCommit.Swap(nil); fn != nil {
			(*fn)()
		}
	}))
	return s
}

func (s *orderEndpoint) post(key string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodPost, "/orders", nil), httptest.NewRecorder()
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	s.ServeHTTP(w, r)
	return w
}

// retry posts as a client does.
func (s *orderEndpoint) retry(t *testing.T, key string) (w *httptest.ResponseRecorder) {
	testkit.Poll(time.Minute, func() bool {
		w = s.post(key)
		return w.Header().Get("Retry-After") == ""
	})
	if w.Code != http.StatusOK {
		t.Errorf("key %s: status %d: %s", key, w.Code, w.Body)
	}
	return w
}

// onEachStore passes a func that checks how many orders took effect.
func onEachStore(t *testing.T, test func(t *testing.T, store, source string, sold func(n int))) {
	for _, store := range testkit.Sample(t, "pq", "pgx", "mariadb") {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			source := testinbox.NewSource(t, driverOf(store))
			db := testinbox.Open(t, driverOf(store), source)
			testkit.Exec(t, db, "CREATE TABLE sold (n INT PRIMARY KEY)", "INSERT INTO sold VALUES (0)")

			test(t, store, source, func(want int) {
				t.Helper()
				n, events := testkit.Count(t, db, "SELECT n FROM sold"), testkit.Count(t, db, "SELECT count(*) FROM sekali_outbox")
				if n != want || events != want {
					t.Errorf("%d orders and %d events, want %d", n, events, want)
				}
			})
		})
	}
}

func TestACutAtCommitNeitherLosesNorDoublesAnOrder(t *testing.T) {
	onEachStore(t, func(t *testing.T, store, source string, sold func(int)) {
		s := openEndpoint(t, store, source, sql.LevelDefault, nil)
		s.retry(t, "first")
		orders := 1
		for name, lose := range map[string]func(string, int) *faultproxy.Fault{"request": s.proxy.LoseRequest, "reply": s.proxy.LoseAnswer} {
			var fault *faultproxy.Fault
			s.beforeCommit.Store(new(func() { fault = lose(shortcutCommit(store), 1) }))
			first := s.post(name)
			select {
			case <-fault.Struck():
			case <-time.After(time.Minute):
				t.Fatalf("the %s was not lost: %d %q", name, first.Code, first.Body)
			}
			if first.Code == http.StatusConflict { // the server has not noticed the cut yet
				first = s.retry(t, name)
			}

			orders++
			if again := s.retry(t, name); first.Code != http.StatusOK || again.Body.String() != first.Body.String() {
				t.Errorf("lost %s: %d %q, then %q", name, first.Code, first.Body, again.Body)
			}
			sold(orders)
		}

		// Without a key, no one can find out, so the request is neither repeated nor answered with success.
		s.beforeCommit.Store(new(func() { s.proxy.LoseAnswer(commit(store), 1) }))
		if w := s.post(""); w.Code != http.StatusInternalServerError {
			t.Errorf("without a key: %d %s", w.Code, w.Body)
		}
		sold(orders + 1)
	})
}

func TestAnOutageAfterALostCommitIsNoSuccess(t *testing.T) {
	onEachStore(t, func(t *testing.T, store, source string, sold func(int)) {
		var s *orderEndpoint
		s = openEndpoint(t, store, source, sql.LevelDefault, func(_ context.Context, e inbox.Event) {
			if e.Cause() == "lost_commit" {
				s.proxy.Down()
			}
		})
		s.beforeCommit.Store(new(func() { s.proxy.LoseAnswer(commit(store), 1) }))
		if w := s.post("k"); w.Code != http.StatusServiceUnavailable {
			t.Errorf("status %d: %s", w.Code, w.Body)
		}

		s.proxy.Up()
		if w := s.retry(t, "k"); w.Header().Get("Idempotent-Replayed") != "true" || s.runs.Load() != 1 {
			t.Errorf("%d runs, then %q", s.runs.Load(), w.Body)
		}
		sold(1)
	})
}

// All orders change one row at SERIALIZABLE, so many of their transactions fail.
func TestOrdersPostedToTwoInstancesAtOnceTakeEffectOnce(t *testing.T) {
	onEachStore(t, func(t *testing.T, store, source string, sold func(int)) {
		const clients = 3
		each := testkit.Size(8, 334)
		a, b := openEndpoint(t, store, source, sql.LevelSerializable, nil), openEndpoint(t, store, source, sql.LevelSerializable, nil)

		var all sync.WaitGroup
		for client := range clients {
			all.Go(func() {
				for i := range each {
					if lose := []func(string, int) *faultproxy.Fault{a.proxy.LoseRequest, b.proxy.LoseAnswer}; i%4 == client {
						lose[i/4%2](shortcutCommit(store), 1)
					}

					key, other := fmt.Sprint(client, "-", i), make(chan string, 1)
					go func() { other <- b.retry(t, key).Body.String() }()
					if one, two := a.retry(t, key).Body.String(), <-other; one != two {
						t.Errorf("key %s: %q and %q", key, one, two)
					}
				}
			})
		}
		all.Wait()
		sold(clients * each)
	})
}
