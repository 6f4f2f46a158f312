//go:build !race

package costs

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// loop calls step so often in one InTx.
func (s *shop) loop(times int, step func(ctx context.Context, n int) error) error {
	return s.app.InTx(s.Context(), func(ctx context.Context) error {
		for n := range times {
			if err := step(ctx, n); err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *shop) publish(ctx context.Context, n int) error { return busy.Publish(ctx, s.app, n) }

func TestARepeatedStatementOfInTxTakesOneRoundTrip(t *testing.T) {
	const times, perStatement = 300, 330
	numbered := service.Topic[int]{Name: "numbered", Group: func(int) string { return "all" }}

	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, driver, 0) // it is not started, so there is no background work
			s.open()

			for _, c := range []struct {
				name            string
				step            func(ctx context.Context, n int) error
				postgres, mysql int // statements of one step
			}{
				{"events", s.publish, 1, 1},
				{"timers", func(ctx context.Context, n int) error {
					return busy.PublishAt(ctx, s.app, time.Now().Add(time.Hour), fmt.Sprint("timer", n), n)
				}, 1, 1},
				{"cancellations", func(ctx context.Context, n int) error {
					_, err := s.app.Cancel(ctx, fmt.Sprint("timer", n))
					return err
				}, 1, 5},
				{"numbered events", func(ctx context.Context, n int) error { return numbered.Publish(ctx, s.app, n) }, 2, 3},
			} {
				limit := perStatement * c.postgres
				if driver == mysql {
					limit = perStatement * c.mysql
				}
				got := s.tripsOf(func() { s.must(s.loop(times, c.step)) })
				if t.Logf("%d %s: %d round trips", times, c.name, got); got > limit {
					t.Errorf("%s: want at most %d", c.name, limit)
				}
			}

			events := s.count("SELECT count(DISTINCT event_id) FROM sekali_outbox")
			timers := s.count("SELECT count(*) FROM sekali_outbox_later")
			if events != 2*times || timers != 0 {
				t.Errorf("%d events and %d timers are stored, want %d and none", events, timers, 2*times)
			}
		})
	}
}

func TestRepeatedStatementsEndWithTheirTransaction(t *testing.T) {
	t.Parallel()
	const times = 20
	errUndo := errors.New("undo")
	s := newShop(t, postgres, 0)
	s.open()
	s.pool.SetMaxOpenConns(1)

	s.must(s.loop(2, func(ctx context.Context, round int) error {
		err := inbox.Savepoint(ctx, func(ctx context.Context) error {
			for n := range times {
				s.must(s.publish(ctx, n))
			}
			return []error{errUndo, nil}[round]
		})
		if errors.Is(err, errUndo) {
			return nil
		}
		return err
	}))
	err := s.loop(times, func(ctx context.Context, n int) error {
		if n == times-1 {
			_, err := s.app.DB().ExecContext(ctx, "SELECT 1 / 0")
			return err
		}
		return s.publish(ctx, n)
	})
	if err == nil {
		t.Error("a failed transaction has committed")
	}

	if n := s.count("SELECT count(*) FROM sekali_outbox"); n != times {
		t.Errorf("%d events are stored, want %d", n, times)
	}
	if n := testkit.Count(t, s.pool, "SELECT count(*) FROM pg_prepared_statements"); n != 0 {
		t.Errorf("%d statements are still prepared", n)
	}
}

// Behind a pooler, another client can have taken the name that lib/pq gives to its next statement.
func TestARepeatedStatementRunsIfItCannotBePrepared(t *testing.T) {
	t.Parallel()
	const times = 20
	s := newShop(t, postgres, 0)
	s.open()
	s.pool.SetMaxOpenConns(1)
	for name := range 50 {
		testkit.Exec(t, s.pool, fmt.Sprintf(`PREPARE "%d" AS SELECT 1`, name))
	}

	s.must(s.loop(times, s.publish))
	if n := s.count("SELECT count(*) FROM sekali_outbox"); n != times {
		t.Errorf("%d events are stored, want %d", n, times)
	}
}
