package contention

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

func run(s Setting, statements string) Run {
	return Run{s, (&join.Words{Dialect: sqldb.Postgres}).Accesses(statements)}
}

const (
	selectStock = "SELECT n FROM stock WHERE id = $1; "
	saveStock   = "UPDATE stock SET n = $2 WHERE id = $1; "
	takeOne     = "UPDATE stock SET n = n - 1 WHERE id = $1; "
	lockAccount = "SELECT 1 FROM accounts WHERE id = $1 FOR UPDATE; "
	addSale     = "INSERT INTO sales VALUES ($1); "
)

func TestConcurrentRunsOfOneHandler(t *testing.T) {
	for statements, want := range map[string]bool{
		selectStock + saveStock:                                        true,
		selectStock + takeOne:                                          true,
		"SELECT * FROM stock; " + takeOne:                              true, //nolint:unqueryvet // as GORM writes it
		"INSERT INTO sales SELECT max(id) + 1 FROM sales":              true,
		takeOne + "INSERT INTO stock VALUES ($1, -1)":                  true,
		lockAccount + selectStock + saveStock:                          true,
		selectStock + saveStock + "SELECT n FROM stock FOR UPDATE":     true,
		takeOne + "SELECT count(*) FROM sales; " + addSale:             true,
		selectStock + "UPDATE stock SET id = $1, n = $2 WHERE id = $1": true,

		takeOne + addSale:                                                                 false,
		takeOne + selectStock:                                                             false,
		selectStock + addSale:                                                             false,
		"SELECT price FROM stock; " + takeOne:                                             false,
		"SELECT n FROM stock FOR SHARE; " + saveStock:                                     false,
		selectStock + "SELECT n FROM stock FOR UPDATE; " + saveStock:                      false,
		lockAccount + "SELECT sum(n) FROM sales; " + addSale:                              false,
		"SELECT pg_advisory_xact_lock(1); SELECT max(id) FROM sales; " + addSale:          false,
		selectStock + "UPDATE stock SET n = $2, v = v + 1 WHERE id = $1 AND v = $3":       false,
		selectStock + "UPDATE stock SET n = n - $2 WHERE id = $1 AND n >= $2":             false,
		"INSERT INTO stock VALUES ($1, 1) ON CONFLICT (id) DO UPDATE SET n = stock.n + 1": false,
	} {
		var w Watch
		found, _ := w.Observe(run(Setting{Consumer: "orders", Overlaps: true}, statements))
		if len(found) > 0 != want {
			t.Errorf("%s\nhazards %v, want one: %t", statements, found, want)
		}
	}
}

func TestAColumnOfAnotherRelationIsNotTheStoredValue(t *testing.T) {
	const values = " FROM (VALUES ($1, $2)) AS v(id, n) WHERE v.id = s.id"
	for statements, want := range map[string]bool{
		selectStock + "UPDATE stock AS s SET n = v.n" + values:                        true,
		selectStock + "UPDATE stock s SET n = v.n" + values + " AND v.n >= 0":         true,
		selectStock + "UPDATE stock s SET n = s.n - v.n" + values:                     true,
		selectStock + "UPDATE stock s SET n = s.n - v.n" + values + " AND v.n > 0":    true,
		selectStock + "UPDATE stock s SET n = s.n - v.n" + values + " AND s.n >= v.n": false,
		selectStock + "UPDATE stock AS s SET n = s.n - 1 WHERE s.n > 0":               false,
		selectStock + "UPDATE shop.stock SET n = stock.n - 1 WHERE stock.n > 0":       false,

		lockAccount + selectStock + "UPDATE stock s JOIN v ON v.id = s.id SET s.n = v.n":                             true,
		lockAccount + selectStock + "INSERT INTO stock VALUES (1, 2) AS v ON DUPLICATE KEY UPDATE n = v.n":           true,
		lockAccount + selectStock + "INSERT INTO stock VALUES (1, 2) ON DUPLICATE KEY UPDATE n = VALUE(n)":           true,
		lockAccount + selectStock + "MERGE INTO stock s USING v ON v.id = s.id WHEN MATCHED THEN UPDATE SET n = v.n": true,
	} {
		var w Watch
		found, _ := w.Observe(run(Setting{Consumer: "orders", Overlaps: true}, statements))
		if len(found) > 0 != want {
			t.Errorf("%s\nhazards %v, want one: %t", statements, found, want)
		}
	}
}

func TestTwoLoopsAreReportedIfNoOrderOfThemExplainsTheResult(t *testing.T) {
	for _, c := range []struct {
		first, second string
		want          string // the consumers that are reported
	}{
		{selectStock + saveStock, takeOne, "first"},
		{selectStock + saveStock, selectStock + saveStock, "first second"},
		{"SELECT count(*) FROM sales; " + addSale, addSale, "first"},
		{"INSERT INTO orders VALUES ($1); SELECT 1 FROM payments", "INSERT INTO payments VALUES ($1); SELECT 1 FROM orders",
			"first second"},
		{"SELECT open FROM accounts; " + addSale, lockAccount + "SELECT sum(n) FROM sales; UPDATE accounts SET open = false", "first"},
		{selectStock + "SELECT n FROM returns; " + addSale, takeOne + "UPDATE returns SET n = n + 1", "first"},

		{selectStock + saveStock, "INSERT INTO stock VALUES ($1, $2)", ""},
		{"SELECT price FROM prices; " + takeOne, "UPDATE prices SET price = $1", ""},
		{selectStock, takeOne, ""},
	} {
		runs := []Run{run(Setting{Consumer: "first"}, c.first), run(Setting{Consumer: "second"}, c.second)}
		for _, arrival := range [][]int{{0, 1, 0, 1}, {1, 0, 1, 0}} {
			var w Watch
			reported := map[string]int{}
			for _, i := range arrival {
				found, _ := w.Observe(runs[i])
				for _, h := range found {
					reported[h.Reader.Consumer]++
				}
			}
			for _, consumer := range []string{"first", "second"} {
				if reported[consumer] != strings.Count(c.want, consumer) {
					t.Errorf("%s | %s\nin order %v: reported %v, want %q", c.first, c.second, arrival, reported, c.want)
				}
			}
		}
	}
}

// The first read may be harmless, and a user who sees only that one would declare the whole handler right.
func TestEachTableOfAHandlerIsReportedOnce(t *testing.T) {
	const payment = "SELECT 1 FROM sales; " + selectStock + saveStock + addSale
	var w Watch
	for _, c := range []struct{ statements, want string }{
		{payment, "sales stock"},
		{payment + takeOne, ""},
		{payment + "SELECT n FROM accounts; UPDATE accounts SET n = $1", "accounts"},
	} {
		found, _ := w.Observe(run(Setting{Consumer: "orders", Overlaps: true}, c.statements))
		var tables []string
		for _, h := range found {
			for _, r := range h.Races {
				tables = append(tables, r.Table)
			}
		}
		if got := strings.Join(tables, " "); got != c.want || len(found) > 1 {
			t.Errorf("%s\n%d warnings about %q, want %q", c.statements, len(found), got, c.want)
		}
	}
}

func TestOnlyASecondInstanceWakesTheHazardOfOneLoop(t *testing.T) {
	for _, s := range []Setting{{Consumer: "ordered", Ordered: true, Overlaps: true}, {Consumer: "isolated", Isolated: true}} {
		var w Watch
		if found, dormant := w.Observe(run(s, selectStock+saveStock)); len(found) > 0 || dormant {
			t.Errorf("%s: found %v, dormant %t", s.Consumer, found, dormant)
		}
	}

	var w Watch
	if found, dormant := w.Observe(run(Setting{Consumer: "loop"}, selectStock+saveStock)); len(found) > 0 || !dormant {
		t.Fatalf("found %v, dormant %t", found, dormant)
	}
	if found := w.Beside("pod/2"); len(found) != 1 || found[0].Instance != "pod/2" || found[0].Races[0].Table != "stock" || w.Dormant() {
		t.Errorf("found %v, still dormant: %t", found, w.Dormant())
	}
}
