package faults

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// withUnrelated returns a seed with n tables that the handler does not use. Every tenth has a row.
func withUnrelated(n int) string {
	var seed strings.Builder
	seed.WriteString("CREATE TABLE stock (n INT); INSERT INTO stock VALUES (10);")
	for i := range n {
		fmt.Fprintf(&seed, "CREATE TABLE unrelated_%d (id INT PRIMARY KEY, name VARCHAR(50));", i)
		if i%10 == 0 {
			fmt.Fprintf(&seed, "INSERT INTO unrelated_%d VALUES (1, 'a');", i)
		}
	}
	return seed.String()
}

func takeThree(ctx context.Context, _ string) error {
	tx, err := inbox.Tx(ctx)
	for i := 0; i < 3 && err == nil; i++ {
		_, err = tx.ExecContext(ctx, "UPDATE stock SET n = n - 1")
	}
	return err
}

// prepared returns a place with an inbox, and takeThree as its handler.
func prepared[C any](
	t testing.TB, url string, migrate func(context.Context, *sql.DB, C) error,
	open func(context.Context, *sql.DB, C) (*inbox.Inbox, error), seed string,
) (*Place, Handler) {
	p, err := NewPlace(t, url)
	testkit.Must(t, err)
	db, err := p.SQL()
	testkit.Must(t, err)

	h, c := Handler{Key: inbox.DefaultKey, New: func() any { return takeThree }}, StoreConfig[C]("test")
	testkit.Must(t, p.Prepare(seed, func(ctx context.Context) (err error) {
		testkit.Must(t, migrate(ctx, db, c))
		h.Inbox, err = open(ctx, db, c)
		testkit.Must(t, err)
		return h.Inbox.Register(ctx, inbox.Consumer{Name: Consumer})
	}))

	return p, h
}

func TestUnrelatedTablesAreReadTwice(t *testing.T) {
	t.Parallel()
	p, h := prepared(t, "sqlite", sqliteinbox.Migrate, sqliteinbox.Open, withUnrelated(100))

	counting := &wire{}
	counting.arm(story{}, false)
	_ = p.database.direct.Close()
	p.database.dsn += "&_pragma=busy_timeout(10000)"
	var err error
	if p.database.direct, err = p.database.pool(counting); err != nil {
		t.Fatal(err)
	}
	starts := 0
	h.New = func() any {
		if starts++; starts == 5 {
			h.Inbox.Ended(t.Context()) // a heartbeat after the first run, as on a slow machine
		}
		return takeThree
	}
	Once(t, p, "order", h)

	requests, _ := counting.disarm()
	n := 0
	for _, r := range requests {
		if strings.Contains(r.statement, "unrelated_") {
			n++
		}
	}
	if want := 2 * (10 + 1); n != want { // each table with rows, and all empty ones at once
		t.Errorf("%d statements on unrelated tables, want %d", n, want)
	}
}

// BenchmarkUnrelatedTables reports how many times as long a test takes with 100 unrelated tables: the first one of
// a Place, which also creates them, and the next one.
func BenchmarkUnrelatedTables(b *testing.B) {
	url := testkit.Postgres(b)
	var first, next [2]time.Duration
	for b.Loop() {
		for i, tables := range []int{0, 100} {
			began := time.Now()
			p, h := prepared(b, url, pginbox.Migrate, pginbox.Open, withUnrelated(tables))
			for _, sum := range []*time.Duration{&first[i], &next[i]} {
				Once(b, p, "order", h)
				*sum += time.Since(began)
				began = time.Now()
			}
		}
	}
	b.ReportMetric(first[1].Seconds()/first[0].Seconds(), "first-ratio")
	b.ReportMetric(next[1].Seconds()/next[0].Seconds(), "next-ratio")
}
