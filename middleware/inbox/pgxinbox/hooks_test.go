package pgxinbox_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"log/slog"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// tracedConnector wraps a connector as instrumentation does.
type tracedConnector struct{ driver.Connector }

func TestOpenWarnsOfAHookThatMaySetTheTenant(t *testing.T) {
	t.Parallel()
	url := testkit.NewPostgresDatabase(t)
	poolWith := func(edit func(*pgxpool.Config)) *pgxpool.Pool {
		config, err := pgxpool.ParseConfig(url)
		testkit.Must(t, err)
		edit(config)
		pool, err := pgxpool.NewWithConfig(t.Context(), config)
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		return pool
	}
	native := func(pool *pgxpool.Pool) inbox.Database { return pgxinbox.Database(pool, pgxinbox.Config{}) }
	adapted := func(db *sql.DB) inbox.Database { return pginbox.Database(db, pginbox.Config{}) }

	hook := func(context.Context, *pgx.Conn) error { return nil }
	connects := poolWith(func(c *pgxpool.Config) { c.AfterConnect = hook })
	prepares := poolWith(func(c *pgxpool.Config) {
		c.PrepareConn = func(context.Context, *pgx.Conn) (bool, error) { return true, nil }
	})
	acquires := poolWith(func(c *pgxpool.Config) {
		c.BeforeAcquire = func(context.Context, *pgx.Conn) bool { return true } //nolint:staticcheck // users still have it
	})
	config := *connects.Config().ConnConfig
	resets := stdlib.GetConnector(config, stdlib.OptionResetSession(hook))
	resets2 := stdlib.Options2{ResetSession: hook}
	newPool2 := func(options pgxpool.Options) *pgxpool.Pool {
		pool, err := pgxpool.New2(t.Context(), url, options)
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		return pool
	}
	prepares2 := newPool2(pgxpool.Options{PrepareConn: prepares.Config().PrepareConn})
	testkit.Must(t, pgxinbox.Migrate(t.Context(), connects, pgxinbox.Config{}))

	for name, c := range map[string]struct {
		db      inbox.Database
		allowed bool
		hook    string
	}{
		"PrepareConn":               {db: native(prepares), hook: "PrepareConn"},
		"BeforeAcquire":             {db: native(acquires), hook: "BeforeAcquire"},
		"AfterConnect":              {db: native(connects)},
		"allowed":                   {db: native(prepares), allowed: true},
		"adapter on a pool":         {db: adapted(stdlib.OpenDBFromPool(prepares)), hook: "PrepareConn"},
		"adapter with ResetSession": {db: adapted(sql.OpenDB(resets)), hook: "OptionResetSession"},
		"adapter in a wrapper":      {db: adapted(sql.OpenDB(&tracedConnector{resets})), hook: "OptionResetSession"},
		"adapter with AfterConnect": {db: adapted(stdlib.OpenDB(config, stdlib.OptionAfterConnect(hook)))},
		"adapter by name":           {db: adapted(testkit.Pool(t, "pgx", url))},
		"adapter allowed":           {db: adapted(sql.OpenDB(resets)), allowed: true},
		"New2":                      {db: native(newPool2(pgxpool.Options{}))},
		"New2 with PrepareConn":     {db: native(prepares2), hook: "PrepareConn"},
		"OpenDB2":                   {db: adapted(stdlib.OpenDB2(url, stdlib.Options2{}))},
		"OpenDB2 with ResetSession": {db: adapted(stdlib.OpenDB2(url, resets2)), hook: "OptionResetSession"},
		"GetConnector2, wrapped":    {db: adapted(sql.OpenDB(&tracedConnector{stdlib.GetConnector2(url, stdlib.Options2{})}))},
	} {
		t.Run(name, func(t *testing.T) {
			defer c.db.Pool.Close()
			log := &testkit.Log{Level: slog.LevelWarn}
			_, err := c.db.Open(t.Context(), inbox.Config{Logger: log.Logger(), AllowPoolHooks: c.allowed})
			testkit.Must(t, err)

			want := 0
			if c.hook != "" {
				want = 1
				testkit.Says(t, log.String(), "hook="+c.hook, "databases.md#row-level-security", "AllowPoolHooks")
			}
			if log.Count("level=WARN") != want {
				t.Errorf("want %d warnings, and the log is:\n%s", want, log)
			}
		})
	}
}
