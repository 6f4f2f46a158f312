package service_test

import (
	"context"
	"database/sql"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAServiceOwnsThePoolOfConnect(t *testing.T) {
	t.Parallel()
	for name, connect := range testkit.SampleMap(t, map[string]func(t *testing.T) inbox.Database{
		"postgres": func(t *testing.T) inbox.Database {
			return pginbox.Connect("postgres", testkit.NewPostgresDatabase(t), pginbox.Config{})
		},
		"pgx": func(t *testing.T) inbox.Database {
			return pginbox.Connect("pgx", testkit.NewPostgresDatabase(t), pginbox.Config{})
		},
		"mysql": func(t *testing.T) inbox.Database {
			return mysqlinbox.Connect("mysql", testkit.NewMariaDBDatabase(t), mysqlinbox.Config{})
		},
		"sqlite": func(t *testing.T) inbox.Database {
			return sqliteinbox.Connect(filepath.Join(t.TempDir(), "shop.db"), sqliteinbox.Config{})
		},
	}) {
		t.Run(name, func(t *testing.T) {
			const concurrency = 18 // more than a service without handlers keeps
			store := connect(t)
			app, err := service.Open(t.Context(), store, testkit.NewVirtualHost(t), service.Config{Name: "shop", Migrate: true})
			testkit.Must(t, err)
			defer app.Close()

			orders := service.Topic[Order]{Name: "orders"}
			handled := make(chan struct{}, 1)
			service.Handle(app, orders, func(ctx context.Context, _ Order) error {
				_, err := app.DB().ExecContext(ctx, "SELECT 1")
				handled <- struct{}{}
				return err
			}, service.Options{Concurrency: concurrency})
			testkit.Must(t, app.Start(t.Context()))
			testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return orders.Publish(ctx, app, Order{ID: "1"}) }))
			<-handled
			testkit.Must(t, app.Stop(t.Context()))

			borrowAtOnce(t, store.Pool, concurrency)
			if closed := store.Pool.Stats().MaxIdleClosed; closed > 0 {
				t.Errorf("the pool has closed %d connections that its handlers need", closed)
			}

			testkit.Must(t, app.Close())
			if store.Pool.PingContext(t.Context()) == nil {
				t.Error("the pool is open after Close")
			}
		})
	}
}

// borrowAtOnce takes n connections, and then returns them.
func borrowAtOnce(t *testing.T, db *sql.DB, n int) {
	t.Helper()
	for range n {
		conn, err := db.Conn(t.Context())
		testkit.Must(t, err)
		defer conn.Close()
	}
}

func TestARefusedOpenClosesThePoolOfConnect(t *testing.T) {
	t.Parallel()
	store := sqliteinbox.Connect(filepath.Join(t.TempDir(), "shop.db"), sqliteinbox.Config{})
	if _, err := service.Open(t.Context(), store, service.InProcess, service.Config{}); err == nil {
		t.Fatal("a service without a name has opened")
	}
	if store.Pool.PingContext(t.Context()) == nil {
		t.Error("the pool is still open")
	}
}

func TestConnectExplainsWrongArgumentsWithoutThePassword(t *testing.T) {
	t.Parallel()
	server, err := url.Parse(testkit.NewPostgresDatabase(t))
	testkit.Must(t, err)
	login := func(password string) string {
		return "postgres://shop:" + password + "@" + server.Host + server.Path + "?sslmode=disable"
	}
	good := login("hunter2")

	type refusal struct {
		store inbox.Database
		says  string
	}
	cases := map[string]refusal{
		"no such driver":    {pginbox.Connect("postgresql", good, pginbox.Config{}), `"postgresql" is not registered: import`},
		"swapped arguments": {pginbox.Connect(good, "postgres", pginbox.Config{}), "no driver's name"},
		"a URL for MySQL":   {mysqlinbox.Connect("mysql", "mysql://shop:hunter2@"+server.Host+"/shop", mysqlinbox.Config{}), "@tcp(host:3306)"},
		"no DSN":            {mysqlinbox.Connect("mysql", "", mysqlinbox.Config{}), "is empty"},
		"a URL for SQLite":  {sqliteinbox.Connect(good, sqliteinbox.Config{}), "path of a file"},
		"no path":           {sqliteinbox.Connect("", sqliteinbox.Config{}), "path of a file"},
	}
	for _, name := range []string{"postgres", "pgx"} {
		for what, c := range map[string][2]string{
			"no URL":          {"", "is empty"},
			"a slash":         {login("hunter2/hunter2"), "percent-encoding"},
			"an at sign":      {login("hunter2@hunter2"), "percent-encoding"},
			"a percent sign":  {login("hunter2%hunter2"), "percent-encoding"},
			"a space":         {"host=" + server.Hostname() + " port=" + server.Port() + " password=hunter2 hunter2", "malformed"},
			"another scheme":  {strings.Replace(good, "postgres", "mysql", 1), "postgres://user"},
			"no scheme":       {strings.TrimPrefix(good, "postgres://"), "postgres://user"},
			"a hash":          {login("hunter2#hunter2"), "percent-encoding"},
			"a question mark": {login("hunter2?hunter2"), "percent-encoding"},
			"a bad sslmode":   {strings.Replace(good, "disable", "of", 1), "sslmode"},
		} {
			cases[name+", "+what] = refusal{pginbox.Connect(name, c[0], pginbox.Config{}), c[1]}
		}
	}

	for name, c := range cases {
		if c.store.Err == nil && !strings.HasSuffix(name, "sslmode") { // it must not connect
			t.Fatalf("%s: Connect has accepted it", name)
		}
		_, err := service.Open(t.Context(), c.store, service.InProcess, service.Config{Name: "shop"})
		if err == nil {
			t.Fatalf("%s: the service has opened", name)
		}
		if text := err.Error(); !strings.Contains(text, c.says) || strings.Contains(text, "hunter") || inbox.ClassOf(err) != driver.Config {
			t.Errorf("%s: %v, of class %s; want %q and no password", name, err, inbox.ClassOf(err), c.says)
		}
	}
}
