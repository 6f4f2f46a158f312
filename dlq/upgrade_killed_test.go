package dlq_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// cutter closes the connection after each statement that no earlier attempt has reached.
type cutter struct {
	driver  driver.Driver
	dsn     string
	reached map[string]bool
}

var errCut = errors.New("the connection was cut")

func (c *cutter) Driver() driver.Driver { return c.driver }

func (c *cutter) Connect(context.Context) (driver.Conn, error) {
	conn, err := c.driver.Open(c.dsn)
	if err != nil {
		return nil, err
	}
	return &cutConn{contextConn: conn.(contextConn), reached: c.reached}, nil
}

type contextConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ExecerContext
	driver.QueryerContext
}

type cutConn struct {
	contextConn

	reached  map[string]bool
	previous string // tells one COMMIT from another
	cut      bool
}

func (c *cutConn) IsValid() bool { return !c.cut }

func (c *cutConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	if c.cut {
		return nil, errCut
	}

	result, err := c.contextConn.ExecContext(ctx, query, args)
	place := c.previous + query + fmt.Sprint(args)
	if c.previous = query; err != nil || c.reached[place] {
		return result, err
	}

	c.reached[place], c.cut = true, true
	return nil, errCut // the pool closes it without a ROLLBACK
}

// definitions select columns, indexes and constraints. On PostgreSQL, added columns stand at the end.
var definitions = map[string][]string{
	"postgres": {
		"SELECT table_name, column_name, data_type, character_maximum_length, collation_name, is_nullable, column_default, " +
			"identity_generation, generation_expression FROM information_schema.columns WHERE table_schema = current_schema()",
		"SELECT indexdef FROM pg_indexes WHERE schemaname = current_schema()",
		"SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = current_schema()::regnamespace",
	},
	"mysql": {
		"SELECT table_name, ordinal_position, column_name, column_type, is_nullable, column_default, extra, " +
			"generation_expression FROM information_schema.columns WHERE table_schema = DATABASE()",
		"SELECT table_name, index_name, non_unique, seq_in_index, column_name FROM information_schema.statistics " +
			"WHERE table_schema = DATABASE()",
		// MySQL 9 labels the literals for a binary column in either way. Both compare as bytes.
		"SELECT REPLACE(check_clause, '_binary', '_utf8mb4') FROM information_schema.check_constraints " +
			"WHERE constraint_schema = DATABASE()",
	},
	"sqlite": {"SELECT name, sql FROM sqlite_master"},
}

func TestUpgradeSurvivesAKillAfterEachStatement(t *testing.T) {
	for i, dsn := range map[int]func(testing.TB) string{
		0: testkit.NewPostgresDatabase,
		2: func(t testing.TB) string { return testkit.NewMariaDBDatabase(t) + "?interpolateParams=true" },
		3: func(t testing.TB) string { return sqliteinbox.DSN(t.TempDir() + "/db") },
	} {
		d := databases[i]
		t.Run(d.name, func(t *testing.T) {
			t.Parallel()
			fresh, printed := d.empty(t), newOldTables(t, d)
			printed.must(dlq.Migrate(t.Context(), fresh))
			printed.fill()
			upgradeByScript(printed)

			c := &cutter{driver: fresh.Driver(), dsn: dsn(t), reached: map[string]bool{}}
			d.empty = func(t testing.TB) *sql.DB { return pool(t, printed.dialect, c.dsn) }
			o, cut := newOldTables(t, d), sql.OpenDB(c)
			defer cut.Close()
			o.fill()

			err := errCut
			for errors.Is(err, errCut) {
				err = dlq.Migrate(t.Context(), cut)
			}
			if o.must(err); len(c.reached) < 20 {
				t.Errorf("only %d kills", len(c.reached))
			}

			for reference, queries := range map[*sql.DB][]string{
				fresh:      definitions[o.dialect],
				printed.db: {"SELECT * FROM sekali_dead_letters", "SELECT * FROM sekali_dead_letter_events", "SELECT * FROM sekali_runs"},
			} {
				if got, want := o.dump(o.db, queries...), o.dump(reference, queries...); got != want {
					t.Errorf("got\n%s\nwant\n%s", got, want)
				}
			}
		})
	}
}

// upgradeByScript runs the printed SQL as a migration tool does, and leaves the rest to Migrate.
func upgradeByScript(o oldTables) {
	set, err := sqldb.FindMigrations("dlq", o.dialect, "")
	o.must(err)
	text, _ := set.Script(set.Since(1))
	o.script(text[:strings.LastIndex(text, ";\n")])

	if _, err := dlq.Open(o.Context(), o.db, dlq.Config{}); err == nil || !strings.Contains(err.Error(), "dlq.Migrate") {
		o.Errorf("open before the rows are converted: %v", err)
	}
	o.must(dlq.Migrate(o.Context(), o.db))
}
