package main

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

func init() {
	commands["purge"] = command{"measure what a purge costs the handlers beside it", purge}
}

// purge works and rests in turn, so that both figures come from the same machine.
func purge(ctx context.Context, t *tool) {
	rows := t.flags.Int("claims", 5_000_000, "claims in the table, of which a fifth is old")
	workers := t.flags.Int("workers", 8, "handlers beside the purge")
	batch := t.flags.Int("batch", 0, "claims that one step reads; 0 is the default of the inbox")
	t.parse()

	config, err := pgxpool.ParseConfig(testkit.NewPostgresDatabase(t))
	t.must(err)
	config.MaxConns = int32(*workers) + 2
	pool, err := pgxpool.NewWithConfig(ctx, config)
	t.must(err)
	t.Cleanup(pool.Close)
	t.must(pgxinbox.Migrate(ctx, pool, pgxinbox.Config{}))
	for _, statement := range []string{ // rows in the order of their time, keys at random
		"CREATE TABLE effects (n INTEGER NOT NULL)",
		"ALTER TABLE processed_messages DROP CONSTRAINT processed_messages_pkey",
		fmt.Sprintf(`INSERT INTO processed_messages (consumer_name, message_key, processed_at, fingerprint)
			SELECT 'orders', md5(n::text), now() - CASE WHEN n <= %d THEN interval '40 days' ELSE interval '20 days' END + n * interval '100 milliseconds', '\x01'
			FROM generate_series(1, %d) n`, *rows/5, *rows),
		"ALTER TABLE processed_messages ADD PRIMARY KEY (consumer_name, message_key)",
		"VACUUM ANALYZE processed_messages",
		"CHECKPOINT",
	} {
		_, err := pool.Exec(ctx, statement)
		t.must(err)
	}
	box, err := pgxinbox.Open(ctx, pool, pgxinbox.Config{Config: inbox.Config{Service: "purge"}})
	t.must(err)
	t.must(box.Register(ctx, inbox.Consumer{Name: "orders"}))

	resting, purging := &meter{}, &meter{}
	var current atomic.Pointer[meter]
	turn := func(m *meter) { // begins the next window
		if was := current.Swap(m); was != nil {
			was.stop()
		}
		m.start()
	}
	turn(resting)
	var sent atomic.Int64
	handling, stop := context.WithCancel(ctx)
	defer stop()
	var handlers sync.WaitGroup
	for range *workers {
		handlers.Go(func() {
			for handling.Err() == nil {
				n, m, began := int(sent.Add(1)-1), current.Load(), time.Now()
				key := strconv.FormatUint(uint64(n)*2654435761%(1<<32), 16) // spread over the index
				for {
					if out, _ := box.Do(ctx, inbox.Claim{Consumer: "orders", Key: key}, func(ctx context.Context) error {
						return stores["pgxinbox"].exec(ctx, "INSERT INTO effects VALUES ($1)", n)
					}); out == inbox.Processed || ctx.Err() != nil {
						break
					}
				}
				if current.Load() == m { // otherwise it belongs to both windows
					m.settle(time.Since(began))
				}
			}
		})
	}
	const window = 3 * time.Second
	pause := func() {
		turn(resting)
		wait(ctx, window, func() bool { return false })
		turn(purging)
	}
	pause()
	began := time.Now()
	purged, err := box.Purge(ctx, "orders", inbox.PurgeOptions{Keep: 30 * 24 * time.Hour, Batch: *batch, Progress: func(inbox.Purged) {
		if time.Since(began) > window {
			pause()
			began = time.Now()
		}
	}})
	t.must(err)
	turn(resting)
	stop()
	handlers.Wait()
	resting.stop()

	resting.print(&t.report, "purge rests")
	purging.print(&t.report, "purge works")
	t.add("claims read", float64(purged.Looked)/purging.elapsed.Seconds(), "a second")
	if purged.Deleted != int64(*rows/5) {
		t.faultf("%d claims were deleted, and %d are old", purged.Deleted, *rows/5)
	}
	db, err := stores["pgxinbox"].open(config.ConnString())
	t.must(err)
	defer db.Close()
	t.check(int(sent.Load()), read(t, db, "SELECT n, count(*) FROM effects GROUP BY n"), once)
}
