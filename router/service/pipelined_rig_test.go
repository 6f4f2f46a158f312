package service_test

import (
	"context"
	"database/sql"
	"net/url"
	"strconv"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// pipelined is a service on pgx that does not run, so its events stay in the outbox. That refuses the body "bad".
type pipelined struct {
	*service.App

	t     *testing.T
	db    *sql.DB // beside the proxy
	pool  *pgxinbox.Pool
	proxy *inboxtest.Proxy
	keys  int
}

var rawEvents = service.Topic[[]byte]{Name: "events"}

// openPipelined reaches the database through the URL via.
func openPipelined(t *testing.T, database, via string, c service.Config) *pipelined {
	u, err := url.Parse(via)
	testkit.Must(t, err)
	p := &pipelined{t: t, db: testkit.Pool(t, "pgx", database), proxy: inboxtest.NewProxy(t, u.Host)}
	u.Host = p.proxy.Addr()

	config, err := pgxpool.ParseConfig(u.String())
	testkit.Must(t, err)
	config.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return false } // it would be counted
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	testkit.Must(t, err)
	t.Cleanup(pool.Close)

	c.Name, c.Keep, c.Logger = "shop", 7*service.Day, new(testkit.Log).Logger()
	p.App = open(t, pgxinbox.Database(pool, pgxinbox.Config{}), service.InProcess, c)
	p.pool = pgxinbox.DB(pool, inbox.DBConfig{Lenient: true})
	testkit.Must(t, p.Inbox().Register(t.Context(), inbox.Consumer{Name: "c"}))
	testkit.Exec(t, p.db, "CREATE TABLE stock AS SELECT 0 AS n")
	testkit.Exec(t, p.db, "ALTER TABLE sekali_outbox ADD CHECK (payload <> 'bad')")

	p.commits("first", func(ctx context.Context) error { return p.publish(ctx, "first") }) // it checks the database
	return p
}

func (p *pipelined) publish(ctx context.Context, body string) error {
	return rawEvents.Publish(ctx, p.App, []byte(body))
}

func (p *pipelined) update(ctx context.Context) error {
	_, err := p.pool.Exec(ctx, "UPDATE stock SET n = n + $1", 1)
	return err
}

func (p *pipelined) claim() inbox.Claim {
	p.keys++
	return inbox.Claim{Consumer: "c", Key: strconv.Itoa(p.keys)}
}

func (p *pipelined) do(handler func(ctx context.Context) error) error {
	_, err := p.Inbox().Do(p.t.Context(), p.claim(), handler)
	return err
}

// take empties the outbox, and returns the bodies in their order.
func (p *pipelined) take() (bodies string) {
	p.t.Helper()
	testkit.Must(p.t, p.db.QueryRow("WITH d AS (DELETE FROM sekali_outbox RETURNING id, payload) "+
		"SELECT coalesce(string_agg(convert_from(payload, 'UTF8'), ' ' ORDER BY id), '') FROM d").Scan(&bodies))

	return bodies
}

func (p *pipelined) commits(want string, handler func(ctx context.Context) error) {
	p.t.Helper()
	if err, got := p.do(handler), p.take(); err != nil || got != want {
		p.t.Errorf("the outbox has %.80q, want %.80q: %v", got, want, err)
	}
}

// trips checks the usual round trips of a call. Others prepare statements, or meet a heartbeat: each of its 30 or
// so round trips can fall into another call.
func (p *pipelined) trips(want int, call func()) {
	p.t.Helper()
	samples := make([]int, 48)
	for i := range samples {
		before := p.proxy.Trips()
		call()
		samples[i] = p.proxy.Trips() - before
	}

	if got := testkit.LowerQuartile(samples); got != want {
		p.t.Errorf("%d round trips, want %d: %v", got, want, samples)
	}
}
