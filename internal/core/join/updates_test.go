package join

import (
	"database/sql/driver"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// sentOn returns a Join that knows the table stock, and a read of it.
func sentOn(dialect *sqldb.Dialect, query string, args ...any) (*Join, *unlockedRead) {
	j := &Join{rules: &Rules{Words: &Words{Dialect: dialect}}}
	j.rules.tables.set("stock", &tableFacts{tables: []string{"stock"}, exists: true})
	j.rules.effects.set("visit", true)

	text := j.rules.Words.parsed(query)
	e := &execution{statement: Statement{SQL: query, Args: args}, text: text, access: text.accesses[0], tokens: text.tokens[0]}
	e.record()
	return j, &unlockedRead{execution: e, table: "stock"}
}

func spell(locks ...rowLock) string {
	var texts []string
	for _, l := range locks {
		if l.text != "" {
			texts = append(texts, fmt.Sprint(l.text, " ", l.args))
		}
	}
	return strings.Join(texts, "; ")
}

func TestAWriteIsLockedByItsOwnCondition(t *testing.T) {
	for query, want := range map[string]string{
		`UPDATE shop.stock s SET n = $1 WHERE s.id = $3 OR $3 = $2 RETURNING n`: `SELECT 1 FROM shop.stock s WHERE s.id = $1 OR $1 = $2 FOR NO KEY UPDATE [c b]`,
		`DELETE FROM stock WHERE id IN ($1, $2, $3)`:                            `SELECT 1 FROM stock WHERE id IN ($1, $2, $3) FOR NO KEY UPDATE [a b c]`,
		`UPDATE stock SET n = $1 + $2 + $3`:                                     `SELECT 1 FROM stock FOR NO KEY UPDATE []`,
		`SELECT $1, $2 FROM stock WHERE id = $3 FOR UPDATE`:                     `SELECT 1 FROM stock WHERE id = $1 FOR NO KEY UPDATE [c]`,

		`UPDATE stock SET n = $1 WHERE id = $2`:                            ``, // an argument is an option of pgx
		`UPDATE stock SET n = $1 FROM b WHERE id = $2 + $3`:                ``,
		`DELETE FROM stock USING b WHERE id = $1 + $2 + $3`:                ``,
		`UPDATE stock SET n = $1 WHERE id IN (SELECT $2 + $3 FROM b)`:      ``,
		`UPDATE stock SET n = $1 WHERE id = visit($2, $3)`:                 ``,
		`UPDATE stock SET n = $1 + $2 + $3 WHERE CURRENT OF c`:             ``,
		`INSERT INTO stock VALUES ($1, $2, $3) ON CONFLICT (id) DO UPDATE`: ``,
	} {
		j, w := sentOn(sqldb.Postgres, query, "a", "b", "c")
		if got := spell(j.writeLock(w.execution)); got != want {
			t.Errorf("%s\n got %s\nwant %s", query, got, want)
		}
	}

	j, w := sentOn(sqldb.MySQL, "UPDATE `stock` SET n = ?, note = '?' WHERE id = ?", "a", "b")
	if got, want := spell(j.writeLock(w.execution)), "SELECT 1 FROM `stock` WHERE id = ? FOR UPDATE [b]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAReadIsLockedWhereItNamesItsTable(t *testing.T) {
	for query, want := range map[string]struct {
		acceptsClause bool
		sources       []string
	}{
		`SELECT n FROM prices p JOIN stock AS "S" USING (id) LIMIT 1`: {true, []string{`prices p JOIN stock AS "S" USING (id) FOR NO KEY UPDATE OF "S"`}},
		`SELECT n, (SELECT count(*) FROM b) FROM stock s, b`:          {true, []string{`stock s, b FOR NO KEY UPDATE OF s`}},
		`SELECT coalesce(sum(n), 0) FROM stock WHERE x GROUP BY y`:    {false, []string{`stock WHERE x FOR NO KEY UPDATE OF stock`}},
		`SELECT EXISTS (SELECT 1 FROM stock WHERE (x)) FROM b`:        {false, []string{`stock WHERE (x) FOR NO KEY UPDATE OF stock`}},
		`INSERT INTO b SELECT n FROM stock ON CONFLICT DO NOTHING`:    {false, []string{`stock FOR NO KEY UPDATE OF stock`}},
		`SELECT max(n) FROM b LEFT OUTER JOIN stock USING (id)`:       {false, []string{`b JOIN stock USING (id) FOR NO KEY UPDATE OF stock`}},
		`SELECT visit(n) FROM stock`:                                  {false, []string{`stock FOR NO KEY UPDATE OF stock`}},
		`SELECT n FROM stock WHERE visit(n)`:                          {false, nil},
		`SELECT n FROM stock a WHERE x UNION SELECT n FROM stock b`: {false, []string{
			`stock a WHERE x FOR NO KEY UPDATE OF a`, `stock b FOR NO KEY UPDATE OF b`,
		}},
	} {
		j, r := sentOn(sqldb.Postgres, query)
		var sources []string
		for _, l := range j.sourceLocks(r) {
			sources = append(sources, strings.TrimPrefix(l.text, "SELECT 1 FROM "))
		}
		if accepts := j.mayAcceptClause(r); accepts != want.acceptsClause || !slices.Equal(sources, want.sources) {
			t.Errorf("%s\n got %t %q\nwant %+v", query, accepts, sources, want)
		}
	}
}

// The seeds are the cases of accesses, cut at each byte.
func FuzzLocksCanBeSpelledForAnyText(f *testing.F) {
	for _, c := range accessCases {
		f.Add(c.query)
	}
	f.Fuzz(func(t *testing.T, query string) {
		for end := range min(len(query), 300) + 1 {
			for _, dialect := range []*sqldb.Dialect{sqldb.Postgres, sqldb.MySQL} {
				text := (&Words{Dialect: dialect}).parsed(query[:end])
				if len(text.accesses) == 0 {
					continue
				}

				j, r := sentOn(dialect, query[:end], make([]any, strings.Count(query[:end], "$")+strings.Count(query[:end], "?"))...)
				for _, t := range r.tokens {
					j.rules.tables.set(t.text, &tableFacts{tables: []string{t.text}})
					j.rules.tables.set(r.tokens.spellingOf(t.text), &tableFacts{tables: []string{t.text}})
				}
				for _, function := range text.statement.calls {
					j.rules.effects.set(function, false)
				}

				locks := []rowLock{j.writeLock(r.execution)}
				for _, table := range r.access.Reads {
					locks = append(locks, j.sourceLocks(&unlockedRead{execution: r.execution, table: table})...)
				}
				for _, l := range locks {
					if l.text != "" && !strings.HasPrefix(l.text, "SELECT 1 FROM ") {
						t.Errorf("%q gives the lock %q", query[:end], l.text)
					}
				}
			}
		}
	})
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
