package databases

import (
	"context"
	"database/sql"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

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

const (
	// An idle instance may make so many round trips a second. Its pollers share no statements while the database is slow.
	mostTrips, mostTripsIfSlow = 8, 11
	// settling is how long a relay takes to slow down.
	settling = 5 * time.Second
)

// drivers has the name of each one's driver for database/sql.
var drivers = map[string]string{"pgx": "pgx", "pgx-sql": "pgx", "pq": "postgres", "mariadb": "mysql"}

// address finds host and port in a URL or a data source name.
var address = regexp.MustCompile(`[@(]([^@()/]+:[0-9]+)`)

// route leads an instance to its database.
type route struct {
	*faultproxy.Proxy

	driver, source string
}

// routes returns two to one new database.
func routes(t *testing.T, driver string) (first, second route) {
	source := testinbox.NewSource(t, drivers[driver])
	server := address.FindStringSubmatch(source)[1]
	through := func() route {
		proxy := faultproxy.New(t, server)
		return route{proxy, driver, strings.Replace(source, server, proxy.Addr(), 1)}
	}

	return through(), through()
}

// transactionCounts counts the transactions of a route, and the ones among them that write.
type transactionCounts struct{ all, writes atomic.Int64 }

// countedRoute returns a route of lib/pq to a new database.
func countedRoute(t *testing.T) (route, *transactionCounts) {
	source := testinbox.NewSource(t, "postgres")
	server := address.FindStringSubmatch(source)[1]

	counts := new(transactionCounts)
	proxy := faultproxy.NewIntercepting(t, server, faultproxy.Postgres, func(r faultproxy.Request) faultproxy.Decision {
		if r.Name == "BEGIN" || !strings.HasPrefix(r.Text, "BEGIN") { // the text begins with the transaction's first statement
			counts.all.Add(1)
		}
		if r.Durable {
			counts.writes.Add(1)
		}
		return faultproxy.Decision{}
	})

	return route{proxy, "pq", strings.Replace(source, server, proxy.Addr(), 1)}, counts
}

func (c *transactionCounts) inAnIdleMinute(t *testing.T) (all, writes int64) {
	time.Sleep(inbox.ReportEvery + settling)
	c.all.Store(0)
	c.writes.Store(0)
	time.Sleep(time.Minute)

	all = c.all.Load()
	writes = c.writes.Load()
	t.Logf("%d transactions in a minute, of which %d write", all, writes)

	return all, writes
}

func (r route) database(t *testing.T) inbox.Database {
	if r.driver == "pgx" {
		pool, err := pgxpool.New(t.Context(), r.source)
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		return pgxinbox.Database(pool, pgxinbox.Config{})
	}

	db, err := sql.Open(drivers[r.driver], r.source)
	testkit.Must(t, err)
	t.Cleanup(func() { db.Close() })
	db.SetMaxIdleConns(32)
	if r.driver == "mariadb" {
		return mysqlinbox.Database(db, mysqlinbox.Config{})
	}

	return pginbox.Database(db, pginbox.Config{})
}

// idleService is a service. Without ordered handlers it is the README's program, and with them it has every feature.
type idleService struct {
	name, broker string
	ordered      int
	handled      chan time.Time
}

func newIdleService(name, broker string, ordered int) idleService {
	return idleService{name, broker, ordered, make(chan time.Time, 100)}
}

func (s idleService) topic(name any) service.Topic[int] {
	return service.Topic[int]{Name: fmt.Sprint(s.name, ".", name)}
}

// start runs an instance.
func (s idleService) start(t *testing.T, r route) *service.App {
	c := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day, Logger: new(testkit.Log).Logger()}
	if s.ordered > 0 {
		c.KeepSent = service.Day
	}
	app, err := service.Open(t.Context(), r.database(t), s.broker, c)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, app.Close()) })

	handle := func(context.Context, int) error {
		s.handled <- time.Now()
		return nil
	}
	service.Handle(app, s.topic("plain"), handle, service.Options{})
	for n := range s.ordered {
		topic := s.topic(n)
		topic.Group = func(int) string { return "all" }
		service.Handle(app, topic, handle, service.Options{Order: &order.Config{}})
	}
	if s.ordered > 0 {
		service.HandleCall(app, s.topic("call"), service.Topic[int]{}, func(context.Context, int) (int, error) { return 0, nil },
			calls.Config{MayRepeat: true}, service.Options{})
		app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "ada" }})(http.NotFoundHandler())
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
			return s.topic("plain").PublishAt(ctx, app, time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC), "far", 0)
		}))
	}

	testkit.Serve(t, app)
	testkit.Until(t, "a relay leads", func() bool {
		target, err := app.Outbox().Target(t.Context())
		return err == nil && target != ""
	})

	return app
}

// publish commits an event, and returns the time until it is handled.
func (s idleService) publish(t *testing.T, app *service.App) time.Duration {
	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return s.topic("plain").Publish(ctx, app, 1) }))
	committed := time.Now()

	return (<-s.handled).Sub(committed)
}

// checkRates counts the round trips of a leader and a standby. Load only lowers them, or swaps the roles at the start.
func checkRates(t *testing.T, leader, standby route, limit float64) {
	time.Sleep(inbox.ReportEvery + settling) // the first heartbeat after a message records that its consumer works
	began, before := time.Now(), []int64{leader.RoundTrips(), standby.RoundTrips()}
	time.Sleep(time.Minute) // the periods of the background work divide it

	for i, r := range []route{leader, standby} {
		role, rate := []string{"leader", "standby"}[i], float64(r.RoundTrips()-before[i])/time.Since(began).Seconds()
		if t.Logf("%s: %.1f round trips/s", role, rate); rate > limit {
			t.Errorf("the idle %s makes more than %g round trips a second", role, limit)
		}
	}
}
