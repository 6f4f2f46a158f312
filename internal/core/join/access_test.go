package join

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// describe writes the facts of a text that the tests compare.
func describe(all []*Access) string {
	var facts []string
	add := func(shown bool, format string, args ...any) {
		if shown {
			facts = append(facts, fmt.Sprintf(format, args...))
		}
	}
	for _, a := range all {
		add(a.Locks, "locks")
		add(len(a.Reads) > 0, "reads%v", a.Reads)
		add(len(a.lockedReads) > 0, "covers%v", a.lockedReads)
		for _, c := range a.Changes {
			add(c.Inserts, "inserts %s", c.Table)
			add(c.Searches, "searches %s", c.Table)
			add(c.ignoresDuplicates, "tolerant")
			add(c.relative, "relative")
			add(c.guarded, "guarded")
		}
		for _, e := range a.equalities {
			add(e.argument >= 0, "%s=arg%d", e.column, e.argument)
			add(e.argument < 0, "%s=%s", e.column, e.literal)
		}
	}
	return strings.Join(facts, " ")
}

var accessCases = []struct {
	dialect     *sqldb.Dialect
	query, want string
}{
	{sqldb.Postgres, `SELECT 1`, ``},
	{sqldb.Postgres, `SELECT * FROM "shop"."Stock" WHERE id = $1 LIMIT $2`, `reads[stock] id=arg0`},
	{sqldb.Postgres, "-- name: Get :one\nSELECT count(*) FROM a, ONLY b x JOIN c USING (id), (d JOIN e ON f(x, y)) ORDER BY u, v",
		`reads[a b c d e]`},
	{sqldb.Postgres, `SELECT EXISTS (SELECT FROM a WHERE x IS DISTINCT FROM y), z FROM unnest($1) u`, `reads[a]`},
	{sqldb.Postgres, `SELECT pg_advisory_xact_lock($1)`, `locks`},
	{sqldb.Postgres, `SELECT pg_advisory_unlock($1)`, ``},
	{sqldb.Postgres, `LOCK TABLE a IN EXCLUSIVE MODE`, `locks reads[a]`},
	{sqldb.MySQL, `SELECT GET_LOCK(?, 10)`, `locks`},

	// A condition counts only if each row fulfils it.
	{sqldb.Postgres, `SELECT n FROM a WHERE (a.x = 'Ann' AND (y = $1::uuid)) AND (z = 1 OR z = 2)`, `reads[a] x=Ann y=arg0`},
	{sqldb.Postgres, `SELECT n FROM a WHERE x = 1 AND y = 2 OR z = 3`, `reads[a]`},
	{sqldb.Postgres, `SELECT n FROM a WHERE NOT x = 1 AND y = 2 + 1 AND z = w AND v = 1 IS FALSE`, `reads[a]`},
	{sqldb.Postgres, `SELECT n FROM a WHERE x BETWEEN 1 AND y = 2`, `reads[a]`},
	{sqldb.MySQL, `SELECT ? FROM a WHERE x = ? AND y = ? || z`, `reads[a]`},
	{sqldb.MySQL, `SELECT ? FROM a WHERE x = ? AND y = ?`, `reads[a] x=arg1 y=arg2`},

	// A locking clause covers the tables of its own SELECT.
	{sqldb.Postgres, `SELECT n FROM a FOR NO KEY UPDATE SKIP LOCKED`, `locks reads[a] covers[a]`},
	{sqldb.Postgres, `SELECT n FROM a FOR KEY SHARE`, `reads[a]`},
	{sqldb.Postgres, `SELECT n FROM a x, b WHERE (y) FOR UPDATE OF x`, `locks reads[a b] covers[a]`},
	{sqldb.Postgres, `SELECT (SELECT n FROM a) FROM b FOR UPDATE`, `locks reads[a b] covers[b]`},
	{sqldb.Postgres, `SELECT n FROM a, (SELECT 1 FROM b FOR UPDATE) x`, `locks reads[a b] covers[b]`},
	{sqldb.Postgres, `SELECT (SELECT n FROM a) FROM a FOR UPDATE`, `locks reads[a]`},
	{sqldb.MySQL, "SELECT `a`.* FROM `a` LOCK IN SHARE MODE", `locks reads[a] covers[a]`},

	// The two forms of UPDATE that need no check, and their near misses.
	{sqldb.Postgres, `UPDATE a SET n = n - $2 WHERE id = $1 AND n >= $2 RETURNING n`, `searches a relative guarded id=arg0`},
	{sqldb.Postgres, `UPDATE a SET "n"=$1,"v"="a"."v"+1 WHERE a.v = $2`, `searches a guarded v=arg1`},
	{sqldb.Postgres, `UPDATE a SET n = n - 1 WHERE id = $1`, `searches a relative id=arg0`},
	{sqldb.Postgres, `UPDATE a SET n = n - 1 WHERE n > 0 OR vip`, `searches a relative`},
	{sqldb.Postgres, `UPDATE a SET n = n - 1, m = $1 WHERE n > 0`, `searches a`},
	{sqldb.Postgres, `UPDATE a SET n = $1, tenant = 1 WHERE tenant = 1`, `searches a tenant=1`},
	{sqldb.Postgres, `UPDATE a SET n = $1, v = v + 1 WHERE v >= $2`, `searches a`},
	{sqldb.Postgres, `UPDATE a SET n = coalesce($1, n) WHERE n > 0`, `searches a`},
	{sqldb.Postgres, `UPDATE a SET n = n * 0 + $1 WHERE n > 0`, `searches a`},
	{sqldb.Postgres, `UPDATE a SET n = n - b.n FROM b WHERE a.n > 0`, `reads[b] searches a`},

	{sqldb.Postgres, `UPDATE a SET n = (SELECT sum(x) FROM b) FROM c`, `reads[b c] searches a`},
	{sqldb.Postgres, `INSERT INTO a (n) SELECT max(n) + 1 FROM a`, `reads[a] inserts a`},
	{sqldb.Postgres, `INSERT INTO a VALUES ($1, $2) ON CONFLICT DO NOTHING`, `inserts a tolerant`},
	{sqldb.Postgres, `INSERT INTO a VALUES ($1) ON CONFLICT (id) DO UPDATE SET "n"="excluded"."n"`, `inserts a searches a tolerant`},
	{sqldb.Postgres, `WITH gone AS (DELETE FROM a USING b WHERE x RETURNING n) INSERT INTO c SELECT n FROM gone`,
		`reads[b gone] searches a inserts c`},
	{sqldb.Postgres, `SELECT replace(x, 'a', 'b') FROM a; COPY "b"`, `reads[a] inserts b`},
	{sqldb.Postgres, `CALL save($1); DO $$ BEGIN END $$`, `searches * searches *`},
	{sqldb.MySQL, `DO 1`, ``},
	{sqldb.MySQL, `INSERT IGNORE a SET n = 1`, `inserts a tolerant`},
	{sqldb.MySQL, "INSERT INTO `a` VALUES (?) ON DUPLICATE KEY UPDATE `n`=VALUES(`n`)", `inserts a searches a tolerant`},
	{sqldb.MySQL, `REPLACE INTO a VALUES (?)`, `inserts a searches a tolerant`},
	{sqldb.MySQL, `UPDATE a, b JOIN c ON x SET c.n = 1, b.n = (SELECT n FROM d)`, `reads[d] searches a searches b searches c`},
	{sqldb.MySQL, `DELETE b FROM a JOIN b USING (id)`, `searches b searches a`},
}

func TestALongStatementIsReadToItsEnd(t *testing.T) {
	w := &Words{Dialect: sqldb.Postgres}
	for _, row := range []string{"($1, 'a', NULL), ", "(-1::INT, lower('A')), "} {
		query := "WITH v AS (VALUES " + strings.Repeat(row, manyTokens) + `(1)) UPDATE "shop"."a" SET n = 1 FROM v, shop.b`
		if got, want := describe(w.Accesses(query)), "reads[v b] searches a"; got != want {
			t.Errorf("%s\n got %s\nwant %s", row, got, want)
		}
	}

	if n := len(w.tokens("INSERT INTO a VALUES " + strings.Repeat("(1, 'a', $3), ", 10*manyTokens) + "(1)")); n > manyTokens+20 {
		t.Errorf("a bulk INSERT has %d tokens", n)
	}
}

func TestAStatementShowsItsTablesLocksAndExemptions(t *testing.T) {
	for _, c := range accessCases {
		if got := describe((&Words{Dialect: c.dialect}).Accesses(c.query)); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.query, got, c.want)
		}
	}
}

func TestTheTextOfAnAccessHasNoValues(t *testing.T) {
	w := &Words{Dialect: sqldb.MySQL}
	a := w.Accesses("/* ann */ SELECT `n`\n  FROM a WHERE mail IN ('ann@example.com', \"ann\") AND card = 4111")[0]
	if want := "SELECT `n` FROM a WHERE mail IN (?, ?) AND card = ?"; a.Text != want {
		t.Errorf("got %q, want %q", a.Text, want)
	}

	one, two := w.Accesses("SELECT n FROM a WHERE id IN (1)")[0], w.Accesses("SELECT n FROM a WHERE id IN (2, 3)")[0]
	if one.Shape != two.Shape || one.Shape == a.Shape {
		t.Errorf("shapes %d and %d must be equal, and differ from %d", one.Shape, two.Shape, a.Shape)
	}
}

// The seeds are the cases, cut at each byte.
func FuzzAnyTextHasAnAccess(f *testing.F) {
	for _, c := range accessCases {
		f.Add(c.query)
	}
	f.Fuzz(func(t *testing.T, query string) {
		for end := range min(len(query), 300) + 1 {
			for _, d := range []*sqldb.Dialect{sqldb.Postgres, sqldb.MySQL, sqldb.SQLite} {
				for _, a := range (&Words{Dialect: d}).Accesses(query[:end]) {
					if a.Text == "" {
						t.Errorf("%q has an access without a text", query[:end])
					}
				}
			}
		}
	})
}
