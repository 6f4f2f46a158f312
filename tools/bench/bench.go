package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func init() {
	commands["bench"] = command{"measure a consumer with Sekali beside those that people write by hand", bench}
}

// workers is how many messages each system handles at once. It is the default of router.New.
const workers = 32

// work is one measurement, as a system sees it.
type work struct {
	Broker, Database, Queue string
	*meter
	sent []time.Time // when each message was sent, if latency is measured
}

// took returns how long ago a message was sent; 0 if that is not measured.
func (w work) took(body []byte) time.Duration {
	if w.sent == nil {
		return 0
	}
	e, err := decode(body)
	if err != nil {
		return 0
	}
	return time.Since(w.sent[e.N])
}

// event is the body of a message, of about 200 bytes. It asks for one UPDATE.
type event struct {
	ID   string
	N    int
	Text string
}

func decode(body []byte) (e event, err error) { return e, json.Unmarshal(body, &e) }

const update = "UPDATE effects SET n = n + 1 WHERE id = $1"

// system consumes until ctx ends.
type system struct {
	name     string
	database bool
	fast     bool // it gets more messages, or its measurement would be too short
	run      func(ctx context.Context, w work) error
	batch    batch // only for batches: what is special
	activeMQ bool  // instead of RabbitMQ
	apart    int   // only with ordering: the distance of a group's events in the queue
}

// systems in the order of the report. Each ratio divides by the system that it names.
var systems = []system{
	{name: "consume and ack only", fast: true, run: onlyAck},
	{name: "no claim, pgx", database: true, run: byHand(withoutClaim)},
	{name: "by hand, amqp091-go and pgx", database: true, run: byHand(withClaim)},
	{name: "by hand, watermill-amqp and lib/pq", database: true, run: byHandWatermill},
	{name: "router.New and pgxinbox", database: true, run: sekali("pgxinbox", false, nil)},
	{name: "router.New and pgxinbox, with queued writes", database: true, run: sekali("pgxinbox-queue", false, nil)},
	{name: "router.New and pgxinbox, with metrics and traces", database: true, run: sekali("pgxinbox", false, observe)},
	{name: "router.New and pginbox on lib/pq", database: true, run: sekali("pginbox", false, nil)},
	{name: "router.New and pgxinbox, with a message returned", database: true, run: sekali("pgxinbox", true, nil)},
	{name: "router.New and pgxinbox, with a message returned and sent", database: true, run: sekali("pgxinbox", true, nil)},
	{name: "ActiveMQ, by hand", database: true, activeMQ: true, run: byHandStomp},
	{name: "ActiveMQ, router.NewOn and pgxinbox", database: true, activeMQ: true, run: sekali("pgxinbox", false, nil)},
	{name: "ActiveMQ, with queued writes", database: true, activeMQ: true, run: sekali("pgxinbox-queue", false, nil)},
	{name: "inbox.Tx on lib/pq", database: true, run: repository(false)},
	{name: "Inbox.DB on lib/pq", database: true, run: repository(true)},
	ordered("ordered", 100, 0),
	ordered("ordered, events side by side", 1, 0),
	ordered("ordered, 10,000 held", 100, 10_000),
	batches("batches on pgx", "pgxinbox", batch{}),
	batches("batches on lib/pq", "pginbox", batch{}),
	{name: "batches on pgx without Watermill", database: true, fast: true, run: plainBatches},
	{name: "batches by hand", database: true, fast: true, run: batchesByHand},
	batches("batches, 1 in 1,000 fails", "pgxinbox", batch{fails: 1000}),
	batches("batches, 1 in 1,000 fails and is named", "pgxinbox", batch{fails: 1000, named: true}),
	batches("batches on 100 rows", "pgxinbox", batch{rows: 100}),
	batches("batches on 100 rows, 4 instances", "pgxinbox", batch{rows: 100, instances: 4}),
}

var ratios = [][2]string{
	{"router.New and pgxinbox, with queued writes", "by hand, amqp091-go and pgx"},
	{"router.New and pgxinbox", "by hand, amqp091-go and pgx"},
	{"router.New and pginbox on lib/pq", "by hand, watermill-amqp and lib/pq"},
	{"ActiveMQ, router.NewOn and pgxinbox", "ActiveMQ, by hand"},
	{"ActiveMQ, with queued writes", "ActiveMQ, by hand"},
	{"router.New and pgxinbox", "no claim, pgx"},
	{"router.New and pgxinbox, with metrics and traces", "router.New and pgxinbox"},
	{"router.New and pgxinbox, with a message returned", "router.New and pgxinbox"},
	{"router.New and pgxinbox, with a message returned and sent", "router.New and pgxinbox"},
	{"Inbox.DB on lib/pq", "inbox.Tx on lib/pq"},
	{"ordered", "router.New and pgxinbox"},
	{"ordered, events side by side", "router.New and pgxinbox"},
	{"ordered, 10,000 held", "ordered"},
	{"no claim, pgx", "consume and ack only"},
	{"batches on pgx", "no claim, pgx"},
	{"batches on pgx", "batches by hand"},
	{"batches on pgx without Watermill", "batches by hand"},
	{"batches on pgx", "consume and ack only"},
	{"batches on lib/pq", "no claim, pgx"},
	{"batches on pgx without Watermill", "no claim, pgx"},
	{"batches, 1 in 1,000 fails", "batches on pgx"},
	{"batches, 1 in 1,000 fails and is named", "batches on pgx"},
	{"batches on 100 rows, 4 instances", "batches on 100 rows"},
}

func bench(ctx context.Context, t *tool) {
	rounds := t.flags.Int("rounds", 5, "rounds; medians count")
	messages := t.flags.Int("messages", 10_000, "messages of each measurement; batches get four times as many")
	trip := t.flags.Duration("trip", 500*time.Microsecond, "latency added to each round trip to the database; 0: measure only locally")
	tolerance := t.flags.Float64("tolerance", 0.2, "share of -trip by which the measured latency may differ")
	only := t.flags.String("only", "", "regular expression for the names of systems to run")
	cpuProfile := t.flags.String("cpuprofile", "", "file for a CPU profile of the whole run")
	t.parse()
	profile(t, *cpuProfile)
	chosen, err := regexp.Compile(*only)
	t.must(err)

	w := work{Broker: testkit.NewVirtualHost(t), Database: testkit.NewPostgresDatabase(t), Queue: "bench"}
	pool, err := pgxpool.New(ctx, w.Database)
	t.must(err)
	t.Cleanup(pool.Close)
	for _, setting := range []string{"fsync", "synchronous_commit", "full_page_writes"} {
		var value string
		t.must(pool.QueryRow(ctx, "SELECT current_setting($1)", setting).Scan(&value))
		if value != "on" {
			t.Fatalf("%s is %s on this PostgreSQL: set it to on, because commits must be durable", setting, value)
		}
	}
	_, err = pool.Exec(ctx, `CREATE TABLE effects (id BIGINT PRIMARY KEY, n BIGINT NOT NULL) WITH (autovacuum_enabled = false);
		CREATE TABLE by_hand (event_id TEXT PRIMARY KEY, at TIMESTAMPTZ NOT NULL DEFAULT now()) WITH (autovacuum_enabled = false)`)
	t.must(err)
	t.must(pgxinbox.Migrate(ctx, pool, pgxinbox.Config{}))
	db := stdlib.OpenDBFromPool(pool)
	t.must(outbox.Migrate(ctx, db))
	t.must(db.Close())
	for _, table := range []string{"processed_messages", "sekali_outbox"} {
		_, err = pool.Exec(ctx, "ALTER TABLE "+table+" SET (autovacuum_enabled = false)")
		t.must(err)
	}
	conn, err := amqp.Dial(w.Broker)
	t.must(err)
	t.Cleanup(func() { conn.Close() })
	far := newLink(t, w.Database, *trip/2, 0)
	t.add("near: round trip", ping(ctx, t, w.Database), "µs")
	t.add("far: round trip", ping(ctx, t, far.url), "µs")
	t.add("near: round trip, all connections busy", busyPing(ctx, t, w.Database), "µs")
	t.add("far: round trip, all connections busy", busyPing(ctx, t, far.url), "µs")
	if *trip > 0 {
		t.add("far: all connections busy"+addedLatency, far.added(t), "µs")
	}

	for round := range *rounds {
		for _, i := range rand.Perm(2 * len(systems)) { // in another order each time
			s, place, w := systems[i/2], "near", w
			if i%2 == 1 {
				place, w.Database = "far", far.url
			}
			if i%2 == 1 && (!s.database || *trip == 0) || !chosen.MatchString(s.name) {
				continue
			}
			fmt.Fprintf(os.Stderr, "round %d of %d: %s, %s\n", round+1, *rounds, s.name, place)
			n := *messages
			if s.fast {
				n *= 4
			}
			emptyTables(ctx, t, pool, n)
			if s.activeMQ {
				w.Broker, w.Queue = testkit.ActiveMQURL(t), testkit.Name(t)
				t.must(fillActiveMQ(ctx, w, n))
			} else {
				fill(ctx, t, conn, w.Queue, n, s.apart)
			}
			if !strings.HasSuffix(s.name, "sent") && !s.activeMQ { // a relay elsewhere sends, which costs this machine nothing
				_, err := pool.Exec(ctx, "INSERT INTO sekali_outbox_relay SELECT 1, 'elsewhere', $1, now() + interval '1 hour'", outboxTarget(w.Broker))
				t.must(err)
			}
			w.meter = newMeter(n/20, n-n/20)
			measure(ctx, t, s, w)
			w.print(&t.report, place+": "+s.name)
			if i%2 == 1 {
				t.add(place+": "+s.name+addedLatency, far.added(t), "µs")
			}
			if s.database {
				count(ctx, t, pool, n, s.batch.wanted(n))
			}
		}
	}
	t.checkLatency(*trip, *tolerance)
	for round := range *rounds {
		for _, i := range rand.Perm(len(latencies)) {
			s, w := latencies[i], w
			if !chosen.MatchString(s.name) {
				continue
			}
			fmt.Fprintf(os.Stderr, "round %d of %d: %s\n", round+1, *rounds, s.name)
			emptyTables(ctx, t, pool, 0)
			fill(ctx, t, conn, w.Queue, 0, 0)
			w.meter, w.sent = newMeter(slowly/10, slowly-slowly/10), make([]time.Time, slowly)
			sending := make(chan error, 1)
			go func() { sending <- sendSlowly(ctx, conn, w) }()
			measure(ctx, t, s, w)
			t.must(<-sending)
			w.printLatency(&t.report, s.name)
		}
	}
	slices.SortFunc(t.Figures, func(a, b *figure) int { return cmp.Compare(a.Name, b.Name) })
	for _, p := range []string{", p50", ", p99"} {
		a, b := t.figure(latencies[0].name+p), t.figure(latencies[1].name+p)
		for round := range *rounds {
			if a != nil && b != nil {
				t.add("ratio, "+a.Name+" to "+b.Name, a.Rounds[round]/b.Rounds[round], "")
			}
		}
	}
	for _, r := range ratios {
		for _, place := range []string{"near: ", "far: "} {
			a, b := t.figure(place+r[0]), t.figure(place+r[1])
			for round := range *rounds {
				if a != nil && b != nil { // of the same round, in which the machine was the same
					t.add("ratio, "+place+r[0]+" to "+r[1], a.Rounds[round]/b.Rounds[round], "")
				}
			}
		}
	}
}

// emptyTables prepares the database for so many messages. Each measurement begins after a checkpoint.
func emptyTables(ctx context.Context, t *tool, pool *pgxpool.Pool, messages int) {
	for _, statement := range []string{
		"TRUNCATE sekali_consumers, sekali_actions, sekali_processes", // the systems register one name with different rules
		"TRUNCATE effects, by_hand, processed_messages, sekali_outbox", "DELETE FROM sekali_outbox_relay WHERE id = 1",
		fmt.Sprintf("INSERT INTO effects SELECT id, 0 FROM generate_series(0, %d) id", max(messages, slowly)-1),
		"VACUUM ANALYZE effects", "CHECKPOINT",
	} {
		_, err := pool.Exec(ctx, statement)
		t.must(err)
	}
}

// fill replaces the messages in a queue of RabbitMQ.
func fill(ctx context.Context, t *tool, conn *amqp.Connection, queue string, messages, apart int) {
	t.must(publish(ctx, conn, queue)) // declares the queues
	ch, err := conn.Channel()
	t.must(err)
	defer ch.Close()
	for _, name := range []string{queue, returned(queue)} { // the broker can forget acks that came just before the end of a consumer
		_, err := ch.QueuePurge(name, false)
		t.must(err)
	}
	t.must(publish(ctx, conn, queue, numbered(events(messages), apart)...))
}

// publishing is the message number n, as any producer would send it.
func publishing(n int, id string) amqp.Publishing {
	body, _ := json.Marshal(event{ID: id, N: n, Text: strings.Repeat("x", 120)}) // cannot fail
	return amqp.Publishing{DeliveryMode: amqp.Persistent, ContentType: "application/json", MessageId: id, Headers: amqp.Table{"event_id": id}, Body: body}
}

// publish declares the queue and sends the messages. All are confirmed when it returns.
func publish(ctx context.Context, conn *amqp.Connection, queue string, messages ...amqp.Publishing) error {
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	defer ch.Close()
	source := strings.TrimSuffix(queue, ".dlq") // the collector declares those of a dead letter queue
	for _, name := range []string{source, source + ".dlq", returned(source)} {
		if _, err := ch.QueueDeclare(name, true, false, false, false, amqp.Table{"x-queue-type": "quorum"}); err != nil {
			return err
		}
	}
	if err := ch.Confirm(false); err != nil {
		return err
	}
	sent := make([]*amqp.DeferredConfirmation, len(messages))
	for i, m := range messages {
		if sent[i], err = ch.PublishWithDeferredConfirmWithContext(ctx, "", queue, true, false, m); err != nil {
			return err
		}
	}
	for _, c := range sent {
		if ok, err := c.WaitContext(ctx); !ok || err != nil {
			return fmt.Errorf("the broker did not confirm a message: %w", err)
		}
	}
	return nil
}

// events are the messages from 0 to n-1 in random order, with random keys.
func events(n int) []amqp.Publishing {
	messages := make([]amqp.Publishing, n)
	for i, n := range rand.Perm(n) {
		messages[i] = publishing(n, watermill.NewUUID())
	}
	return messages
}

// measure runs the system until the meter has all messages.
func measure(ctx context.Context, t *tool, s system, w work) {
	ctx, stop := context.WithTimeoutCause(ctx, 5*time.Minute, fmt.Errorf("%s: not done in 5 minutes", s.name))
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- s.run(ctx, w) }()
	select {
	case <-w.done:
		stop()
		t.must(<-ended)
	case err := <-ended:
		t.Fatalf("%s ended after %d messages: %v, %v", s.name, w.settled, err, context.Cause(ctx))
	}
}

// count checks how often each message took effect.
func count(ctx context.Context, t *tool, pool *pgxpool.Pool, messages int, wanted func(n int) (least, most int)) {
	db, err := stores["pgxinbox"].open(pool.Config().ConnString())
	t.must(err)
	defer db.Close()
	t.check(messages, read(t, db, "SELECT id, n FROM effects WHERE n > 0"), wanted)
	t.must(context.Cause(ctx))
}

// ping measures the fastest of some round trips, in microseconds.
func ping(ctx context.Context, t *tool, url string) float64 {
	pool, err := pgxpool.New(ctx, url)
	t.must(err)
	defer pool.Close()
	best := time.Hour
	for range 200 {
		began := time.Now()
		t.must(pool.Ping(ctx))
		best = min(best, time.Since(began))
	}
	return float64(best) / 1e3
}
