package servicetest_test

import (
	"context"
	"database/sql"
	"fmt"
	"net/http"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

type setUpFunc = func(app *service.App, db *sql.DB) http.Handler

// on starts a service on "postgres", "mariadb" or "sqlite".
func on(t *testing.T, store string, setUp setUpFunc, effects ...*sekalitest.Counter) *servicetest.Service {
	switch store {
	case "postgres":
		return servicetest.New(t, testkit.Postgres(t), pginbox.Database, schema, config, setUp, effects...)
	case "mariadb":
		return servicetest.New(t, testkit.MariaDB(t), mysqlinbox.Database, schema, config, setUp, effects...)
	}
	return servicetest.New(t, "sqlite", sqliteinbox.Database, schema, config, setUp, effects...)
}

// declaredPostgres declares READ COMMITTED, so that nothing protects a handler that reads without a lock and then writes.
func declaredPostgres(db *sql.DB, c pginbox.Config) inbox.Database {
	c.Isolation = sql.LevelReadCommitted
	return pginbox.Database(db, c)
}

// declaredMariaDB is declaredPostgres for MariaDB.
func declaredMariaDB(db *sql.DB, c mysqlinbox.Config) inbox.Database {
	c.Isolation = sql.LevelReadCommitted
	return mysqlinbox.Database(db, c)
}

type reserveFunc = func(ctx context.Context, db *sql.DB) error

// reserving has one handler, for placed.
func reserving(reserve reserveFunc) setUpFunc {
	return func(app *service.App, _ *sql.DB) http.Handler {
		service.Handle(app, placed, func(ctx context.Context, _ Order) error { return reserve(ctx, app.DB()) }, service.Options{})
		return nil
	}
}

func decrement(ctx context.Context, db *sql.DB) error {
	_, err := db.ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = 'lamp'")
	return err
}

func readThenWrite(lock string) reserveFunc {
	return func(ctx context.Context, db *sql.DB) error {
		var n int
		if err := db.QueryRowContext(ctx, "SELECT n FROM stock WHERE item = 'lamp'"+lock).Scan(&n); err != nil { // line: the read
			return err
		}
		_, err := db.ExecContext(ctx, fmt.Sprintf("UPDATE stock SET n = %d WHERE item = 'lamp'", n-1)) // line: the write
		return err
	}
}

func twoOrders() []servicetest.Input {
	return []servicetest.Input{
		servicetest.Send(placed, Order{ID: "o-1", Item: "lamp"}), servicetest.Send(placed, Order{ID: "o-2", Item: "lamp"}),
	}
}

var (
	sendsNoKeys = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	sendsKeys   = &http.Client{Transport: calls.Transport{Base: sendsNoKeys.Transport}}
)

func post(ctx context.Context, client *http.Client, url string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, http.NoBody)
	if err != nil {
		return err
	}
	res, err := client.Do(req) // line: the call
	if err != nil {
		return err
	}
	return res.Body.Close()
}

func wantStock(t *testing.T, shop *servicetest.Service, want int) {
	t.Helper()
	if got := testkit.Count(t, shop.DB(), "SELECT n FROM stock"); got != want {
		t.Errorf("the stock is %d, want %d", got, want)
	}
}

// lineOf returns the file and line that ends with "// line: " and the name.
func lineOf(t *testing.T, name string) string {
	for _, file := range []string{"rig_test.go", "mistakes_test.go", "watermill_test.go", "pending_test.go", "failure_test.go"} {
		code, err := os.ReadFile(file)
		testkit.Must(t, err)
		if before, _, ok := strings.Cut(string(code), "// line: "+name+"\n"); ok {
			return fmt.Sprintf("%s:%d", file, 1+strings.Count(before, "\n"))
		}
	}
	t.Fatalf("no line is named %q", name)
	return ""
}

// report is a test that may fail. It keeps what the developer would read.
type report struct {
	testing.TB

	failure, log string
}

func (r *report) Logf(format string, args ...any) { r.log += fmt.Sprintf(format, args...) + "\n" }

func (r *report) Fatalf(format string, args ...any) {
	r.failure = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func deliver(t *testing.T, shop *servicetest.Service, inputs ...servicetest.Input) *report {
	r, done := &report{TB: t}, make(chan struct{})
	go func() {
		defer close(done)
		shop.Deliver(r, inputs...)
	}()
	<-done
	return r
}

func reported(t *testing.T, shop *servicetest.Service, inputs ...servicetest.Input) string {
	return deliver(t, shop, inputs...).failure
}

func mentions(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("want %q in:\n%s", part, text)
		}
	}
}
