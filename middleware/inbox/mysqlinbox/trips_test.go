package mysqlinbox_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

// TestRoundTrips counts on the wire how often a message waits for the database.
func TestRoundTrips(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	direct := testkit.NewMariaDBDatabase(t)
	if err := mysqlinbox.Migrate(t.Context(), openDB(t, direct), mysqlinbox.Config{}); err != nil {
		t.Fatal(err)
	}
	for i, want := range []struct{ writes, argument, nothing, duplicate, failed int }{
		{3, 3, 2, 4, 2}, // settings, BEGIN, claim and savepoint; the handler's statement; proof, COMMIT and settings
		{3, 3, 2, 4, 2},
		{7, 8, 6, 7, 6}, // MySQL sends each by itself, and no proof after statements that have succeeded
		{5, 6, 4, 5, 4}, // with DSN and autocommit=0, there are no settings
	} {
		v := variants[i]
		t.Run(v.name, func(t *testing.T) {
			if !v.plain {
				needMariaDB(t)
			}
			synctest.Test(t, func(t *testing.T) {
				proxy, proxied := proxyTo(t, direct)
				// These are the counts without handing on, which changes them for MySQL's statements.
				noShortcuts := v.plain && sqldb.HandOnForced(openDB(t, direct))
				if noShortcuts { // a transaction of the driver needs the proof after any statement
					want.writes++
					want.argument++
				}
				box, db := v.open(t, proxied, mysqlinbox.Config{Config: inbox.Config{NoShortcuts: noShortcuts}})
				db.SetMaxOpenConns(1)
				if err := box.Register(t.Context(), inbox.Consumer{Name: v.name, Service: "shop"}); err != nil {
					t.Fatal(err)
				}
				do := func(fn func(context.Context) error) func(key string) {
					return func(key string) { _, _ = box.Do(t.Context(), inbox.Claim{Consumer: v.name, Key: key}, fn) }
				}
				with := func(ctx context.Context) error {
					tx, err := inbox.Tx(ctx)
					if err == nil {
						_, err = tx.ExecContext(ctx, "SELECT ?", 1)
					}
					return err
				}
				for _, key := range []string{"warm", "warmer", "warmest"} { // a shortcut prepares the statement
					do(with)(key)
				}
				sqltest.Trips(t, proxy.Trips, []sqltest.Trip{
					{Name: "with an argument", Key: "d", Want: want.argument, Do: do(with)},
					{Name: "new message with one statement", Key: "a", Want: want.writes, Do: do(sqltest.Sends("SELECT 1"))},
					{Name: "new message whose handler sends nothing", Key: "b", Want: want.nothing, Do: do(none)},
					{Name: "duplicate, with a lookup", Key: "a", Want: want.duplicate, Do: do(none)},
					{Name: "failed", Key: "c", Want: want.failed, Do: do(func(context.Context) error { return errors.New("no") })},
				})
			})
		})
	}
}
