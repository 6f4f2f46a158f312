//go:build long

package blackbox

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// The database is away for the second third of a load. The messages of that time are
// processed afterwards, and meanwhile there are only the probes of one consumer.
func TestDatabaseAwayForAWhile(t *testing.T) {
	t.Parallel()
	testkit.RabbitMQ(t)
	const concurrency = 8
	for _, kind := range []string{"postgres", "mariadb"} {
		t.Run(kind, func(t *testing.T) {
			const away = 20 * time.Second
			server := testkit.Start(t, kind)
			db := awayDatabase(t, server, kind)
			log := &testkit.Log{Level: slog.LevelDebug}
			r := &rig{TB: t, broker: testkit.NewVirtualHost(t), db: db.Pool, log: log}
			t.Cleanup(func() {
				if t.Failed() {
					t.Logf("log:\n%s", log)
				}
			})
			r.dial()
			var calls atomic.Int64
			stop := r.start(db, service.Config{Concurrency: concurrency}, func(ctx context.Context, body []byte) error {
				calls.Add(1)
				tx, err := inbox.Tx(ctx)
				if err != nil {
					return err
				}
				_, err = tx.ExecContext(ctx, "INSERT INTO effects VALUES ('"+string(body)+"')")
				return err
			})

			sent := r.load(0, away)
			server.Stop()
			before, called := r.total(), calls.Load()
			sent += r.load(sent, away)
			waits, meanwhile := r.total()-before, calls.Load()-called
			server.Start()
			sent += r.load(sent, away)
			r.eventually("all events took effect", func() bool { return r.count("SELECT count(*) FROM processed_messages") == sent })
			r.eventually("the queue is empty", func() bool { return r.ready(queue) == 0 })
			stop()

			attempts, allWaits, highest := r.judge()
			t.Logf("%s away for %s: %d events; failed attempts %d, highest attempt %d; waits %d, of them %d while it was away, with %d calls of the handler",
				kind, away, sent, attempts, highest, allWaits, waits, meanwhile)
			// A handler that loses its connection may be the cause, so that is an attempt.
			if attempts != 0 || highest > 2 {
				t.Errorf("%d handlers failed, highest attempt %d", attempts, highest)
			}
			// Each running message fails once, and perhaps once more with a dead connection of
			// the pool. Then there is one probe for each wait, which is 2.5 s on average.
			const underWay, early = 2 * concurrency, 12
			if most := underWay + early + int(away/time.Second); allWaits > most {
				t.Errorf("%d waits, want at most %d", allWaits, most)
			}
			r.effects(sent)
			r.nothingLeft()
		})
	}
}

// awayDatabase returns a new database with a table of effects.
func awayDatabase(t *testing.T, server *testkit.Server, kind string) inbox.Database {
	t.Helper()
	driver := map[string]string{"postgres": "postgres", "mariadb": "mysql"}[kind]
	db := testkit.PoolOf(t, 12, driver, server.NewDatabase())
	// Without a unique key, so that a second effect is seen.
	testkit.Exec(t, db, "CREATE TABLE effects (name VARCHAR(100) NOT NULL)")

	if kind == "mariadb" {
		return mysqlinbox.Database(db, mysqlinbox.Config{})
	}
	return pginbox.Database(db, pginbox.Config{})
}

// load sends an event every 20 ms for d, numbered from first. It returns how many.
func (r *rig) load(first int, d time.Duration) (n int) {
	r.Helper()
	ctx, cancel := context.WithTimeout(r.Context(), d)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return n
		case <-tick.C:
			r.send(event(fmt.Sprintf("event-%d", first+n), fmt.Sprintf("effect-%d", first+n)))
			n++
		}
	}
}

// judge counts failed attempts and waits, and returns the highest number of an attempt.
func (e *events) judge() (attempts, waits, highest int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, ev := range e.all {
		highest = max(highest, ev.Attempt)
		if ev.Err == nil {
			continue
		}
		switch inbox.ClassOf(ev.Err) {
		case driver.Plain, driver.Permanent:
			attempts++
		default:
			waits++
		}
	}
	return attempts, waits, highest
}
