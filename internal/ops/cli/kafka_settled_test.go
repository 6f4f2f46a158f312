package cli

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/service"
)

// Record 0 runs until the service stops, so record 5 holds the position. Above it, 6 is skipped, 7 becomes a dead letter,
// 8 waits for a retry, and 13 is stored behind 8.
func TestNeitherARestartNorARecoveryRepeatsARecordWithoutAClaim(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, service.Day)
	s.config.Concurrency = kafkaKeys
	s.config.Router.PassDeadLetters = true
	refusals := map[int]error{
		6: service.Skip,
		7: service.Permanent(errors.New("no funds")),
		8: service.RetryAfter(errors.New("frozen"), time.Hour),
	}
	var funded atomic.Bool
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			if d, _ := transport.DeliveryOf(ctx); n == 0 {
				<-d.Stopping.Done()
			}
			if refusals[n] != nil && !funded.Load() {
				return refusals[n]
			}
			return s.store(ctx, n)
		}, service.Options{})
	}
	const storedBehind = "SELECT count(*) FROM sekali_queued WHERE behind = 1"
	wantsNoRepeat := func() {
		t.Helper()
		s.awaitCount(15, "SELECT max(next_offset) FROM sekali_offsets")
		s.wantsEffects(11)
		if n := testkit.Count(t, s.db, storedBehind); n != 1 {
			t.Errorf("%d records wait behind the retry, want 1", n)
		}
	}

	s.start()
	s.produce(s.orders.Name, 0, 14)
	s.awaitEffects(8)
	s.awaitCount(1, storedBehind)
	s.awaitCount(1, "SELECT count(*) FROM sekali_dead_letters")
	s.backUp()
	s.wantsEffects(9)

	funded.Store(true)
	s.start()
	wantsNoRepeat()

	s.restore()
	s.recoverHeld().wants(exitLeft, "has yet to finish 2 records")
	wantsNoRepeat()
}
