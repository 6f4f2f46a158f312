package pgxinbox_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// TestRoundTrips counts on the wire how often a message waits for the database, in all modes of pgx.
func TestRoundTrips(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, mode := range modes {
		t.Run(mode.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				proxy, box := throughProxy(t, mode)
				do := func(want inbox.Outcome, fn func(context.Context) error) func(key string) {
					return func(key string) {
						if out, err := box.Do(t.Context(), inbox.Claim{Consumer: "c", Key: key, Fingerprint: inbox.Fingerprint([]byte(key))}, fn); out != want {
							t.Fatalf("%s: %s, %v", key, out, err)
						}
					}
				}
				do(inbox.Processed, none)("warm")
				do(inbox.Duplicate, none)("warm")
				sqltest.Trips(t, proxy.Trips, []sqltest.Trip{
					{Name: "new message: BEGIN and claim, COMMIT", Key: "a", Want: 2, Do: do(inbox.Processed, none)},
					{Name: "with three statements of the handler", Key: "b", Want: 5, Do: do(inbox.Processed, three)},
					{Name: "duplicate, with a lookup", Key: "a", Want: 3, Do: do(inbox.Duplicate, none)},
					{Name: "failed", Key: "c", Want: 2, Do: do(inbox.Failed, func(context.Context) error { return errors.New("no") })},
				})
			})
		})
	}
}

func TestWithoutShortcutsQueuedWritesGoBeforeCommit(t *testing.T) {
	t.Parallel()
	pool, err := pgxpool.New(t.Context(), testkit.NewPostgresDatabase(t))
	testkit.Must(t, err)
	t.Cleanup(pool.Close)
	migrate(t, pool, pgxinbox.Config{})
	box := openOn(t, pool, pgxinbox.Config{Config: inbox.Config{NoShortcuts: true}})
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "c", Service: "shop"}))
	_, err = pool.Exec(t.Context(), "CREATE TABLE seats (id int PRIMARY KEY)")
	testkit.Must(t, err)

	book := func(ctx context.Context) error { return pgxinbox.Queue(ctx, "INSERT INTO seats VALUES ($1)", 1) }
	if out, err := box.Do(t.Context(), inbox.Claim{Consumer: "c", Key: "first"}, book); out != inbox.Processed {
		t.Fatalf("%s, %v", out, err)
	}
	out, err := box.Do(t.Context(), inbox.Claim{Consumer: "c", Key: "second"}, book)
	if out != inbox.Failed || !strings.Contains(fmt.Sprint(err), "not committed: queued write") {
		t.Errorf("a queued write that fails: %s, %v", out, err)
	}
}

func three(ctx context.Context) error {
	tx, err := pgxinbox.Tx(ctx)
	if err != nil {
		return err
	}
	for range 3 {
		if _, err := tx.Exec(ctx, "SELECT 1"); err != nil {
			return err
		}
	}
	return nil
}

// throughProxy returns an inbox that reaches its database through one connection.
func throughProxy(t *testing.T, mode pgx.QueryExecMode) (*inboxtest.Proxy, *inbox.Inbox) {
	t.Helper()
	u, err := url.Parse(testkit.NewPostgresDatabase(t))
	if err != nil {
		t.Fatal("parse the server's URL")
	}
	proxy := inboxtest.NewProxy(t, u.Host)
	u.Host = proxy.Addr()
	config, err := pgxpool.ParseConfig(u.String())
	if err != nil {
		t.Fatal("parse the proxy's URL")
	}
	config.MaxConns = 1
	config.ConnConfig.DefaultQueryExecMode = mode
	config.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return false } // it would be counted
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	migrate(t, pool, pgxinbox.Config{})
	box := openOn(t, pool, pgxinbox.Config{})
	if err := box.Register(t.Context(), inbox.Consumer{Name: "c", Service: "shop"}); err != nil {
		t.Fatal(err)
	}
	return proxy, box
}
