package outbox_test

import (
	"context"
	"database/sql"
	"log/slog"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// The tests of this file run on the fake clock of synctest, so the machine's load does not change what they measure.

// runRelays runs relays of one outbox on SQLite until the end of the test.
func runRelays(t *testing.T, relays int, target broker.Publisher) (*sql.DB, *outbox.Outbox) {
	t.Helper()
	db := testkit.Pool(t, "sqlite", filepath.Join(t.TempDir(), "db")+"?_txlock=immediate&_pragma=busy_timeout(5000)")
	testkit.Must(t, outbox.Migrate(t.Context(), db))
	out, err := outbox.Open(t.Context(), db, outbox.Config{AllowLossOnCrash: true, Logger: slog.New(slog.DiscardHandler)})
	testkit.Must(t, err)
	db.SetMaxOpenConns(1) // SQLite waits for locks on the real clock

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	t.Cleanup(func() { cancel(); running.Wait() })
	for range relays {
		running.Go(func() {
			if err := out.Relay(ctx, target); err != nil {
				t.Error(err)
			}
		})
	}

	return db, out
}

// relayed is runRelays. publish commits messages.
func relayed(t *testing.T, relays int, target broker.Publisher) (publish func(bodies ...string)) {
	t.Helper()
	db, out := runRelays(t, relays, target)

	return func(bodies ...string) {
		var msgs []*message.Message
		for _, body := range bodies {
			msgs = append(msgs, message.NewMessage("", []byte(body)))
		}
		testkit.Must(t, out.In(db).Publish("events", msgs...))
	}
}

func TestMessageThatIsNeverTakenDelaysNoOthers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		got := make(picky, 100)
		publish := relayed(t, 1, middleware.Trust(got))
		publish("large", "first")
		<-got

		began := time.Now()
		for _, body := range numbered("", 25) {
			publish(body)
			same(t, "sent", []string{<-got}, []string{body})
		}
		if took := time.Since(began); took > 10*time.Second { // each would wait up to 5 s
			t.Errorf("25 messages took %s", took)
		}
	})
}

// If a relay lost its lease while it sends a page to a slow target, the next one would send the same messages.
func TestRelayKeepsItsLeaseWithASlowTarget(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		got := make(picky, 1000)
		want := numbered("", 300) // 15 s, which is longer than a lease
		relayed(t, 3, slow{middleware.Trust(got)})(want...)

		var sent []string
		for range want {
			sent = append(sent, <-got)
		}
		<-time.After(10 * time.Second)
		for len(got) > 0 {
			sent = append(sent, <-got)
		}
		same(t, "sent", sent, want)
	})
}

func TestIdleRelaySlowsDownWithinLimits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const ms, long = time.Millisecond, 5 * time.Second
		got := make(picky, 1)
		db, out := runRelays(t, 1, middleware.Trust(got))
		publish := func() { testkit.Must(t, out.In(db).Publish("events", message.NewMessage("", nil))) }
		insert := func(table, column, value string) func() {
			return func() {
				testkit.Exec(t, db, "INSERT INTO "+table+" ("+column+", event_id, topic, uuid, metadata, payload) "+
					"VALUES ("+value+", 'e', 'events', 'u', '', x'')")
			}
		}

		for _, c := range []struct {
			name              string
			write             func()
			idle, least, most time.Duration
		}{
			{"long idle", publish, long, 300 * ms, 400 * ms},
			{"busy again", publish, 200 * ms, 0, 30 * ms},
			{"briefly idle", publish, time.Second, 60 * ms, 140 * ms},
			{"woken", func() { publish(); out.Wake() }, long, 0, 0},
			{"committed out of order", insert("sekali_outbox", "id", "1"), long, 300 * ms, 400 * ms},
			{"timer", insert("sekali_outbox_later", "send_at, name", "0, ''"), long, 300 * ms, 400 * ms},
		} {
			var worst time.Duration
			for n := range 8 { // at any moment between two polls
				time.Sleep(c.idle + c.idle*time.Duration(n)/100)
				synctest.Wait()
				c.write()
				began := time.Now()
				<-got
				worst = max(worst, time.Since(began))
			}
			if worst < c.least || worst > c.most {
				t.Errorf("%s: the longest delay is %s, want %s to %s", c.name, worst, c.least, c.most)
			}
		}
	})
}
