//go:build long

package cli

import (
	"context"
	"errors"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// wantsBooks checks that each key has its numbers from 1 to last once, and in order.
func (s *kafkaShop) wantsBooks(last int) {
	s.t.Helper()
	s.awaitCount(last, "SELECT count(*) FROM effects")
	all := testkit.Count(s.t, s.db, "SELECT count(*) FROM effects")
	right := testkit.Count(s.t, s.db, "SELECT count(*) FROM (SELECT n, row_number() OVER (PARTITION BY n % $1 ORDER BY id) "+
		"AS place FROM effects) e WHERE place = (n - 1) / $1 + 1", kafkaKeys)
	if all != last || right != last {
		s.t.Fatalf("%d effects with %d in their places, want %d", all, right, last)
	}
}

// The steps are those of "Rebuild a projection" in docs/operations/kafka.md. Both services run throughout.
func TestAProjectionIsRebuiltByTheGuide(t *testing.T) {
	testkit.Heavy(t)
	const records, late = 10_000, 50
	s := newKafkaShop(t, 3, service.Day)
	s.config.Concurrency = 8
	s.config.Alongside = []string{"billing"}
	s.config.Router.PassDeadLetters = true
	var fixed atomic.Bool
	bugs := map[int]error{7: service.Skip, 8: service.Permanent(errors.New("a bug"))}
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			if bugs[n] != nil && !fixed.Load() {
				return bugs[n]
			}
			return s.store(ctx, n)
		}, service.Options{})
	}
	s.start()

	// The second consumer shares the tables. It skips most records, so no claim would hide a rewind.
	other := *s
	other.config.Name = "billing"
	other.config.Alongside = []string{"stock"}
	var runs atomic.Int64
	other.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(_ context.Context, n int) error {
			runs.Add(1)
			if n > 100 {
				return service.Skip
			}
			return nil
		}, service.Options{})
	}
	other.start()
	s.produce(s.orders.Name, 1, records)
	s.awaitCount(2*records, sumOfPositions)
	s.awaitCount(1, "SELECT count(*) FROM sekali_dead_letters")

	fixed.Store(true)
	s.set("--to", "oldest", "--rebuild", "--dry-run").wants(exitDone, "10000 records to run again", "1 open dead letter")
	s.call("dlq", "discard", "--consumer", s.consumer(), "--why", "rebuild", "--yes").wants(exitDone)
	s.operate("pause")
	s.set("--to", "oldest", "--rebuild").wants(exitFailed, "try again in")
	s.awaitPause()
	s.produce(s.orders.Name, records+1, records+late) // they wait in the instance's memory
	s.awaitCount(2*records+late, sumOfPositions)
	s.set("--to", "oldest", "--rebuild").wants(exitDone)
	testkit.Exec(t, s.db, "TRUNCATE effects")
	s.operate("resume")

	s.awaitCount(2*(records+late), sumOfPositions)
	s.wantsBooks(records + late)
	s.awaitStatus(exitDone, "Healthy")
	claims := testkit.Count(t, s.db, "SELECT count(*) FROM processed_messages WHERE consumer_name = $1", other.consumer())
	if runs.Load() != records+late || claims != 100 {
		t.Errorf("the second consumer has %d runs and %d claims", runs.Load(), claims)
	}
}

// awaitPause stands for the guide's wait. When the idle instance knows of the pause, it backdates the pause.
func (s *kafkaShop) awaitPause() {
	s.t.Helper()
	testkit.Until(s.t, "the instance to pause", func() bool {
		_, err := s.app.Inbox().DoUnclaimed(s.t.Context(), s.consumer(), func(context.Context) error { return nil })
		return errors.Is(err, inbox.ErrPaused)
	})
	testkit.Exec(s.t, s.db, "UPDATE sekali_consumers SET paused_since = paused_since - interval '205 seconds'")
}

func TestARebuildResetsOrderingAndRepeatsEvents(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, service.Day)
	s.orders.Group = func(n int) string { return strconv.Itoa(n % kafkaKeys) }
	downstream := newKafkaShop(t, 1, 0)
	downstream.orders.RecordKey = s.orders.Group
	downstream.start()
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			return errors.Join(s.store(ctx, n), downstream.orders.Publish(ctx, app, n))
		}, service.Options{Order: &order.Config{}})
	}
	s.start()
	s.publish(s.orders, 1, 20)
	downstream.awaitEffects(20)
	s.stop()

	s.operate("pause")
	s.set("--to", "oldest", "--rebuild").wants(exitDone)
	testkit.Exec(t, s.db, "TRUNCATE effects")
	s.operate("resume")
	s.start()

	s.wantsBooks(20)
	downstream.awaitCount(40, sumOfPositions)
	downstream.wantsEffects(20) // with KeepSent, the events have the same IDs
}
