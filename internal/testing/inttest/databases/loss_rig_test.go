package databases

import (
	"context"
	"database/sql"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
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

var (
	note = inbox.Note{Who: "ada", Why: "test", Stopped: true}

	plain   = service.Topic[int]{Name: "plain"}
	batch   = service.Topic[int]{Name: "batch"}
	call    = service.Topic[int]{Name: "call"}
	ordered = service.Topic[int]{Name: "ordered", Group: func(int) string { return "all" }}
)

type lossRig struct {
	*testing.T

	driver, source string // of the instances, through the proxy
	proxy          *faultproxy.Proxy
	db             *sql.DB
	log            testkit.Log
}

// onEachDriver runs a test on the fake clock of synctest, which stands still while an instance waits for the database.
func onEachDriver(t *testing.T, test func(r *lossRig)) {
	all := testkit.Size([]string{"pgx", "mariadb"}, []string{"pgx", "mariadb", "pgx-sql", "pq"})
	for _, driver := range testkit.Sample(t, all...) {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			source := testinbox.NewSource(t, drivers[driver])
			server := address.FindStringSubmatch(source)[1]
			proxy := faultproxy.New(t, server)

			synctest.Test(t, func(t *testing.T) {
				test(&lossRig{
					T: t, driver: driver, source: strings.Replace(source, server, proxy.Addr(), 1),
					proxy: proxy, db: testkit.Pool(t, drivers[driver], source),
				})
			})
		})
	}
}

func (r *lossRig) database() inbox.Database {
	if r.driver == "pgx" {
		pool, err := pgxpool.New(r.Context(), r.source)
		testkit.Must(r, err)
		r.Cleanup(pool.Close)
		return pgxinbox.Database(pool, pgxinbox.Config{})
	}

	db := testkit.Pool(r, drivers[r.driver], r.source)
	if db.SetMaxIdleConns(32); r.driver == "mariadb" {
		return mysqlinbox.Database(db, mysqlinbox.Config{})
	}
	return pginbox.Database(db, pginbox.Config{})
}

// start runs an instance with every kind of handler. post sends a request to its endpoint.
func (r *lossRig) start(keepSent time.Duration) (app *service.App, post func()) {
	c := service.Config{Name: "shop", Migrate: true, KeepSent: keepSent, Logger: r.log.Logger()}
	app, err := service.Open(r.Context(), r.database(), service.InProcess, c)
	testkit.Must(r, err)
	r.Cleanup(func() { app.Close() })

	handle := func(context.Context, int) error { return nil }
	service.Handle(app, plain, handle, service.Options{})
	service.Handle(app, ordered, handle, service.Options{Order: &order.Config{}})
	service.HandleBatch(app, batch, func(context.Context, []int) error { return nil }, service.Options{})
	service.HandleCall(app, call, service.Topic[int]{}, func(context.Context, int) (int, error) { return 0, nil },
		calls.Config{MayRepeat: true}, service.Options{})
	idempotent := app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "ada" }})
	api := idempotent(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))

	testkit.Serve(r, app)

	return app, func() {
		request := httptest.NewRequestWithContext(r.Context(), http.MethodPost, "/", nil)
		request.Header.Set("Idempotency-Key", "k")
		api.ServeHTTP(httptest.NewRecorder(), request)
	}
}

func nothing(context.Context) error { return nil }

func (r *lossRig) once(app *service.App, name, key string) {
	_, err := app.Once(r.Context(), name, key, nothing)
	testkit.Must(r, err)
}

func (r *lossRig) lose() { testkit.Exec(r, r.db, "DELETE FROM processed_messages") }

// wantAlarms lets the instances check, and counts the alarms of the whole test.
func (r *lossRig) wantAlarms(want int, after string) {
	r.Helper()
	time.Sleep(1500 * time.Millisecond)
	synctest.Wait()

	recorded := testkit.Count(r, r.db, "SELECT count(*) FROM sekali_actions WHERE action = 'lost-commits'")
	if logged := r.log.Count("has lost commits"); logged != want || recorded != want {
		r.Fatalf("after %s: %d alarms logged and %d recorded, want %d\n%s", after, logged, recorded, want, &r.log)
	}
}

// heartbeat lets the instances report that they run. Their last report ages by the database's clock, which is real.
func (r *lossRig) heartbeat() {
	time.Sleep(inbox.ReportEvery)
	synctest.Wait()
}

// problems returns what "sekali status" reports.
func (r *lossRig) problems(app *service.App) string {
	s := system.New(app.Letters(), time.Minute)
	s.AddDatabase(system.Stores{Name: "shop", Inbox: app.Inbox(), Outbox: app.Outbox()})

	var texts []string
	for _, p := range health.Read(r.Context(), s, nil).Problems() {
		texts = append(texts, p.Text.String())
	}
	return strings.Join(texts, "\n")
}
