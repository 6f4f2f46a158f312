package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

func init() {
	commands["growth"] = command{"measure consumers and the daily purge with 1 and 10 million claims", growth}
}

const (
	// growthQueue is also the name of its consumer.
	growthQueue = "growth"
	// growthDays are the days over which the claims are spread.
	growthDays = 30
)

// grownTable is a database with many claims.
type grownTable struct {
	claims     int
	pool       *pgxpool.Pool
	urls       map[string]string // by place
	filled     time.Time         // later claims are those of measurements
	purgedDays int
}

// growthCase is a consumer at a place.
type growthCase struct {
	system
	place    string
	messages int
	broker   string
}

func (c growthCase) label(g *grownTable) string {
	return fmt.Sprintf("%s: %s, %d claims", c.place, c.name, g.claims)
}

func growth(ctx context.Context, t *tool) {
	claims := t.flags.Int("claims", 10_000_000, "claims in the large table; the small one has a tenth")
	rounds := t.flags.Int("rounds", 5, "rounds of the consumers alone; medians count")
	purges := t.flags.Int("purges", 1, "rounds of purges beside them")
	messages := t.flags.Int("messages", 10_000, "messages of each measurement; batches get three times as many")
	trip := t.flags.Duration("trip", 500*time.Microsecond, "latency added to each round trip to the database")
	t.parse()
	if *claims < 1000 || *messages < 20 || *rounds < 1 {
		t.Fatal("give at least -claims 1000, -messages 20 and -rounds 1")
	}

	broker := testkit.NewVirtualHost(t)
	var cases []growthCase
	for _, place := range []string{"local", "with latency"} {
		single := system{name: "one message per transaction", run: app{}.run}
		cases = append(cases,
			growthCase{single, place, *messages, broker},
			growthCase{system{name: "batches", run: app{batches: true}.run}, place, 3 * *messages, broker})
	}
	tables := [2]*grownTable{growTable(ctx, t, *claims/10, *trip), growTable(ctx, t, *claims, *trip)}

	for range *rounds {
		for _, i := range rand.Perm(len(cases)) {
			cases[i].compare(ctx, t, tables)
		}
		for _, g := range tables { // or the small table would grow by half
			_, err := g.pool.Exec(ctx, "DELETE FROM processed_messages WHERE processed_at > $1", g.filled)
			t.must(err)
		}
	}

	for range *purges {
		for _, c := range cases {
			for _, g := range tables {
				c.purge(ctx, t, g)
			}
		}
	}
	slices.SortFunc(t.Figures, func(a, b *figure) int { return cmp.Compare(a.Name, b.Name) })
}

// growTable makes claims with random UUIDs, stored in the order of their time. The index is built afterwards, which
// is faster, and as full as random inserts leave it.
func growTable(ctx context.Context, t *tool, claims int, trip time.Duration) *grownTable {
	fmt.Fprintf(os.Stderr, "inserting %d claims\n", claims)
	url := testkit.NewPostgresDatabase(t)
	pool, err := pgxpool.New(ctx, url)
	t.must(err)
	t.Cleanup(pool.Close)

	db := stdlib.OpenDBFromPool(pool)
	t.must(errors.Join(pgxinbox.Migrate(ctx, pool, pgxinbox.Config{}), dlq.Migrate(ctx, db), db.Close()))

	g := &grownTable{claims: claims, pool: pool, urls: map[string]string{"local": url, "with latency": away(t, url, trip/2, 0)}}
	var off string
	t.must(pool.QueryRow(ctx, `SELECT now(), coalesce(string_agg(name, ', '), '') FROM pg_settings
		WHERE name IN ('autovacuum', 'fsync', 'synchronous_commit', 'full_page_writes') AND setting <> 'on'`).Scan(&g.filled, &off))
	if off != "" {
		t.Fatalf("switch these settings of PostgreSQL on: %s", off)
	}

	g.exec(ctx, t,
		"CREATE TABLE effects (id BIGINT PRIMARY KEY, n BIGINT NOT NULL)",
		"ALTER TABLE processed_messages DROP CONSTRAINT processed_messages_pkey",
		fmt.Sprintf(`INSERT INTO processed_messages (consumer_name, message_key, processed_at, fingerprint, content_print)
			SELECT '%s', md5(n::text)::uuid::text, timestamptz '%s' - (n::float8 - 0.5) / %[3]d * interval '%[4]d hours', p, p
			FROM (SELECT generate_series(%[3]d, 1, -1) n, substr(sha256(''), 1, 17) p) v`,
			growthQueue, g.filled.Format(time.RFC3339Nano), claims, 24*growthDays),
		"ALTER TABLE processed_messages ADD PRIMARY KEY (consumer_name, message_key) WITH (fillfactor = 70)",
		"ALTER INDEX processed_messages_pkey RESET (fillfactor)",
		"VACUUM ANALYZE processed_messages", "CHECKPOINT")

	var size float64
	t.must(pool.QueryRow(ctx, "SELECT pg_total_relation_size('processed_messages')").Scan(&size))
	t.add(fmt.Sprintf("size of %d claims", claims), size/1e6, "MB")
	return g
}

func (g *grownTable) exec(ctx context.Context, t *tool, statements ...string) {
	for _, statement := range statements {
		_, err := g.pool.Exec(ctx, statement)
		t.must(err)
	}
}

// compare measures the consumer on both tables, in random order.
func (c growthCase) compare(ctx context.Context, t *tool, tables [2]*grownTable) {
	var rates [2]float64
	for _, i := range rand.Perm(len(tables)) {
		g := tables[i]
		w := c.prepare(ctx, t, g, c.messages)
		measure(ctx, t, c.system, w)
		g.count(t, c.messages)

		rates[i] = w.rate()
		t.add(c.label(g), rates[i], "messages/s")
		fmt.Fprintf(os.Stderr, "%s: %.0f messages/s\n", c.label(g), rates[i])
	}

	t.add(fmt.Sprintf("ratio, %s to %d", c.label(tables[1]), tables[0].claims), rates[1]/rates[0], "")
}

// prepare fills the queue, and resets the effects.
func (c growthCase) prepare(ctx context.Context, t *tool, g *grownTable, messages int) work {
	g.exec(ctx, t, "TRUNCATE effects", fmt.Sprintf("INSERT INTO effects SELECT generate_series(0, %d), 0", messages-1),
		"VACUUM ANALYZE effects")

	conn, err := amqp.Dial(c.broker)
	t.must(err)
	defer conn.Close()
	ch, err := conn.Channel()
	t.must(err)
	_, err = ch.QueueDelete(growthQueue, false, false, false) // the broker can forget the last acks of a consumer
	t.must(err)
	t.must(publish(ctx, conn, growthQueue, events(messages)...))

	warmUp := c.messages / 20
	return work{
		Broker: c.broker, Database: g.urls[c.place], Queue: growthQueue, store: stores[onPgx], meter: newMeter(warmUp, messages-warmUp),
	}
}

func (g *grownTable) count(t *tool, messages int) {
	db := stdlib.OpenDBFromPool(g.pool)
	defer func() { _ = db.Close() }()
	count(t, db, messages, once)
}
