//go:build long

package router_test

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
)

// The database is away for the second third of a load. The messages of that time are
// processed afterwards, and meanwhile there are only the probes of one consumer.
func TestDatabaseAwayForAWhile(t *testing.T) {
	t.Parallel()
	testkit.RabbitMQ(t)
	const concurrency = 8
	for _, service := range []string{"postgres", "mariadb"} {
		t.Run(service, func(t *testing.T) {
			const away = 20 * time.Second
			server := testkit.Start(t, service)
			var e events
			db := awayDatabase(t, server, service)
			box := awayBox(t, db, service, e.hooks())
			log := &testkit.Log{Level: slog.LevelDebug}
			r := &rig{TB: t, broker: testkit.NewVirtualHost(t), db: db, log: log}
			t.Cleanup(func() {
				if t.Failed() {
					t.Logf("log:\n%s", log)
				}
			})
			r.dial()
			var calls atomic.Int64
			stop := r.start(box, router.Config{Topology: quick(), Concurrency: concurrency}, func(msg *message.Message) error {
				calls.Add(1)
				tx, err := inbox.Tx(msg.Context())
				if err != nil {
					return err
				}
				_, err = tx.ExecContext(msg.Context(), "INSERT INTO effects VALUES ('"+string(msg.Payload)+"')")
				return err
			})

			sent := r.load(0, away)
			server.Stop()
			before, called := e.total(), calls.Load()
			sent += r.load(sent, away)
			waits, meanwhile := e.total()-before, calls.Load()-called
			server.Start()
			sent += r.load(sent, away)
			r.eventually("all events took effect", func() bool { return r.count("SELECT count(*) FROM processed_messages") == sent })
			r.eventually("the queue is empty", func() bool { return r.ready(queue) == 0 })
			stop()

			attempts, allWaits, highest := e.judge()
			t.Logf("%s away for %s: %d events; failed attempts %d, highest attempt %d; waits %d, of them %d while it was away, with %d calls of the handler",
				service, away, sent, attempts, highest, allWaits, waits, meanwhile)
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

// awayDatabase returns a pool on a new database with a table of effects.
func awayDatabase(t *testing.T, server *testkit.Server, service string) *sql.DB {
	t.Helper()
	driver := map[string]string{"postgres": "postgres", "mariadb": "mysql"}[service]
	db := testkit.PoolOf(t, 12, driver, server.NewDatabase())
	if service == "mariadb" {
		testkit.Must(t, mysqlinbox.Migrate(t.Context(), db, mysqlinbox.Config{}))
	} else {
		testkit.Must(t, pginbox.Migrate(t.Context(), db, pginbox.Config{}))
	}
	// Without a unique key, so that a second effect is seen.
	testkit.Exec(t, db, "CREATE TABLE effects (name VARCHAR(100) NOT NULL)")
	return db
}

func awayBox(t *testing.T, db *sql.DB, service string, hooks inbox.Hooks) *inbox.Inbox {
	t.Helper()
	c := inbox.Config{Service: "test", Hooks: hooks}
	var box *inbox.Inbox
	var err error
	if service == "mariadb" {
		box, err = mysqlinbox.Open(t.Context(), db, mysqlinbox.Config{Config: c})
	} else {
		box, err = pginbox.Open(t.Context(), db, pginbox.Config{Config: c})
	}
	if err != nil {
		t.Fatal(err)
	}
	return box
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
