// Package testinbox has an inbox on each database, for tests of what is built on inboxes.
package testinbox

import (
	"database/sql"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq" // driver "postgres"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

var shop = inbox.Config{Service: "shop"}

// Databases make a database that has only the tables of an inbox, and return it with that inbox.
var Databases = map[string]func(t testing.TB) (*sql.DB, *inbox.Inbox, error){
	"lib/pq":  onDriver("postgres"),
	"mariadb": onDriver("mysql"),
	"sqlite":  onDriver("sqlite"),
	"pgx": func(t testing.TB) (*sql.DB, *inbox.Inbox, error) {
		pool, err := pgxpool.New(t.Context(), NewMigratedSource(t, "pgx", "inbox"))
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		db := stdlib.OpenDBFromPool(pool)
		t.Cleanup(func() { testkit.Must(t, db.Close()) })
		box, err := pgxinbox.Open(t.Context(), pool, pgxinbox.Config{Config: shop})
		return db, box, err
	},
}

func onDriver(driver string) func(testing.TB) (*sql.DB, *inbox.Inbox, error) {
	return func(t testing.TB) (*sql.DB, *inbox.Inbox, error) {
		db := Open(t, driver, NewMigratedSource(t, driver, "inbox"))
		box, err := Inbox(t, driver, db, shop)
		return db, box, err
	}
}

// Each runs a test for each name in Databases, side by side. Under -short, it takes a sample of one.
func Each(t *testing.T, test func(t *testing.T, database string)) {
	for database := range testkit.SampleMap(t, Databases) {
		t.Run(database, func(t *testing.T) {
			t.Parallel()
			test(t, database)
		})
	}
}

// New makes one of Databases.
func New(t testing.TB, database string) (*sql.DB, *inbox.Inbox) {
	t.Helper()
	db, box, err := Databases[database](t)
	testkit.Must(t, err)
	return db, box
}

// NewSource makes an empty database for a driver of database/sql, and returns its URL or data source name.
func NewSource(t testing.TB, driver string) string {
	t.Helper()
	switch driver {
	case "mysql":
		return testkit.NewMariaDBDatabase(t)
	case "sqlite":
		return sqliteinbox.DSN(filepath.Join(t.TempDir(), "test.db"))
	}
	return testkit.NewPostgresDatabase(t)
}

// Open returns a pool that keeps enough connections for many workers, and is closed at the end of the test.
func Open(t testing.TB, driver, dsn string) *sql.DB {
	t.Helper()
	db := testkit.StrictPool(t, driver, dsn)
	db.SetMaxIdleConns(32)
	return db
}

// Migrate creates the inbox's tables through a pool of that driver.
func Migrate(t testing.TB, driver string, db *sql.DB) error {
	switch driver {
	case "mysql":
		return mysqlinbox.Migrate(t.Context(), db, mysqlinbox.Config{})
	case "sqlite":
		return sqliteinbox.Migrate(t.Context(), db, sqliteinbox.Config{})
	}
	return pginbox.Migrate(t.Context(), db, pginbox.Config{})
}

// Inbox opens the inbox on a pool of that driver.
func Inbox(t testing.TB, driver string, db *sql.DB, c inbox.Config) (*inbox.Inbox, error) {
	switch driver {
	case "mysql":
		return mysqlinbox.Open(t.Context(), db, mysqlinbox.Config{Config: c})
	case "sqlite":
		return sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{Config: c})
	}
	return pginbox.Open(t.Context(), db, pginbox.Config{Config: c})
}
