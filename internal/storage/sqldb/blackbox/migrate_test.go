package blackbox

import (
	"database/sql"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	_ "github.com/sekali-mq/sekali/middleware/endpoint" // its migrations
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// releases is a database, and the migrations of two releases for it.
type releases struct {
	*testing.T

	db         *sql.DB
	old, later sqldb.Migrations
}

func withReleases(t *testing.T, test func(r releases)) {
	t.Parallel()
	for d, dsn := range map[*sqldb.Dialect]func(testing.TB) string{
		sqldb.Postgres: testkit.NewPostgresDatabase,
		sqldb.MySQL:    testkit.NewMariaDBDatabase,
		sqldb.SQLite:   func(t testing.TB) string { return sqliteinbox.DSN(t.TempDir() + "/db") },
	} {
		t.Run(d.Name, func(t *testing.T) {
			t.Parallel()
			db := testkit.Pool(t, d.Name, dsn(t))

			index := "CREATE INDEX IF NOT EXISTS"
			if d == sqldb.MySQL {
				index = "CREATE INDEX"
			}
			first := &fstest.MapFile{Data: []byte("-- A comment;\n" +
				"CREATE TABLE IF NOT EXISTS sekali_things (\n    id INTEGER,\n    PRIMARY KEY (id)\n);\n")}
			second := &fstest.MapFile{Data: []byte("ALTER TABLE sekali_things ADD COLUMN size INTEGER;\n" +
				index + " sekali_things_size ON sekali_things (size);\n")}

			r := releases{T: t, db: db, old: sqldb.Migrations{Component: "things", Dialect: d, Files: sqldb.ParseFiles(fstest.MapFS{"1_a.sql": first})}}
			r.later = r.old
			r.later.Files = sqldb.ParseFiles(fstest.MapFS{"1_a.sql": first, "2_v10_b.sql": second})
			r.must(db.Ping())
			test(r)
		})
	}
}

func (r releases) must(err error) { r.Helper(); testkit.Must(r, err) }

// exec does what a migration tool does.
func (r releases) exec(script string) {
	r.Helper()
	for one := range strings.SplitSeq(strings.ReplaceAll(script, "comment;", ""), ";\n") {
		if strings.TrimSpace(one) != "" {
			_, err := r.db.Exec(one)
			r.must(err)
		}
	}
}

func (r releases) want(s sqldb.Migrations, version, due int) {
	r.Helper()
	state, err := s.Inspect(r.Context(), r.db)
	if err != nil || state.Version != version || len(state.Due) != due {
		r.Fatalf("version %d with %d steps due, want %d with %d: %v", state.Version, len(state.Due), version, due, err)
	}
}

// write leaves a transaction open that has written to the table.
func (r releases) write() *sql.Tx {
	tx, err := r.db.BeginTx(r.Context(), nil)
	r.must(err)
	_, err = tx.Exec("INSERT INTO sekali_things (id) VALUES (1)")
	r.must(err)
	return tx
}

func TestManyInstancesUpgradeAndOneRollsBack(t *testing.T) {
	testkit.FullOnly(t)
	withReleases(t, func(r releases) {
		r.want(r.later, 0, 5)
		r.must(r.old.Apply(r.Context(), r.db))
		r.want(r.later, 9, 2)

		var all sync.WaitGroup
		for range 6 {
			all.Go(func() {
				if err := r.later.Apply(r.Context(), r.db); err != nil {
					r.Error(err)
				}
			})
		}
		all.Wait()
		r.want(r.later, 10, 0)

		r.must(r.old.Apply(r.Context(), r.db))
		r.want(r.old, 10, 0)
	})
}

func TestNothingDueWaitsForNoWriter(t *testing.T) {
	withReleases(t, func(r releases) {
		r.must(r.later.Apply(r.Context(), r.db))
		tx := r.write()
		r.must(r.later.Apply(r.Context(), r.db))
		r.must(tx.Commit())
	})
}

func TestAMigrationThatALongTransactionPreventsFails(t *testing.T) {
	withReleases(t, func(r releases) {
		if r.old.Dialect == sqldb.SQLite {
			r.Skip("the service could not write either")
		}
		r.must(r.old.Apply(r.Context(), r.db))

		tx := r.write()
		if err := r.later.Run(r.Context(), r.db); !sqldb.IsLocked(err) {
			r.Fatalf("got %v", err)
		}
		r.want(r.later, 9, 2)

		r.must(tx.Commit())
		r.must(r.later.Run(r.Context(), r.db))
		r.want(r.later, 10, 0)
	})
}

func TestTablesOfAMigrationToolAreRecognised(t *testing.T) {
	withReleases(t, func(r releases) {
		r.exec(r.old.Text())

		_, err := r.later.Check(r.Context(), r.db, "things")
		testkit.Says(r, fmt.Sprint(err), "version 9", "sekali_things.size", "sekali_things_size", "sekali migrate --apply")

		script, _ := r.later.Script(r.later.Since(2))
		r.exec(script)
		r.want(r.later, 10, 0)
	})
}

func TestScriptsCanBeRepeated(t *testing.T) {
	withReleases(t, func(r releases) {
		script, _ := r.later.Script(r.later.Since(0))
		r.exec(script + script)
		if r.later.Dialect != sqldb.SQLite {
			upgrade, _ := r.later.Script(r.later.Since(2))
			r.exec(upgrade)
		}
		r.want(r.later, 10, 0)
	})
}

// Except on PostgreSQL, the script has its additions in a CREATE TABLE, which does nothing here.
func TestAScriptForNewTablesHidesNoUpgradeOfOldTables(t *testing.T) {
	withReleases(t, func(r releases) {
		r.must(r.old.Apply(r.Context(), r.db))

		script, _ := r.later.Script(r.later.Since(0))
		for one := range strings.SplitSeq(strings.ReplaceAll(script, "comment;", ""), ";\n") {
			_, _ = r.db.Exec(one) // a tool may continue after an error, such as SQLite's about the index
		}

		r.must(r.later.Run(r.Context(), r.db))
		r.exec("INSERT INTO sekali_things (id, size) VALUES (1, 2)")
		r.want(r.later, 10, 0)
	})
}

func TestTextHasAdditionsAndCanBeRepeated(t *testing.T) {
	withReleases(t, func(r releases) {
		r.exec(r.later.Text() + r.later.Text())
		r.want(r.later, 10, 2)
	})
}

func TestDroppedTableIsCreatedDespiteItsRecord(t *testing.T) {
	withReleases(t, func(r releases) {
		r.must(r.later.Apply(r.Context(), r.db))
		r.exec("DROP TABLE sekali_things")
		r.want(r.later, 0, 3)
		r.must(r.later.Apply(r.Context(), r.db))
		r.want(r.later, 10, 0)
	})
}

func TestTablesThatNeedALaterReleaseAreRefused(t *testing.T) {
	withReleases(t, func(r releases) {
		r.must(r.later.Apply(r.Context(), r.db))
		r.exec("UPDATE sekali_schema SET version = 11")
		r.want(r.later, 11, 0)
		_, err := r.later.Check(r.Context(), r.db, "things")
		r.must(err)

		r.exec("UPDATE sekali_schema SET oldest_reader = 11")
		_, opened := r.old.Check(r.Context(), r.db, "things")
		for _, err := range []error{opened, r.old.Run(r.Context(), r.db)} {
			if err == nil || !strings.Contains(err.Error(), "upgrade Sekali") {
				r.Errorf("got %v", err)
			}
		}
	})
}

func TestTablesThatAnotherProcessIsCreatingHideNothing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db := testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
	set, err := sqldb.FindMigrations("endpoint", sqldb.Postgres.Name, "")
	testkit.Must(t, err)

	for range 10 {
		var inspecting sync.WaitGroup
		for range 3 {
			inspecting.Go(func() {
				var state sqldb.SchemaState
				var err error
				for state.Version == 0 && !t.Failed() {
					if state, err = set.Inspect(t.Context(), db); err != nil || state.Shadowed > 0 {
						t.Errorf("tables of version %d count as hidden: %v", state.Shadowed, err)
					}
				}
			})
		}

		if err := set.Apply(t.Context(), db); err != nil {
			t.Error(err)
		}
		inspecting.Wait()
		testkit.Exec(t, db, "DROP TABLE "+sqldb.ResponsesTable)
	}
}
