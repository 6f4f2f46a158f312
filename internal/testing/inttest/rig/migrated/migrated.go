// Package migrated prepares a database as a team with its own migration tool does: "sekali migrate --print" writes the
// files, the real tool applies them as the owner, and the services get a role that has only the printed grants.
package migrated

import (
	"database/sql"
	"errors"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/golang-migrate/migrate/v4"
	_ "github.com/golang-migrate/migrate/v4/database/mysql"    // for its URLs
	_ "github.com/golang-migrate/migrate/v4/database/postgres" // for its URLs
	_ "github.com/golang-migrate/migrate/v4/database/sqlite"   // for its URLs
	_ "github.com/golang-migrate/migrate/v4/source/file"       // for its URLs
	"github.com/pressly/goose/v3"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Setup says how the database is made.
type Setup struct {
	// Tool is "goose" or "golang-migrate".
	Tool string
	// Dialect is "postgres", "mysql" or "sqlite".
	Dialect string
	// Previous begins with the recording of the previous schema, without the tables that were optional in it.
	Previous bool
	// Schema is PostgreSQL's schema for Sekali's tables. Only the role has it on its search path, behind public.
	Schema string
}

// Database has been migrated.
type Database struct {
	// Owner is a pool of the user who ran the tool.
	Owner *sql.DB
	// Role is the name of the services' role, and DSN logs in as it. SQLite has no roles, so its DSN is the file.
	Role, DSN string

	cli string
}

// previousSchema is the release of sqldb.LastPartialVersion, with which the printed files begin.
const previousSchema = "b0b24ad7"

// optional lists the tables that a service of that release could lack.
var optional = []string{
	"sekali_calls", "sekali_order_held", "sekali_order_groups", "sekali_responses", "sekali_sent", "sekali_subscriptions",
	"sekali_receipts", "sekali_restores", "sekali_queued", "sekali_offsets", "sekali_turns", "sekali_lane_locks",
}

// CLI compiles the command sekali of the checkout.
func CLI(t *testing.T) string { return release.CLI(t, release.Checkout) }

// New makes a database. cli is the result of CLI.
func New(t *testing.T, cli string, s Setup) *Database {
	owner := newSource(t, s.Dialect)
	if s.Previous {
		restore(t, s.Dialect, owner)
	}

	d := &Database{Owner: testkit.Pool(t, s.Dialect, owner), DSN: owner, cli: cli}
	dir := t.TempDir()
	args := []string{"migrate", "--print", "--dialect", s.Dialect, "--dir", dir, "--format", s.Tool}
	if s.Dialect != "sqlite" {
		d.createRole(t, s)
		args = append(args, "--grant", d.Role)
	}
	if s.Schema != "" {
		args = append(args, "--schema", s.Schema)
	}
	d.Run(t, args...)

	if s.Tool == "goose" {
		applyWithGoose(t, s.Dialect, d.Owner, dir)
	} else {
		applyWithMigrate(t, s.Dialect, owner, dir)
	}
	return d
}

// Run runs the CLI as the role. It must exit with status 0.
func (d *Database) Run(t *testing.T, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), d.cli, args...)
	cmd.Env = []string{"SEKALI_INBOX=" + d.DSN}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("sekali %q: %v\n%s", args, err, out)
	}
}

func newSource(t *testing.T, dialect string) string {
	switch dialect {
	case "postgres":
		return testkit.NewPostgresDatabase(t)
	case "mysql":
		return testkit.NewMariaDBDatabase(t)
	}
	return filepath.Join(t.TempDir(), "shop.db")
}

func restore(t *testing.T, dialect, dsn string) {
	const testdata = "../../upgrade/formats/testdata" // from the folder of a test
	dump, err := os.ReadFile(filepath.Join(testdata, previousSchema, dialect+".sql"))
	testkit.Must(t, err)

	if dialect == "mysql" {
		c, err := mysql.ParseDSN(dsn)
		testkit.Must(t, err)
		c.MultiStatements = true
		dsn = c.FormatDSN()
	}
	testkit.Exec(t, testkit.Pool(t, dialect, dsn), testkit.PortableDump(dump))

	db := testkit.Pool(t, dialect, dsn) // a dump changes the settings of its session
	for _, table := range optional {
		testkit.Exec(t, db, "DROP TABLE IF EXISTS "+table)
	}
}

// createRole replaces the DSN. The role's name is also its password.
func (d *Database) createRole(t *testing.T, s Setup) {
	d.Role = testkit.RoleName(t)
	if s.Dialect == "mysql" {
		testkit.Exec(t, d.Owner, "CREATE USER "+d.Role+" IDENTIFIED BY '"+d.Role+"'")
		t.Cleanup(func() { testkit.Exec(t, d.Owner, "DROP USER "+d.Role) })

		c, err := mysql.ParseDSN(d.DSN)
		testkit.Must(t, err)
		c.User = d.Role
		c.Passwd = d.Role
		d.DSN = c.FormatDSN()
		return
	}

	testkit.Exec(t, d.Owner, "CREATE ROLE "+d.Role+" LOGIN PASSWORD '"+d.Role+"'",
		"REVOKE CREATE ON SCHEMA public FROM PUBLIC") // the default since PostgreSQL 15
	t.Cleanup(func() { testkit.Exec(t, d.Owner, "DROP OWNED BY "+d.Role, "DROP ROLE "+d.Role) })
	if s.Schema != "" {
		testkit.Exec(t, d.Owner, "ALTER ROLE "+d.Role+` SET search_path = public, "`+s.Schema+`"`)
	}

	u, err := url.Parse(d.DSN)
	testkit.Must(t, err)
	u.User = url.UserPassword(d.Role, d.Role)
	d.DSN = u.String()
}

func applyWithGoose(t *testing.T, dialect string, db *sql.DB, dir string) {
	if dialect == "sqlite" {
		dialect = string(goose.DialectSQLite3)
	}

	provider, err := goose.NewProvider(goose.Dialect(dialect), db, os.DirFS(dir))
	testkit.Must(t, err)
	_, err = provider.Up(t.Context())
	testkit.Must(t, err)
}

func applyWithMigrate(t *testing.T, dialect, dsn, dir string) {
	if dialect != "postgres" {
		dsn = dialect + "://" + dsn
	}

	m, err := migrate.New("file://"+filepath.ToSlash(dir), dsn)
	testkit.Must(t, err)
	err = m.Up()
	testkit.Must(t, errors.Join(err, errors.Join(m.Close())))
}
