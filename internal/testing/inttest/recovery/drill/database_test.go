//go:build long

package drill

import (
	"bytes"
	"database/sql"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// The names of the drivers.
const postgres, mariadb, sqlite = "postgres", "mysql", "sqlite"

// database of a service. Its DSN is the one for the CLI.
type database struct {
	Driver string `json:"driver"`
	DSN    string `json:"dsn"`
}

func emptyDatabase(t *testing.T, driver string) database {
	switch driver {
	case postgres:
		return database{driver, testkit.NewPostgresDatabase(t)}
	case mariadb:
		return database{driver, testkit.NewMariaDBDatabase(t)}
	}

	return database{driver, filepath.Join(t.TempDir(), "shop.db")}
}

// newDatabase has the service's own tables. They have no unique key, so that a doubled effect shows.
func newDatabase(t *testing.T, driver string) database {
	d := emptyDatabase(t, driver)
	serial := map[string]string{postgres: "SERIAL", mariadb: "INT AUTO_INCREMENT", sqlite: "INTEGER"}[driver]
	testkit.Exec(t, d.pool(t), "CREATE TABLE closed (id INT PRIMARY KEY)",
		"CREATE TABLE effects (id "+serial+" PRIMARY KEY, ord INT NOT NULL, what VARCHAR(20) NOT NULL)")

	return d
}

func (d database) source() string {
	if d.Driver == sqlite {
		return sqliteinbox.DSN(d.DSN)
	}

	return d.DSN
}

func (d database) pool(t *testing.T) *sql.DB { return testkit.PoolOf(t, 1, d.Driver, d.source()) }

func (d database) forService() (inbox.Database, error) {
	db, err := sql.Open(d.Driver, d.source())
	if err != nil {
		return inbox.Database{}, err
	}
	db.SetMaxOpenConns(12)
	db.SetMaxIdleConns(12)

	switch d.Driver {
	case postgres:
		return pginbox.Database(db, pginbox.Config{}), nil
	case mariadb:
		return mysqlinbox.Database(db, mysqlinbox.Config{}), nil
	}

	return sqliteinbox.Database(db, sqliteinbox.Config{}), nil
}

// backUp takes a consistent backup while the service runs, and restores it to a new database.
func (d database) backUp(t *testing.T) database {
	to := emptyDatabase(t, d.Driver)
	switch d.Driver {
	case postgres:
		dump := runProgram(t, nil, "pg_dump", "--no-owner", d.DSN)
		runProgram(t, dump, "psql", "--quiet", "--set=ON_ERROR_STOP=1", "--single-transaction", to.DSN)
	case mariadb:
		copySnapshot(t, d.pool(t), to.pool(t))
	default:
		testkit.Exec(t, d.pool(t), "VACUUM INTO '"+to.DSN+"'")
	}

	return to
}

func runProgram(t *testing.T, input []byte, name string, args ...string) []byte {
	if _, err := exec.LookPath(name); err != nil {
		testkit.Missingf(t, "%s is missing: install postgresql-client", name)
	}

	var log bytes.Buffer
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), &log
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v: %s", name, err, &log)
	}

	return out
}

// copySnapshot does what mariadb-dump --single-transaction does. The server's package lacks that program.
func copySnapshot(t *testing.T, from, to *sql.DB) {
	testkit.Exec(t, from, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ", "START TRANSACTION WITH CONSISTENT SNAPSHOT")
	defer testkit.Exec(t, from, "COMMIT")

	for _, table := range selectAll(t, from, "SHOW TABLES") {
		name := table[0].String
		testkit.Exec(t, to, selectAll(t, from, "SHOW CREATE TABLE "+name)[0][1].String, "BEGIN")
		for _, row := range selectAll(t, from, "SELECT * FROM "+name) { //nolint:unqueryvet // a backup has all columns
			args := make([]any, len(row))
			for i, value := range row {
				args[i] = value
			}
			_, err := to.Exec("INSERT INTO "+name+" VALUES (?"+strings.Repeat(", ?", len(row)-1)+")", args...)
			testkit.Must(t, err)
		}
		testkit.Exec(t, to, "COMMIT")
	}
}

func selectAll(t *testing.T, db *sql.DB, query string) (all [][]sql.NullString) {
	t.Helper()
	rows, err := db.Query(query)
	testkit.Must(t, err)
	defer rows.Close()
	columns, err := rows.Columns()
	testkit.Must(t, err)

	for rows.Next() {
		row, into := make([]sql.NullString, len(columns)), make([]any, len(columns))
		for i := range row {
			into[i] = &row[i]
		}
		testkit.Must(t, rows.Scan(into...))
		all = append(all, row)
	}
	testkit.Must(t, rows.Err())

	return all
}
