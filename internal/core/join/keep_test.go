package join

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

func TestALongStatementIsNotKept(t *testing.T) {
	for _, dialect := range dialects {
		w := Words{Dialect: dialect}
		for _, length := range []int{LongestKept, LongestKept + 1} {
			const head, tail = "UPDATE notes SET body = '", "'"
			query := head + strings.Repeat("x", length-len(head+tail)) + tail
			if r := w.Reuse(query); r.Keep != (length == LongestKept) || r.Unsettles {
				t.Errorf("%d bytes: %+v", length, r)
			}
		}
		if r := w.Reuse("SET app.tenant = '" + strings.Repeat("x", LongestKept) + "'"); !r.Unsettles {
			t.Errorf("a long SET: %+v", r)
		}
	}
}

func TestTheTextShowsTheTablesOfAKeptStatement(t *testing.T) {
	for query, want := range map[string]string{
		"UPDATE ONLY s.a AS x SET m = m + 1, n = 2 FROM b, c y WHERE m IN (n, o) RETURNING m, n": "[b c s.a] []",
		`SELECT m, n FROM (a JOIN "B" USING (m, n)), (SELECT m, n FROM c) x ORDER BY m, n`:       `["B" a c] []`,
		"SELECT 1 FROM a JOIN b ON a.order IS DISTINCT FROM m AND (a.n).group = 1., c":           "[a b c] []",
		"SELECT 1 FROM unnest($1) WITH ORDINALITY x, a, LATERAL (TABLE b) y":                     "[a b unnest] []",
		"DELETE FROM a USING b, c WHERE EXISTS (SELECT m, n FROM d) AND m = ARRAY[m, n]":         "[a b c d] []",
		"INSERT INTO a (m, n) SELECT m, n FROM b ON CONFLICT (m) DO UPDATE SET m = 1, n = 2":     "[SET a b] []",
		"WITH m AS (SELECT 1 FROM a) SELECT $1::s.n, CAST($2 AS o) FROM m":                       "[a m] [m o s.n]",
	} {
		if r := postgres.Reuse(query); fmt.Sprint(r.Tables, r.Doubtful) != want {
			t.Errorf("%q: %v %v, want %s", query, r.Tables, r.Doubtful, want)
		}
	}
}

func TestOnlyBuiltInFunctionsOfTheDatabaseLeaveTheCacheOn(t *testing.T) {
	for query, keptOn := range map[string]*sqldb.Dialect{
		"SELECT pg_advisory_xact_lock(n) FROM a":       sqldb.Postgres,
		"SELECT instr(m, n) FROM a":                    sqldb.MySQL,
		"SELECT pg_advisory_lock(n) FROM a":            nil,
		"SELECT strpos(m, n), s.strpos(m, n) FROM a":   nil,
		"INSERT INTO a AS b (n) VALUES (use_tenant())": nil,
	} {
		for _, dialect := range []*sqldb.Dialect{sqldb.Postgres, sqldb.MySQL} {
			w := Words{Dialect: dialect}
			if r := w.Reuse(query); r.Keep != (dialect == keptOn) || r.Unsettles == r.Keep {
				t.Errorf("%q on %s: %+v", query, dialect, r)
			}
			if len(w.read(Statement{SQL: query}).calls) == 0 {
				t.Errorf("%q on %s: a Join would not ask what the function does", query, dialect)
			}
		}
	}
}

func TestTheCheckOfASnapshotLeavesTheCacheOn(t *testing.T) {
	for _, query := range []string{replacedTables, lockedTables} {
		if postgres.Reuse(query).Unsettles {
			t.Errorf("%.50q switches it off", query)
		}
	}
}
