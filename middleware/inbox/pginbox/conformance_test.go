package pginbox_test

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib" // driver "pgx"
	_ "github.com/lib/pq"              // driver "postgres"
	"go.uber.org/goleak"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// drivers that pginbox works with, as database/sql knows them.
var drivers = []string{"postgres", "pgx"}

// eager after the name of a driver makes the first run of a consumer take a shortcut, too.
const eager = "-eager"

// suiteDrivers are those of the conformance suites.
var suiteDrivers = testkit.Size(drivers, append([]string{"postgres" + eager, "pgx" + eager}, drivers...))

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestInbox(t *testing.T) {
	t.Parallel()
	for _, name := range suiteDrivers {
		t.Run(name, func(t *testing.T) { conforms(t, name, pginbox.Config{}) })
	}
}

func conforms(t *testing.T, driver string, c pginbox.Config) {
	t.Helper()
	t.Parallel()
	inboxtest.Run(t, inboxtest.Config{
		Database:             func(t *testing.T) inboxtest.Database { return newDatabase(t, driver, c) },
		FailedStatementDooms: true,
		Variant:              c.Isolation != sql.LevelDefault,
		Refused:              []string{"SAVEPOINT sekali_claim", "ABORT", "/* x */ COMMIT", "PREPARE TRANSACTION 'x'"},
		Unseen:               []string{"; COMMIT"},
		Leftovers: []string{
			"SET search_path TO elsewhere", "SET ROLE pg_monitor", "SET client_encoding TO 'LATIN1'",
			"SET standard_conforming_strings TO off", "SET datestyle TO 'German'", "SET timezone TO 'America/St_Johns'", "SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY", "SET default_transaction_isolation TO 'serializable'",
		},
		Deadlock: "DO $$ BEGIN RAISE SQLSTATE '40P01'; END $$",
		Endless:  "SELECT pg_sleep(3600)",
		Earlier: func(column string, seconds int) string {
			return fmt.Sprintf("%s - interval '%d seconds'", column, seconds)
		},
	})
}

// newDatabase makes an empty database with the tables, and once more in the schema elsewhere.
func newDatabase(t *testing.T, driver string, c pginbox.Config) inboxtest.Database {
	t.Helper()
	url := testkit.NewPostgresDatabase(t)
	db := open(t, driver, url)
	exec(t, db, "CREATE SCHEMA elsewhere")
	for _, c.Table = range []string{"elsewhere.processed_messages", ""} {
		if err := pginbox.Migrate(t.Context(), db, c); err != nil {
			t.Fatal(err)
		}
	}
	return database(db, driver, url, c)
}

func database(db *sql.DB, driver, url string, c pginbox.Config) inboxtest.Database {
	d := inboxtest.SQL(db, func(t *testing.T, ic inbox.Config, maxConns int) *inbox.Inbox {
		t.Helper()
		db := open(t, driver, url)
		db.SetMaxOpenConns(maxConns)
		c := c
		c.Config = ic
		openInbox := pginbox.Open
		if strings.HasSuffix(driver, eager) {
			openInbox = pginbox.OpenEager
		}
		box, err := openInbox(t.Context(), db, c)
		if err != nil {
			t.Fatal(err)
		}
		return box
	})
	d.Waiting = func(ctx context.Context) (waiting bool, err error) {
		err = db.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock')`).Scan(&waiting)
		return waiting, err
	}
	return d
}

func open(t testing.TB, driver, url string) *sql.DB {
	t.Helper()
	db := testkit.StrictPool(t, strings.TrimSuffix(driver, eager), url)
	db.SetMaxIdleConns(10)
	return db
}

var exec = testkit.Exec
