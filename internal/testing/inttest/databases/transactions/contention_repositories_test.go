package transactions

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// repository reads, works, and writes. Its table has the columns k and n.
type repository struct {
	name string
	// keyed says that k is the primary key, and stocked that each row exists at the start, with n = order.Limit.
	keyed, stocked bool
	apply          func(ctx context.Context, in *instance, o order) error
	// want returns the sum of n for a row after one loop has applied so many orders to it.
	want func(orders, limit int) int
}

// work is the time between a repository's read and its write.
const work = 3 * time.Millisecond

// readThen returns a repository's code. In its statements, %s is the table.
func readThen(read string, write func(in *instance, o order, n int) (string, []any)) func(context.Context, *instance, order) error {
	return func(ctx context.Context, in *instance, o order) error {
		n, err := in.number(ctx, fmt.Sprintf(read, o.Table), o.Row)
		if err != nil {
			return err
		}
		<-time.After(work)

		query, args := write(in, o, n)
		if query == "" {
			return nil
		}
		return in.exec(ctx, fmt.Sprintf(query, o.Table), args...)
	}
}

func when(condition bool, query string, args ...any) (string, []any) {
	if !condition {
		return "", nil
	}
	return query, args
}

const (
	selectRow = "SELECT n FROM %s WHERE k = ?"
	insertRow = "INSERT INTO %s (k, n) VALUES (?, ?)"
	saveRow   = "UPDATE %s SET n = ? WHERE k = ?"
	takeOne   = "UPDATE %s SET n = n - 1 WHERE k = ?"
)

func saveOneLess(_ *instance, o order, n int) (string, []any) { return saveRow, []any{n - 1, o.Row} }
func oneLessEach(orders, limit int) int                       { return limit - orders }

var writeBack = repository{"write_back", true, true, readThen(selectRow, saveOneLess), oneLessEach}

// rightInOneLoop are the repositories that lose updates if runs overlap without protection.
var rightInOneLoop = []repository{
	writeBack,
	{"upsert", true, false, readThen(selectRow, func(in *instance, o order, n int) (string, []any) {
		if in.store == mariaDB {
			return insertRow + " ON DUPLICATE KEY UPDATE n = VALUES(n)", []any{o.Row, n + 1}
		}
		return insertRow + " ON CONFLICT (k) DO UPDATE SET n = excluded.n", []any{o.Row, n + 1}
	}), func(orders, _ int) int { return orders }},
	{"count_then_insert", false, false, readThen("SELECT count(*) FROM %s WHERE k = ?", func(_ *instance, o order, n int) (string, []any) {
		return when(n < o.Limit, insertRow, o.Row, 1)
	}), func(orders, limit int) int { return min(orders, limit) }},
	{"exists_then_insert", false, false, readThen("SELECT 1 WHERE EXISTS (SELECT 1 FROM %s WHERE k = ?)",
		func(_ *instance, o order, n int) (string, []any) { return when(n == 0, insertRow, o.Row, 1) },
	), func(orders, _ int) int { return min(orders, 1) }},
	{"max_plus_one", false, false, readThen("SELECT coalesce(max(n), 0) FROM %s WHERE k = ?",
		func(_ *instance, o order, n int) (string, []any) { return insertRow, []any{o.Row, n + 1} },
	), func(orders, _ int) int { return orders * (orders + 1) / 2 }},
	{"check_then_add", true, true, readThen(selectRow, func(_ *instance, o order, n int) (string, []any) {
		return when(n > 0, takeOne, o.Row)
	}), func(orders, limit int) int { return max(0, limit-orders) }},
}

// create makes a table of a repository, and returns the order for its first row.
func (w *world) create(r repository, rows, limit int) order {
	o := order{Table: fmt.Sprintf("%s_%d", r.name, rows), Limit: limit}
	if r.keyed {
		testkit.Exec(w.t, w.admin, "CREATE TABLE "+o.Table+" (k INT PRIMARY KEY, n INT NOT NULL)")
	} else {
		testkit.Exec(w.t, w.admin, "CREATE TABLE "+o.Table+" (k INT NOT NULL, n INT NOT NULL)",
			"CREATE INDEX by_"+o.Table+" ON "+o.Table+" (k)")
	}

	if values := make([]string, rows); r.stocked {
		for k := range values {
			values[k] = fmt.Sprintf("(%d, %d)", k, limit)
		}
		testkit.Exec(w.t, w.admin, "INSERT INTO "+o.Table+" VALUES "+strings.Join(values, ", "))
	}
	return o
}

// differences counts the rows whose books are not those of one loop. orders has the number of orders for each row.
func (w *world) differences(r repository, o order, orders map[int]int) (n int) {
	rows, err := w.admin.Query("SELECT k, sum(n) FROM " + o.Table + " GROUP BY k")
	testkit.Must(w.t, err)
	defer rows.Close()

	missing := maps.Clone(orders)
	for rows.Next() {
		var k, sum int
		testkit.Must(w.t, rows.Scan(&k, &sum))
		if delete(missing, k); sum != r.want(orders[k], o.Limit) {
			n++
		}
	}
	testkit.Must(w.t, rows.Err())
	return n + len(missing)
}

// steps returns a repository that sends statements, each with the row for its arguments.
func steps(name string, queries ...string) repository {
	return repository{name: name, keyed: true, stocked: true, apply: func(ctx context.Context, in *instance, o order) (err error) {
		for _, query := range queries {
			if query = fmt.Sprintf(query, o.Table); err == nil && strings.HasPrefix(query, "SELECT") {
				_, err = in.number(ctx, query, o.Row)
			} else if err == nil {
				err = in.exec(ctx, query, o.Row)
			}
		}
		return err
	}}
}
