package outbox_test

import (
	"context"
	"log/slog"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// The tests of this file run on the fake clock of synctest, so the machine's load does not change what they measure.

// relayed runs relays of one outbox on SQLite until the end of the test. publish commits messages.
func relayed(t *testing.T, relays int, target middleware.Confirmed) (publish func(bodies ...string)) {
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
