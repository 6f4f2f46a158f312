package outbox_test

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// outboxOnly returns a rig without an inbox, and with the queue "events".
func outboxOnly(t *testing.T, db *sql.DB) *rig {
	t.Helper()
	testkit.Must(t, outbox.Migrate(t.Context(), db))
	out, err := outbox.Open(t.Context(), db, outbox.Config{})
	testkit.Must(t, err)

	r := &rig{TB: t, db: db, outbox: out, url: testkit.NewVirtualHost(t)}
	r.broker = testkit.Channel(r, r.url)
	r.queue("events")
	r.target = r.publisher(rabbit.PublisherConfig{})
	return r
}

// relayLarge publishes n messages of 9 kB on the pool, and checks that each arrives with its own body.
func (r *rig) relayLarge(n int) {
	r.Helper()
	body := func(i int) string { return strings.Repeat(fmt.Sprintf("%9d", i), 1000) }
	stop := r.relay(r.target)
	defer stop()

	for i := range n {
		testkit.Must(r, r.outbox.In(r.db).Publish("events", message.NewMessage("", []byte(body(i)))))
		r.outbox.Wake()
	}
	for i, got := range bodies(r.receive("events", n)) {
		if got != body(i) {
			r.Fatalf("message %d has the body %.30q", i, got)
		}
	}
	r.empty()
}

func TestBehindPgBouncerNoStatementOfAnotherClientRuns(t *testing.T) {
	testkit.FullOnly(t)
	for name, c := range map[string]struct{ driver, parameter string }{
		"pq":                   {"postgres", ""},
		"pq binary_parameters": {"postgres", "binary_parameters=yes"},
		"pgx cache_describe":   {"pgx", "default_query_exec_mode=cache_describe"},
		"pgx describe_exec":    {"pgx", "default_query_exec_mode=describe_exec"},
		"pgx exec":             {"pgx", "default_query_exec_mode=exec"},
		"pgx simple_protocol":  {"pgx", "default_query_exec_mode=simple_protocol"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			database := testkit.NewPostgresDatabase(t)
			r := outboxOnly(t, testinbox.Open(t, c.driver, testkit.BehindPgBouncer(t, database, c.parameter)))
			other := testinbox.Open(t, "postgres", testkit.BehindPgBouncer(t, database, "binary_parameters=yes"))
			_, err := other.Exec("CREATE TABLE customers AS SELECT id, 'Main Street' AS address FROM generate_series(1, 40) id")
			testkit.Must(t, err)

			var busy sync.WaitGroup
			defer busy.Wait()
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			busy.Go(func() {
				for ctx.Err() == nil {
					if _, err := other.Exec("DELETE FROM customers WHERE id = $1 RETURNING address", 0); err != nil {
						t.Errorf("the other client: %v", err)
						return
					}
				}
			})
			r.relayLarge(40)

			var left int
			testkit.Must(t, other.QueryRow("SELECT count(*) FROM customers").Scan(&left))
			if left != 40 {
				t.Errorf("%d of 40 customers are left", left)
			}
		})
	}
}

// onlyInTransactions fails the test for each statement with arguments outside a transaction. pgx's adapter adds an
// argument to every query, so those count, too.
type onlyInTransactions struct{ t *testing.T }

func (o onlyInTransactions) TraceQueryStart(ctx context.Context, c *pgx.Conn, q pgx.TraceQueryStartData) context.Context {
	if len(q.Args) > 0 && c.PgConn().TxStatus() == 'I' {
		o.t.Errorf("outside a transaction: %s", q.SQL)
	}
	return ctx
}

func (onlyInTransactions) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func TestNoStatementThatAPoolerCanSplitIsOutsideATransaction(t *testing.T) {
	t.Parallel()
	config, err := pgx.ParseConfig(testkit.NewPostgresDatabase(t))
	testkit.Must(t, err)
	config.Tracer = onlyInTransactions{t}
	db := stdlib.OpenDB(*config)
	t.Cleanup(func() { testkit.Must(t, db.Close()) })
	r := outboxOnly(t, db)
	r.relayLarge(2)

	out := r.outbox.In(db)
	testkit.Must(t, out.PublishAt(time.Now().Add(time.Hour), "timer", "events", message.NewMessage("", nil)))
	if n, err := out.Cancel("timer"); n != 1 || err != nil {
		t.Errorf("cancelled %d messages: %v", n, err)
	}

	// Only a statement with arguments can delete these rows.
	for _, id := range []string{"it''s", "what?"} {
		testkit.Must(t, out.Publish("events", message.NewMessage("", []byte(id))))
		_, err = db.Exec("UPDATE sekali_outbox SET event_id = '" + id + "' WHERE id = (SELECT max(id) FROM sekali_outbox)")
		testkit.Must(t, err)
	}
	r.relay(r.target)
	r.empty()
}

func TestRelayBesideQueriesThatLeaveTransactionsOpen(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	dsn := testkit.NewMariaDBDatabase(t)
	db := testinbox.Open(t, "mysql", dsn)
	db.SetMaxOpenConns(1)
	r := outboxOnly(t, db)
	_, err := db.Exec("SET autocommit = 0")
	testkit.Must(t, err)
	rows := func(db *sql.DB) (n int) {
		testkit.Must(t, db.QueryRow("SELECT count(*) FROM sekali_outbox").Scan(&n))
		return n
	}

	rows(db) // leaves a snapshot of the empty table
	other := testinbox.Open(t, "mysql", dsn)
	testkit.Must(t, r.outbox.In(other).Publish("events", message.NewMessage("", []byte("first"))))
	if n, _, err := r.outbox.Waiting(t.Context()); n != 1 || err != nil {
		t.Fatalf("%d messages wait, want 1: %v", n, err)
	}
	testkit.Must(t, r.outbox.In(db).Publish("events", message.NewMessage("", []byte("second"))))
	if n := rows(other); n != 2 {
		t.Fatalf("%d of 2 messages are committed", n)
	}

	rows(db)
	r.relay(r.target)
	same(t, "bodies", bodies(r.receive("events", 2)), []string{"first", "second"})
	r.eventually("the commit of the delete", func() bool { return rows(other) == 0 })
}
