package join

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

var (
	dialects = []*sqldb.Dialect{sqldb.Postgres, sqldb.MySQL, sqldb.SQLite}
	postgres = &Words{Dialect: sqldb.Postgres}
	mySQL    = &Words{Dialect: sqldb.MySQL}
)

func TestTheTextShowsTheEffect(t *testing.T) {
	for query, want := range map[string]struct {
		effect         effect
		calls, changed string
	}{
		"-- name: update\nselect count(*), 'delete' from t where a in (1);": {reads, "", ""},

		"SELECT $x$ ; DELETE $x$, E'\\\\' /* /* */ UPDATE */ FROM t": {changesState, "", ""},
		"SELECT $x$ ; DELETE $x$ /* /* */ UPDATE */ FROM t":          {reads, "", ""},
		"SELECT reserve(1) FROM t, LATERAL (SELECT 1) x":             {reads, "reserve", ""},
		`SELECT "count"(1), s.sum(2)`:                                {reads, "count sum", ""},
		"SELECT 1 FROM t FOR NO KEY UPDATE":                          {changesState, "", ""},
		"(SELECT 1 FROM t) FOR SHARE":                                {changesState, "", ""},
		"SELECT 1; TRUNCATE TABLE t":                                 {changesData, "", "t"},
		"WITH d AS (DELETE FROM ONLY s.t) SELECT 1":                  {changesData, "", "t"},
		`/* select */ INSERT INTO "T" (a) VALUES (f(1))`:             {changesData, "f", "t"},
		"INSERT INTO t VALUES (1) ON CONFLICT (a) DO UPDATE SET b=1": {changesData, "", "t"},
		"rollback to a": {movesSavepoint, "", ""},
	} {
		s := postgres.read(Statement{SQL: query})
		if s.effect != want.effect || strings.Join(s.calls, " ") != want.calls || strings.Join(s.changed, " ") != want.changed {
			t.Errorf("%q: effect %d, calls %q, tables %q; want %v", query, s.effect, s.calls, s.changed, want)
		}
	}

	if s := mySQL.read(Statement{SQL: "# select\nREPLACE `t` VALUES (\"; CALL\")"}); fmt.Sprint(s.changed, s.opaque) != "[t] false" {
		t.Errorf("tables %q, opaque %t; want only t", s.changed, s.opaque)
	}
}

func TestTheTextShowsTheSettings(t *testing.T) {
	for query, want := range map[string]string{
		`/* a */ set local ROLE ann; SET LOCAL "app.Tenant"=1`:                  "[{role true} {app.tenant true}]",
		"SELECT set_config('a.b', 'x;y', true), set_config($1::text, '', true)": "[{a.b true} {c.d true}]",
		"SELECT set_config('a.b', f($1), false); SET SESSION TIME ZONE 'UTC'":   "[{a.b false} {timezone false}]",
		"UPDATE t SET local = '; SET LOCAL a = 1'":                              "[]",
		"SELECT set_config('a.' || k, v, true) FROM t":                          "[{ true}]",

		"DO $$ BEGIN IF a THEN SET LOCAL a.b = 1; ELSE SET c.d = 1; END IF; END $$":   "[{a.b true} {c.d false}]",
		"DO LANGUAGE plpgsql 'BEGIN PERFORM set_config(''a.b'', ''x'', true); END'":   "[{a.b true}]",
		"DO $x$ BEGIN EXECUTE format('SET LOCAL ROLE %I', r); END $x$":                "[{role true}]",
		"DO $$ BEGIN EXECUTE 'SET LOCAL a.' || k; EXECUTE 'SET LOCAL %I = 1'; END $$": "[{ true} { true}]",
		"DO $$ BEGIN UPDATE t SET a = 1; RAISE NOTICE 'SET LOCAL a.b = 1'; END $$":    "[]",
	} {
		var got []assignment
		for _, p := range postgres.read(Statement{SQL: query, Args: []any{"c.d"}}).parts {
			got = append(got, p.assignments()...)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%q: %v, want %s", query, got, want)
		}
	}
}

func TestOnlyCallsOfLockFunctionsAreRewritten(t *testing.T) {
	for query, want := range map[string]string{
		"SELECT pg_try_advisory_lock(f(1));":                "SELECT pg_try_advisory_xact_lock(f(1)) AS pg_try_advisory_lock;",
		"select pg_catalog.PG_ADVISORY_UNLOCK (1) AS ok":    "select pg_catalog.pg_try_advisory_xact_lock(1) AS ok",
		"SELECT 'pg_advisory_lock(1)', pg_advisory_lock":    "SELECT 'pg_advisory_lock(1)', pg_advisory_lock",
		"SELECT 1 -- pg_advisory_lock(1)\n, release_lock()": "SELECT 1 -- pg_advisory_lock(1)\n, release_lock()",
	} {
		if got := (&Rules{Words: postgres}).Rewrite(query); got != want {
			t.Errorf("%q becomes %q, want %q", query, got, want)
		}
	}
}

// FuzzRead checks that no text makes the reader panic, and that one without lock functions is sent as it is.
func FuzzRead(f *testing.F) {
	for _, s := range []string{"'", `E'\'`, "$a$", "$$", "/*", `"`, "[", "set", "set local a.", "declare", "create temp table",
		"select set_config(", "select pg_advisory_lock(", "insert into", "rollback to", "é", "e'", "do '", "do $$ execute 'set' ($$", "select from a."} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, d := range dialects {
			rules := &Rules{Words: &Words{Dialect: d}}
			s := rules.Words.read(Statement{SQL: text})
			for _, p := range s.parts {
				p.assignments()
				_ = p.at(1).onServer()
			}
			rules.noteTemporaryTables(new(Nested), &s)
			rules.Words.Reuse(text)

			if got := rules.Rewrite(text); got != text && !strings.Contains(lower(text), "lock") {
				t.Errorf("%s: %q becomes %q", d, text, got)
			}
		}
	})
}

func TestTheValuesOfABulkInsertAreNotKept(t *testing.T) {
	query := "INSERT INTO t VALUES " + strings.Repeat("(1, 'a', NULL, $2), ", 20_000) + "(f(1)); DELETE FROM u"
	s := postgres.read(Statement{SQL: query})
	if got := fmt.Sprint(s.calls, s.changed); got != "[f] [t u]" || len(s.parts[0].tokens) > manyTokens+10 {
		t.Errorf("calls and tables %s in %d tokens", got, len(s.parts[0].tokens))
	}
}
