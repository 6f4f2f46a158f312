package pginbox_test

import (
	"context"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// TestRoundTrips counts on the wire how often a message waits for the database.
func TestRoundTrips(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		driver, parameters string
		own                int // besides those of the handler
		argument           int // of a statement with an argument
	}{
		{"postgres", "", 3, 2},                       // BEGIN; settings and claim; COMMIT
		{"postgres", "&binary_parameters=yes", 3, 1}, // the same
		{"pgx", "", 4, 1},                            // BEGIN; settings; claim; COMMIT
	} {
		t.Run(c.driver+c.parameters, func(t *testing.T) {
			direct := testkit.NewPostgresDatabase(t)
			proxy, proxied := proxyTo(t, direct)
			boxOn(t, c.driver, direct, pginbox.Config{})
			db := open(t, c.driver, proxied+c.parameters)
			db.SetMaxOpenConns(1)
			box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
			if err != nil {
				t.Fatal(err)
			}
			if err := box.Register(t.Context(), inbox.Consumer{Name: "c"}); err != nil {
				t.Fatal(err)
			}
			with := func(ctx context.Context) error {
				tx, err := inbox.Tx(ctx)
				if err != nil {
					return err
				}
				_, err = tx.ExecContext(ctx, "SELECT $1::int", 1)
				return err
			}
			raw := func(ctx context.Context) error {
				tx, err := inbox.SQLTx(ctx)
				if err != nil {
					return err
				}
				_, err = tx.ExecContext(ctx, "SELECT 1")
				return err
			}
			do := func(fn func(context.Context) error) func(key string) {
				return func(key string) { _, _ = box.Do(t.Context(), claim(key), fn) }
			}
			for _, key := range []string{"warm", "warm", "warmer"} { // pgx describes a statement the first time
				do(with)(key)
			}
			sqltest.Trips(t, proxy.Trips, []sqltest.Trip{
				{Name: "new message", Key: "a", Want: c.own, Do: do(nothing)},
				{Name: "with one statement", Key: "b", Want: c.own + 1, Do: do(sqltest.Sends("SELECT 1"))},
				{Name: "with an argument", Key: "d", Want: c.own + c.argument, Do: do(with)},
				{Name: "with its *sql.Tx, so with a proof", Key: "e", Want: c.own + 2, Do: do(raw)},
				{Name: "duplicate, with a lookup", Key: "a", Want: c.own + 1, Do: do(nothing)},
				{Name: "failed", Key: "c", Want: c.own, Do: do(func(context.Context) error { return errors.New("no") })},
			})
		})
	}
}
