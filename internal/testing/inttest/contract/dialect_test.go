package contract

import (
	"database/sql"
	"regexp"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// store is the kind of a service's database.
type store int

const (
	onPostgres store = iota
	onMariaDB
	onMySQL
)

// dialect has what differs between stores.
type dialect struct {
	driver      string
	newDatabase func(testing.TB) string
	database    func(*sql.DB, inbox.Config) inbox.Database
	host        *regexp.Regexp // its group finds the server in a DSN
	placeholder string         // replaces a match of placeholders

	// tables give effects no unique key, so that a doubled effect shows. A row in fixed is the deployment that cures
	// broken jobs.
	tables             []string
	lock, save, linger string
}

var dialects = map[store]dialect{
	onPostgres: {
		driver:      "postgres",
		newDatabase: func(t testing.TB) string { return testinbox.NewServiceSource(t, "postgres") },
		database: func(db *sql.DB, c inbox.Config) inbox.Database {
			return pginbox.Database(db, pginbox.Config{Config: c})
		},
		host: regexp.MustCompile(`//(?:[^/]*@)?([^/]+)`), placeholder: "$0",
		tables: []string{
			`CREATE TABLE effects (seq BIGSERIAL, at TIMESTAMPTZ DEFAULT clock_timestamp(),
				handler TEXT, id TEXT, grp TEXT, number INT, attempt INT, tenant TEXT, balance INT)`,
			"CREATE TABLE accounts (name TEXT PRIMARY KEY, balance INT)",
			"CREATE TABLE fixed (n INT)",
		},
		lock:   "SELECT pg_advisory_xact_lock(hashtext($1))",
		save:   "INSERT INTO accounts VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET balance = $2",
		linger: "SELECT pg_sleep(0.03)",
	},
	onMariaDB: mysqlDialect(testkit.NewMariaDBDatabase),
	onMySQL:   mysqlDialect(testkit.NewMySQLDatabase),
}

func mysqlDialect(newDatabase func(testing.TB) string) dialect {
	return dialect{
		driver: "mysql", newDatabase: newDatabase,
		database: func(db *sql.DB, c inbox.Config) inbox.Database {
			return mysqlinbox.Database(db, mysqlinbox.Config{Config: c})
		},
		host: regexp.MustCompile(`tcp\((.+?)\)`), placeholder: "?",
		tables: []string{
			`CREATE TABLE effects (seq SERIAL,
				handler TEXT, id TEXT, grp TEXT, number INT, attempt INT, tenant TEXT, balance INT)`,
			"CREATE TABLE accounts (name VARCHAR(20) PRIMARY KEY, balance INT)",
			"CREATE TABLE account_locks (name VARCHAR(20) PRIMARY KEY)",
			"CREATE TABLE fixed (n INT)",
		},
		lock:   "INSERT INTO account_locks VALUES (?) ON DUPLICATE KEY UPDATE name = name",
		save:   "INSERT INTO accounts VALUES (?, ?) ON DUPLICATE KEY UPDATE balance = VALUES(balance)",
		linger: "SELECT sleep(0.03)",
	}
}

var placeholders = regexp.MustCompile(`\$\d+`)

func (s store) dialect() dialect { return dialects[s] }

// bind rewrites a query that has each of its placeholders once, and in order.
func (s store) bind(query string) string {
	return placeholders.ReplaceAllString(query, s.dialect().placeholder)
}
