package transactions

import (
	"context"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// These changes leave the columns of the statement's tables as they are, so no guard notices them.
func TestAChangedTypeOrZoneGivesWhatAPlainPoolGives(t *testing.T) {
	testkit.FullOnly(t)
	const (
		enum     = "CREATE TYPE state AS ENUM ('paid'); CREATE TABLE t (id int, v state)"
		relabel  = "ALTER TYPE state RENAME VALUE 'paid' TO 'old'; ALTER TYPE state ADD VALUE 'paid'"
		domain   = "CREATE DOMAIN d AS numeric(9, 2) DEFAULT 10; CREATE TABLE t (id int, v d)"
		plainOne = "CREATE TABLE t (id int); INSERT INTO t VALUES (1); "
	)
	eachDriver(t, func(t *testing.T, d database) {
		for name, c := range map[string]struct {
			schema, statement, change string
			kept                      int
		}{
			"an enum's label in the text": {enum, "INSERT INTO t VALUES ($1, 'paid') RETURNING v", relabel, 0},
			"an enum without a literal":   {enum + "; INSERT INTO t VALUES (1, 'paid')", "SELECT v FROM t WHERE id = $1", relabel, 1},
			"an array of enums": {
				enum + "; ALTER TABLE t ALTER v TYPE state[] USING NULL", "INSERT INTO t VALUES ($1, '{paid}') RETURNING v", relabel, 0,
			},
			"a domain's default": {domain, "INSERT INTO t (id) VALUES ($1) RETURNING v", "ALTER DOMAIN d SET DEFAULT 11", 0},
			"a domain behind a view": {
				domain + "; CREATE VIEW w AS SELECT id FROM t; ALTER DOMAIN d ADD CHECK (VALUE < 11)",
				"INSERT INTO w VALUES ($1) RETURNING id", "ALTER DOMAIN d SET DEFAULT 11", 0,
			},
			"a domain in a cast": {
				plainOne + "CREATE DOMAIN d AS numeric(9, 2)", "SELECT $1::d::text FROM t",
				"ALTER DOMAIN d RENAME TO old; CREATE DOMAIN d AS numeric(9, 4)", 0,
			},
			"the fields of a composite": {
				"CREATE TYPE pair AS (a int, b int); CREATE TABLE t (id int, v pair); INSERT INTO t VALUES (1, (2, 3))",
				"SELECT (v).a FROM t WHERE id = $1", "ALTER TYPE pair RENAME ATTRIBUTE a TO old; ALTER TYPE pair RENAME ATTRIBUTE b TO a", 0,
			},
			"a date without separators": {
				"CREATE TABLE t (id int, v timestamptz)", "INSERT INTO t VALUES ($1, '20300101') RETURNING v::text",
				"SET TimeZone = 'Asia/Jakarta'", 0,
			},
		} {
			t.Run(name, func(t *testing.T) {
				testkit.Exec(t, d.admin, "DROP TABLE IF EXISTS t CASCADE; DROP TYPE IF EXISTS state, d, old, pair", c.schema)
				s, plain := d.open(t, inbox.Config{}), testkit.PoolOf(t, 1, d.driver, d.dsn)
				s.warm(c.statement, 1)
				if kept := s.kept(); kept != c.kept {
					t.Errorf("%d statements are kept, want %d", kept, c.kept)
				}

				testkit.Exec(t, plain, c.change)
				if name == "a date without separators" {
					testkit.Exec(t, s.pool, c.change)
				}
				var rows string
				_, err := s.do(newClaim(), func(ctx context.Context) (err error) {
					rows, err = s.send(ctx, c.statement, 1)
					return err
				})
				if got, want := describe(rows, err), describe(d.sendSQL(plain)(t.Context(), c.statement, 1)); got != want {
					t.Errorf("got %q, a plain pool gives %q", got, want)
				}
			})
		}
	}, pq)
}

// After the rollback of a Skip, a guard would see the former search path again.
func TestAStatementFollowsASettingOfAFunction(t *testing.T) {
	testkit.FullOnly(t)
	eachDriver(t, func(t *testing.T, d database) {
		testkit.Exec(t, d.admin, "CREATE TABLE t (id int, v real); INSERT INTO t VALUES (1, 0.1)",
			"CREATE SCHEMA other; CREATE TABLE other.t (id int, v float8); INSERT INTO other.t VALUES (1, 0.1)",
			"CREATE FUNCTION use_tenant(name text) RETURNS text LANGUAGE sql AS $$ SELECT set_config('search_path', name, true) $$")
		s := d.open(t, inbox.Config{})
		s.warm(find, 0.1)

		s.process(func(ctx context.Context) error {
			must(s.send(ctx, "SELECT use_tenant($1)", "other"))
			rows, err := s.send(ctx, find, 0.1)
			if err == nil && rows == "" {
				return inbox.Skip
			}
			return err
		})
	}, pq)
}
