package service_test

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheStoresOptionAcceptsLossOnCrashForAllTables(t *testing.T) {
	t.Parallel()

	// This function comes before the server's own, and answers as Neon does.
	dsn := testkit.NewPostgresDatabase(t) + "&search_path=public,pg_catalog"
	neon := testinbox.Open(t, "postgres", dsn)
	_, err := neon.Exec(`CREATE FUNCTION current_setting(text) RETURNS text LANGUAGE sql
		AS $$ SELECT CASE $1 WHEN 'fsync' THEN 'off' ELSE pg_catalog.current_setting($1) END $$`)
	testkit.Must(t, err)
	pool, err := pgxpool.New(t.Context(), dsn)
	testkit.Must(t, err)
	t.Cleanup(pool.Close)
	file := testinbox.Open(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "shop.db"))+"&_pragma=synchronous(OFF)")

	for _, allow := range []bool{false, true} {
		for name, db := range map[string]inbox.Database{
			"pginbox":     pginbox.Database(neon, pginbox.Config{AllowLossOnCrash: allow}),
			"pgxinbox":    pgxinbox.Database(pool, pgxinbox.Config{AllowLossOnCrash: allow}),
			"sqliteinbox": sqliteinbox.Database(file, sqliteinbox.Config{AllowLossOnPowerFailure: allow}),
		} {
			app, err := service.Open(t.Context(), db, service.InProcess, service.Config{
				Name: "shop", Migrate: true, Logger: slog.New(slog.DiscardHandler),
			})
			if err == nil {
				testkit.Must(t, app.Close())
			}
			if (err == nil) != allow || err != nil && !strings.Contains(err.Error(), "set AllowLossOn") {
				t.Errorf("%s, allowed %t: %v", name, allow, err)
			}
		}
	}
}
