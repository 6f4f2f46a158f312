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
		add(a.AllColumns, "all")
		for _, c := range a.Changes {
			add(c.Inserts, "inserts %s", c.Table)
			add(c.Searches, "searches %s", c.Table)
			add(len(c.Columns) > 0, "sets%v", c.Columns)
			add(len(c.Replaced) > 0, "replaces%v", c.Replaced)
			add(len(c.Compared) > 0, "compares%v", c.Compared)
		}
	}
	return strings.Join(facts, " ")
}

var accessCases = []struct {
	dialect     *sqldb.Dialect
	query, want string
}{
	{sqldb.Postgres, `SELECT 1`, ``},
	{sqldb.Postgres, `SELECT * FROM "shop"."Stock" WHERE id = $1 LIMIT $2`, `reads[stock] all`},
	{sqldb.Postgres, "-- name: Get :one\nSELECT count(*) FROM a, ONLY b x JOIN c USING (id), (d JOIN e ON f(x, y)) ORDER BY u, v",
		`reads[a b c d e]`},
	{sqldb.Postgres, `SELECT EXISTS (SELECT FROM a WHERE x IS DISTINCT FROM y), z FROM unnest($1) u`, `reads[a]`},
	{sqldb.Postgres, `SELECT n FROM a FOR NO KEY UPDATE SKIP LOCKED`, `locks reads[a]`},
	{sqldb.Postgres, `SELECT n FROM a FOR KEY SHARE`, `reads[a]`},
	{sqldb.Postgres, `SELECT n FROM a WHERE (x) FOR UPDATE OF a`, `locks reads[a]`},
	{sqldb.Postgres, `LOCK TABLE a IN EXCLUSIVE MODE`, `locks reads[a]`},
	{sqldb.Postgres, `SELECT pg_advisory_xact_lock($1)`, `locks`},
	{sqldb.Postgres, `SELECT pg_advisory_unlock($1)`, ``},
	{sqldb.Postgres, `UPDATE a SET n = n - 1 WHERE id = $1`, `searches a sets[n]`},
	{sqldb.Postgres, `UPDATE a SET n = n - $2 WHERE id = $1 AND n >= $2 RETURNING n`, `searches a sets[n] compares[n]`},
	{sqldb.Postgres, `UPDATE "a" SET "n"=$1,"m"=f($2, 3) WHERE n >= 0 AND "id" = $3`, `searches a sets[n m] replaces[n m]`},
	{sqldb.Postgres, `UPDATE a SET (n, v) = ($1, $2) WHERE a.v = $3`, `searches a sets[n v] replaces[n v] compares[v]`},
	{sqldb.Postgres, `UPDATE a SET n = @n WHERE id = @id AND xmin = @x`, `searches a sets[n] replaces[n] compares[xmin]`},
	{sqldb.Postgres, `UPDATE a SET n = (SELECT sum(x) FROM b) FROM c`, `reads[b c] searches a sets[n] replaces[n]`},
	{sqldb.Postgres, `INSERT INTO a (n) SELECT max(n) + 1 FROM a`, `reads[a] inserts a`},
	{sqldb.Postgres, `INSERT INTO a VALUES ($1, $2) ON CONFLICT DO NOTHING`, `inserts a`},
	{sqldb.Postgres, `INSERT INTO a VALUES ($1) ON CONFLICT (id) DO UPDATE SET "n"="excluded"."n", m = a.m + excluded.m`,
		`inserts a searches a replaces[n]`},
	{sqldb.Postgres, `WITH gone AS (DELETE FROM a USING b WHERE x RETURNING n) INSERT INTO c SELECT n FROM gone`,
		`reads[b gone] searches a inserts c`},
	{sqldb.Postgres, `SELECT replace(x, 'a', 'b') FROM a; COPY "b"`, `reads[a] inserts b`},
	{sqldb.MySQL, "SELECT `a`.* FROM `a` LOCK IN SHARE MODE", `locks reads[a] all`},
	{sqldb.MySQL, `SELECT GET_LOCK(?, 10)`, `locks`},
	{sqldb.MySQL, `INSERT IGNORE a SET n = 1`, `inserts a`},
	{sqldb.MySQL, "INSERT INTO `a` VALUES (?) ON DUPLICATE KEY UPDATE `n`=VALUES(`n`), m = m + 1", `inserts a searches a replaces[n]`},
	{sqldb.MySQL, `REPLACE INTO a VALUES (?)`, `inserts a searches a`},
}

func TestAStatementShowsItsTablesLocksAndColumns(t *testing.T) {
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
