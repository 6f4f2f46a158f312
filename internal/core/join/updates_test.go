package join

import (
	"database/sql/driver"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// reliesOnARead reports whether a write among the statements needs anything of the read in the first one.
func reliesOnARead(statements string, underLock bool) bool {
	all := (&Words{Dialect: sqldb.Postgres}).Accesses(statements)
	r := &unlockedRead{access: all[0], table: "stock", underLock: underLock}
	return slices.ContainsFunc(all[1].Changes, func(c Change) bool { return r.needFor(c).any() })
}

func TestAWriteShowsWhetherItReliesOnARead(t *testing.T) {
	const (
		read   = "SELECT n FROM stock WHERE id = $1; "
		values = " FROM (VALUES ($1, $2)) AS v(id, n) WHERE v.id = s.id"
	)
	for _, c := range []struct {
		statements        string
		relies, underLock bool // underLock: it also relies on the read after a lock on something else
	}{
		{read + "UPDATE stock SET n = $2 WHERE id = $1", true, true},
		{read + "UPDATE stock SET id = $1, n = $2 WHERE id = $1", true, true},
		{read + "UPDATE stock SET n = n - 1 WHERE id = $1", true, false},
		{read + "DELETE FROM stock WHERE id = $1", true, false},
		{read + "INSERT INTO stock VALUES ($1, $2)", true, false},
		{"SELECT * FROM stock; UPDATE stock SET price = $1", true, true},

		{read + "INSERT INTO sales VALUES ($1)", false, false},
		{read + "UPDATE stock SET price = $2", false, false},
		{read + "UPDATE stock SET n = $2, v = v + 1 WHERE id = $1 AND v = $3", false, false},
		{read + "UPDATE stock SET n = n - $2 WHERE id = $1 AND n >= $2", false, false},

		// A column of another relation is not the stored value.
		{read + "UPDATE stock AS s SET n = v.n" + values, true, true},
		{read + "UPDATE stock s SET n = v.n" + values + " AND v.n >= 0", true, true},
		{read + "UPDATE stock s SET n = s.n - v.n" + values + " AND v.n > 0", true, false},
		{read + "UPDATE stock s SET n = s.n - v.n" + values + " AND s.n >= v.n", false, false},
		{read + "UPDATE shop.stock SET n = stock.n - 1 WHERE stock.n > 0", false, false},
		{read + "UPDATE stock s JOIN v ON v.id = s.id SET s.n = v.n", true, true},
		{read + "INSERT INTO stock VALUES (1, 2) AS v ON DUPLICATE KEY UPDATE n = v.n", true, true},
		{read + "INSERT INTO stock VALUES (1, 2) ON DUPLICATE KEY UPDATE n = VALUE(n)", true, true},
		{read + "MERGE INTO stock s USING v ON v.id = s.id WHEN MATCHED THEN UPDATE SET n = v.n", true, true},
	} {
		got := [2]bool{reliesOnARead(c.statements, false), reliesOnARead(c.statements, true)}
		if want := [2]bool{c.relies, c.underLock}; got != want {
			t.Errorf("%s\ngot %v, want %v", c.statements, got, want)
		}
	}
}

func TestALockingClauseNamesATableOfTheOutermostQuery(t *testing.T) {
	for query, want := range map[string]string{
		`SELECT n FROM stock`:                                     `stock`,
		`SELECT n FROM shop."Stock" WHERE id = 1`:                 `"Stock"`,
		`SELECT n FROM prices p JOIN stock AS "S" USING (id)`:     `"S"`,
		`SELECT n FROM stock s, prices`:                           `s`,
		`SELECT n FROM stock LEFT JOIN prices USING (id) LIMIT 1`: `stock`,
		`SELECT (SELECT 1 FROM stock a) FROM stock b`:             `b`,
		`SELECT EXISTS (SELECT 1 FROM stock)`:                     ``,
		`WITH s AS (SELECT n FROM stock) SELECT n FROM s`:         ``,
		`SELECT n FROM stock UNION SELECT 1`:                      ``,
	} {
		if got := (&Words{Dialect: sqldb.Postgres}).tokens(query).outerName("stock"); got != want {
			t.Errorf("%s\ngot %q, want %q", query, got, want)
		}
	}
}

func TestResultsHaveTheSameDigestIfAndOnlyIfTheyHaveTheSameRows(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	values := []driver.Value{nil, "", "a", "aa", int64(1), int64(11)}
	names := []string{"NULL", "empty", "a", "aa", "1", "11"}

	byRows := map[string]digest{}
	byDigest := map[digest]string{}
	for range 2000 {
		var result Result
		var rows []string
		for range random.IntN(3) {
			first := random.IntN(len(values))
			second := random.IntN(len(values))
			result.AddValues([]driver.Value{values[first], values[second]})
			rows = append(rows, names[first]+" "+names[second])
		}
		slices.Sort(rows)

		text := strings.Join(rows, ", ")
		got := result.get()
		if earlier, seen := byRows[text]; seen && earlier != got {
			t.Fatalf("the rows %q have two digests", text)
		}
		if earlier, seen := byDigest[got]; seen && earlier != text {
			t.Fatalf("the rows %q and %q have one digest", earlier, text)
		}
		byRows[text] = got
		byDigest[got] = text
	}
}
