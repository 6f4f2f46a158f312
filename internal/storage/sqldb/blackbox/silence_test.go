package blackbox

import (
	"context"
	"database/sql"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

// silenceLimits select the seconds after which the server ends the transaction of a silent client. 0 means never.
var silenceLimits = map[*sqldb.Dialect]string{
	sqldb.Postgres: "SELECT setting::int / 1000 FROM pg_settings WHERE name = 'idle_in_transaction_session_timeout'",
	sqldb.MySQL:    "SELECT @@wait_timeout",
}

// onEachServer gives the test a pool of one connection, whose session must have its old limit afterwards.
func onEachServer(t *testing.T, test func(t *testing.T, d *sqldb.Dialect, pool, other *sql.DB)) {
	t.Parallel()
	for driver, d := range map[string]*sqldb.Dialect{"pgx": sqldb.Postgres, "postgres": sqldb.Postgres, "mysql": sqldb.MySQL} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			source := testinbox.NewSource(t, driver)
			pool := testinbox.Open(t, driver, source)
			pool.SetMaxOpenConns(1)
			before := testkit.Count(t, pool, silenceLimits[d])

			test(t, d, pool, testinbox.Open(t, driver, source))
			if after := testkit.Count(t, pool, silenceLimits[d]); after != before {
				t.Errorf("the session's limit went from %d to %d s", before, after)
			}
		})
	}
}

func TestReadsAndWritesLimitTheSilenceOfTheirClient(t *testing.T) {
	onEachServer(t, func(t *testing.T, d *sqldb.Dialect, pool, _ *sql.DB) {
		testkit.Exec(t, pool, "CREATE TABLE sekali_calls (id INT)")
		db, err := sqldb.Open(t.Context(), pool, "sekali_calls")
		testkit.Must(t, err)

		var read, write int
		testkit.Must(t, db.Read(t.Context(), func(q *sqldb.Tx) { q.One([]any{&read}, silenceLimits[d]) }))
		testkit.Must(t, db.Write(t.Context(), func(q *sqldb.Tx) error {
			q.One([]any{&write}, silenceLimits[d])
			return nil
		}))
		if write == 0 || write > 61 {
			t.Errorf("a write may be silent for %d s, want a minute", write)
		}
		if d == sqldb.Postgres && read != write { // on MySQL, it would cost two round trips
			t.Errorf("a read may be silent for %d s, want %d", read, write)
		}
	})
}

// The first migration stops after an ALTER TABLE. With the tag long, it stays silent until the server has ended it.
func TestAMigrationThatFallsSilentHoldsUpNobody(t *testing.T) {
	onEachServer(t, func(t *testing.T, d *sqldb.Dialect, pool, other *sql.DB) {
		testkit.Exec(t, other, "CREATE TABLE jobs (id INT)")
		files := sqldb.ParseFiles(fstest.MapFS{"0001_jobs.sql": {Data: []byte("CREATE TABLE IF NOT EXISTS jobs (id INT);\n")}})
		migrationThat := func(then func(conn *sql.Conn) error) sqldb.Migrations {
			alter := sqldb.Step{
				Name: "alter",
				Due:  func(c sqldb.Catalog) bool { return !c.Column("jobs", "done") },
				Run:  func(_ context.Context, conn *sql.Conn) error { return then(conn) },
			}
			return sqldb.Migrations{Component: "jobs", Dialect: d, Files: files, Upgrade: []sqldb.Step{alter}}
		}

		var log testkit.Log
		next := migrationThat(func(conn *sql.Conn) error {
			_, err := conn.ExecContext(t.Context(), "ALTER TABLE jobs ADD COLUMN done INT")
			return err
		})
		next.Logger = log.Logger()
		migrated := make(chan error, 1)

		silent := migrationThat(func(conn *sql.Conn) error {
			var limit int
			testkit.Must(t, conn.QueryRowContext(t.Context(), silenceLimits[d]).Scan(&limit))
			if limit != 15 {
				t.Fatalf("a migration may be silent for %d s", limit)
			}
			_, err := conn.ExecContext(t.Context(), "ALTER TABLE jobs ADD COLUMN begun INT")
			testkit.Must(t, err)

			go func() { migrated <- next.Apply(t.Context(), other) }()
			if line := log.Line(t, "waiting for the migration lock"); !strings.Contains(line, "database_session=") {
				t.Errorf("the log does not name the session that has the lock: %s", line)
			}
			if testkit.Size(false, true) {
				testkit.Until(t, "the next migration ends", func() bool { return len(migrated) > 0 })
			}
			return sql.ErrConnDone
		})

		if err := silent.Apply(t.Context(), pool); err == nil {
			t.Error("the silent migration has succeeded")
		}
		testkit.Must(t, <-migrated)
		testkit.Exec(t, other, "INSERT INTO jobs (id, done) VALUES (1, 1)")
	})
}
