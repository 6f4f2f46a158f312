package shop

import (
	"context"
	"database/sql"
	"path/filepath"
	"testing"

	"github.com/go-sql-driver/mysql"
	_ "github.com/lib/pq" // driver "postgres"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// Drivers name the databases.
var Drivers = []string{"postgres", "mysql", "sqlite"}

// Database is a pool, and how it was opened.
type Database struct {
	Driver, DSN string
	DB          *sql.DB
}

// NewDatabase creates an empty one.
func NewDatabase(t testing.TB, driver string) Database {
	t.Helper()
	var dsn string
	switch driver {
	case "postgres":
		dsn = testkit.NewPostgresDatabase(t)
	case "mysql":
		dsn = testkit.NewMariaDBDatabase(t)
	default:
		dsn = sqliteinbox.DSN(filepath.Join(t.TempDir(), "shop.db"))
	}

	db, err := sql.Open(driver, dsn)
	Must(t, err)
	t.Cleanup(func() { db.Close() })
	return Database{driver, dsn, db}
}

// Load runs the statements of a dump. It uses a connection of its own, because a dump changes the settings of its session.
func (d Database) Load(t testing.TB, dump []byte) {
	t.Helper()
	dsn := d.DSN
	if d.Driver == "mysql" {
		config, err := mysql.ParseDSN(dsn)
		Must(t, err)
		config.MultiStatements = true
		dsn = config.FormatDSN()
	}

	db, err := sql.Open(d.Driver, dsn)
	Must(t, err)
	defer db.Close()
	_, err = db.Exec(testkit.PortableDump(dump))
	Must(t, err)
}

// MigrateInbox calls Migrate of the database's store.
func (d Database) MigrateInbox(ctx context.Context) error {
	switch d.Driver {
	case "postgres":
		return pginbox.Migrate(ctx, d.DB, pginbox.Config{})
	case "mysql":
		return mysqlinbox.Migrate(ctx, d.DB, mysqlinbox.Config{})
	default:
		return sqliteinbox.Migrate(ctx, d.DB, sqliteinbox.Config{})
	}
}

// OpenInbox calls Open of the database's store.
func (d Database) OpenInbox(ctx context.Context) (*inbox.Inbox, error) {
	c := inbox.Config{Service: "shop"}
	switch d.Driver {
	case "postgres":
		return pginbox.Open(ctx, d.DB, pginbox.Config{Config: c})
	case "mysql":
		return mysqlinbox.Open(ctx, d.DB, mysqlinbox.Config{Config: c})
	default:
		return sqliteinbox.Open(ctx, d.DB, sqliteinbox.Config{Config: c})
	}
}

// ForService returns d as package service takes it.
func (d Database) ForService() inbox.Database {
	switch d.Driver {
	case "postgres":
		return pginbox.Database(d.DB, pginbox.Config{})
	case "mysql":
		return mysqlinbox.Database(d.DB, mysqlinbox.Config{})
	default:
		return sqliteinbox.Database(d.DB, sqliteinbox.Config{})
	}
}

// Column returns the values of a query that has one column.
func (d Database) Column(t testing.TB, query string) (values []string) {
	t.Helper()
	rows, err := d.DB.Query(query)
	Must(t, err)
	defer rows.Close()

	for rows.Next() {
		var v string
		Must(t, rows.Scan(&v))
		values = append(values, v)
	}
	Must(t, rows.Err())
	return values
}
