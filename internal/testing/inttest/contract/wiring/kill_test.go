//go:build long

package wiring

import (
	"context"
	"database/sql"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

const kills, ordersPerKill = 20, 20

// asShop has no settings, because the program reads its environment.
const asShop process.Role[struct{}] = "shop"

func TestMain(m *testing.M) {
	asShop.Serve(func(ctx context.Context, _ struct{}) error { return run(ctx) })
	m.Run()
}

func TestTheWiringHasAtMost30Lines(t *testing.T) {
	source, err := os.ReadFile("docs_test.go")
	testkit.Must(t, err)

	wiring := regexp.MustCompile(`(?s)var \(.*?app\.Run\(ctx\)\n}`).Find(source)
	wiring = regexp.MustCompile(`\tif err != nil {\s+return err\s+}`).ReplaceAll(wiring, nil)
	lines := len(regexp.MustCompile(`.+`).FindAll(wiring, -1))
	t.Logf("%d lines", lines)
	if lines == 0 || lines > 30 {
		t.Error("want 1 to 30")
	}
}

func TestKillsLoseAndDoubleNothing(t *testing.T) {
	database, broker := testkit.NewPostgresDatabase(t), testkit.NewVirtualHost(t)
	db := connect(t, database)
	_, err := db.Exec(`CREATE TABLE reservations (id TEXT); CREATE TABLE shipments (id TEXT, code TEXT);
		CREATE TABLE labels (id TEXT, code TEXT UNIQUE)`)
	testkit.Must(t, err)
	count := func(query string) (n int) {
		testkit.Must(t, db.QueryRow("SELECT "+query).Scan(&n))
		return n
	}

	var requests atomic.Int64
	courier := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		key := r.Header.Get("Idempotency-Key")
		w.Header().Set("Label", key)
		if _, err := db.Exec("INSERT INTO labels VALUES ($1, $2) ON CONFLICT DO NOTHING", r.FormValue("order"), key); err != nil {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	defer courier.Close()

	env := []string{"DATABASE_URL=" + database, "AMQP_URL=" + broker, "COURIER_URL=" + courier.URL}
	instances := []instance{start(t, env), start(t, env)}
	web := startProducer(t, broker)

	for round := range kills {
		before := requests.Load()
		for i := range 2 * ordersPerKill { // each order twice
			testkit.Must(t, pay(t.Context(), web, Order{ID: strconv.Itoa(round*ordersPerKill + i/2)}))
		}
		if round%4 > 1 {
			until(t, "calls are made", func() bool { return requests.Load() > before })
		}

		instances[round%2].Kill()
		instances[round%2] = start(t, env)
	}

	const orders = kills * ordersPerKill
	until(t, "all orders are shipped", func() bool {
		return count("count(DISTINCT id) FROM shipments") == orders && count("count(*) FROM sekali_outbox") == 0
	})
	for _, table := range []string{"reservations", "labels", "shipments"} {
		all, distinct := count("count(*) FROM "+table), count("count(DISTINCT id) FROM "+table)
		if all != orders || distinct != orders {
			t.Errorf("%s: %d lost, %d doubled", table, orders-distinct, all-distinct)
		}
	}
	if n := count("count(*) FROM sekali_dead_letters"); n > 0 {
		t.Errorf("%d dead letters", n)
	}
	if !instances[0].serves("/metrics", "sekali_outbox") || !instances[0].serves("/sekali/", "orders.paid") {
		t.Error("the metrics or the console are missing")
	}
	t.Logf("%d kills, %d orders, %d requests to the courier", kills, orders, requests.Load())
}

func connect(t *testing.T, url string) *sql.DB {
	db, err := sql.Open("postgres", url)
	testkit.Must(t, err)
	db.SetMaxOpenConns(4)
	db.SetMaxIdleConns(4)
	t.Cleanup(func() { db.Close() })

	return db
}

func startProducer(t *testing.T, broker string) *service.App {
	db := pginbox.Database(connect(t, testkit.NewPostgresDatabase(t)), pginbox.Config{})
	app, err := service.Open(t.Context(), db, broker, service.Config{Name: "web", Migrate: true})
	testkit.Must(t, err)

	t.Cleanup(func() { app.Close() })
	testkit.Serve(t, app)

	return app
}

type instance struct {
	*process.Process

	address string
}

func start(t *testing.T, env []string) instance {
	free := httptest.NewServer(nil)
	free.Close()

	address := free.Listener.Addr().String()
	cmd := asShop.Command(t, struct{}{})
	cmd.Env = slices.Concat(cmd.Env, env, []string{"LISTEN=" + address})

	i := instance{process.Start(t, cmd), address}
	until(t, "the instance is ready", func() bool { return i.serves("/sekali/ready", "ready") })

	return i
}

func (i instance) serves(path, text string) bool {
	res, err := http.Get("http://" + i.address + path)
	if err != nil {
		return false
	}
	defer res.Body.Close()

	body, _ := io.ReadAll(res.Body)
	return res.StatusCode == http.StatusOK && strings.Contains(string(body), text)
}

func until(t *testing.T, what string, condition func() bool) {
	t.Helper()
	if !testkit.Poll(4*time.Minute, condition) {
		t.Fatalf("gave up waiting until %s", what)
	}
}
