package blackbox

import (
	"context"
	"database/sql"
	"log/slog"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// withLargeTable has a table like the claims, which only lacks its online index.
func withLargeTable(t *testing.T, test func(r releases)) {
	withReleases(t, func(r releases) {
		if r.old.Dialect == sqldb.SQLite {
			r.Skip("it has no online build")
		}
		r.later.Adoptable = map[string][]string{"sekali_things": {"id"}}
		r.later.Logger = slog.New(slog.DiscardHandler)

		r.must(r.old.Apply(r.Context(), r.db))
		r.exec("ALTER TABLE sekali_things ADD COLUMN size INTEGER")
		if r.old.Dialect == sqldb.Postgres {
			r.exec("INSERT INTO sekali_things (id) SELECT generate_series(100, 40000)")
		}
		r.want(r.later, 10, 1)
		test(r)
	})
}

// startWaitingBuild returns when PostgreSQL's build waits for the transaction of a writer.
func (r releases) startWaitingBuild(ctx context.Context) (writer *sql.Tx, built <-chan error) {
	writer = r.write()
	result := make(chan error, 1)
	go func() { result <- r.later.Apply(ctx, r.db) }()

	testkit.Until(r, "the build waits", func() bool {
		var waits bool
		r.must(r.db.QueryRow(`SELECT EXISTS (SELECT 1 FROM pg_stat_progress_create_index
			WHERE datname = current_database() AND phase LIKE 'waiting for writers%')`).Scan(&waits))
		return waits
	})
	return writer, result
}

func TestAServiceNeedsNoOnlineIndexButBuildsIt(t *testing.T) {
	withLargeTable(t, func(r releases) {
		_, err := r.later.Check(r.Context(), r.db, "things")
		r.must(err)

		r.must(r.later.Run(r.Context(), r.db))
		r.want(r.later, 10, 0)
	})
}

func TestWritersAndStartsDoNotWaitForAnOnlineBuild(t *testing.T) {
	withLargeTable(t, func(r releases) {
		if r.old.Dialect != sqldb.Postgres {
			r.Skip("the server refuses a build that would block writers")
		}
		writer, built := r.startWaitingBuild(r.Context())

		r.exec("INSERT INTO sekali_things (id) VALUES (2)")
		r.must(r.later.Run(r.Context(), r.db))
		r.want(r.later, 10, 1)

		r.must(writer.Commit())
		r.must(<-built)
		r.want(r.later, 10, 0)
	})
}

func TestAnInterruptedOnlineBuildIsRepeated(t *testing.T) {
	withLargeTable(t, func(r releases) {
		if r.old.Dialect != sqldb.Postgres {
			r.Skip("a failed build leaves nothing")
		}
		ctx, interrupt := context.WithCancel(r.Context())
		writer, built := r.startWaitingBuild(ctx)
		interrupt()
		if err := <-built; err == nil {
			r.Fatal("the build succeeded")
		}
		r.must(writer.Commit())
		r.want(r.later, 10, 1)

		r.must(r.later.Apply(r.Context(), r.db))
		r.want(r.later, 10, 0)
	})
}

func TestAScriptBuildsNoIndexThatBlocksALargeTable(t *testing.T) {
	withLargeTable(t, func(r releases) {
		scripts := sqldb.Series{r.later}.From(9)
		script := scripts[len(scripts)-1]
		if r.old.Dialect == sqldb.MySQL { // it uses variables of the session
			r.db.SetMaxOpenConns(1)
		}

		r.exec(script.SQL)
		r.want(r.later, 10, len(script.Online))
		r.exec(strings.Join(script.Online, ";\n"))
		r.want(r.later, 10, 0)
	})
}

func TestATableOfTheUserGetsNoColumnAndNoIndex(t *testing.T) {
	withReleases(t, func(r releases) {
		r.db.SetMaxOpenConns(1)
		r.later.Adoptable = map[string][]string{"sekali_things": {"id"}}
		r.exec("CREATE TABLE sekali_things (id INTEGER PRIMARY KEY, own INTEGER)")

		r.exec(r.later.Text())
		r.must(r.later.Apply(r.Context(), r.db))
		if r.old.Dialect != sqldb.SQLite { // its scripts can have no condition
			script, _ := r.later.Script(r.later.Since(9))
			r.exec(script)
		}

		r.want(r.later, 10, 0)
		catalog, err := r.later.Check(r.Context(), r.db, "things")
		r.must(err)
		if catalog.Column("sekali_things", "size") {
			r.Error("the table has a new column")
		}
	})
}
