package pginbox_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// TestRoundTrips counts on the wire how often a message waits for the database.
func TestRoundTrips(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, c := range []struct {
		driver, parameters string
		own                int // besides those of the handler; one more in a transaction of the driver
		argument           int // of a statement with an argument that is not kept prepared
	}{
		{"postgres", "", 2, 2},                       // BEGIN, settings and claim; COMMIT
		{"postgres", "&binary_parameters=yes", 2, 1}, // the same
		{"pgx", "", 3, 1},                            // BEGIN and settings; claim; COMMIT
	} {
		t.Run(c.driver+c.parameters, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				direct := testkit.NewPostgresDatabase(t)
				proxy, proxied := proxyTo(t, direct)
				boxOn(t, c.driver, direct, pginbox.Config{})
				exec(t, open(t, c.driver, direct), "CREATE TABLE stock (n int)")
				db := open(t, c.driver, proxied+c.parameters)
				box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
				if err != nil {
					t.Fatal(err)
				}
				db.SetMaxOpenConns(1)
				if err := box.Register(t.Context(), inbox.Consumer{Name: "c"}); err != nil {
					t.Fatal(err)
				}
				with := func(statement string) func(context.Context) error {
					return func(ctx context.Context) error {
						tx, err := inbox.Tx(ctx)
						if err == nil {
							_, err = tx.ExecContext(ctx, statement, 1)
						}
						return err
					}
				}
				kept, unkept := with("UPDATE stock SET n = n + $1"), with("SELECT $1::int")
				checked := func(ctx context.Context) error {
					tx, err := inbox.SQLTx(ctx)
					if err == nil {
						_, err = tx.ExecContext(ctx, "UPDATE stock SET n = n + $1", 1)
					}
					return err
				}
				raw := func(ctx context.Context) error {
					tx, err := inbox.UncheckedTx(ctx)
					if err != nil {
						return err
					}
					_, err = tx.ExecContext(ctx, "SELECT 1")
					return err
				}
				do := func(fn func(context.Context) error) func(key string) {
					return func(key string) { _, _ = box.Do(t.Context(), claim(key), fn) }
				}
				for _, key := range []string{"warm", "warm", "warmer", "warmest"} { // drivers and shortcuts prepare statements
					do(kept)(key)
					do(unkept)(key + " too")
				}
				sqltest.Trips(t, proxy.Trips, []sqltest.Trip{
					{Name: "new message", Key: "a", Want: c.own, Do: do(nothing)},
					{Name: "with one statement", Key: "b", Want: c.own + 1, Do: do(sqltest.Sends("SELECT 1"))},
					{Name: "with an argument", Key: "d", Want: c.own + c.argument, Do: do(unkept)},
					{Name: "with a kept statement", Key: "f", Want: c.own + 1, Do: do(kept)},
					{Name: "with a kept statement on SQLTx", Key: "h", Want: c.own + 1, Do: do(checked)},
					{Name: "duplicate, with a lookup", Key: "a", Want: c.own + 1, Do: do(nothing)},
					{Name: "failed", Key: "c", Want: c.own, Do: do(func(context.Context) error { return errors.New("no") })},
				})
				do(raw)("first to ask")
				sqltest.Trips(t, proxy.Trips, []sqltest.Trip{
					{Name: "with the unchecked *sql.Tx, so with a proof", Key: "e", Want: c.own + 3, Do: do(raw)},
					{Name: "new message of that consumer", Key: "g", Want: c.own + 1, Do: do(nothing)},
				})
			})
		})
	}
}
