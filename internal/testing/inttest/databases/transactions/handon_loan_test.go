package transactions

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// showSessions creates a view for burst. A handler that called the function itself would hand no connection on.
func (d database) showSessions(t *testing.T) {
	testkit.Exec(t, d.admin, "CREATE VIEW own_session (id) AS "+strings.Replace(d.sessionID(), "$1", "0", 1))
}

// burst handles messages that all have their connection at the same time, and commit together. It returns their sessions.
func (s *shop) burst(messages int) []string {
	sessions := make([]string, messages)
	var running, finished sync.WaitGroup
	running.Add(messages)
	for i := range messages {
		finished.Go(func() {
			arrive := sync.OnceFunc(running.Done)
			defer arrive()
			out, err := s.do(newClaim(), func(ctx context.Context) (err error) {
				arrive()
				running.Wait()
				sessions[i], err = s.send(ctx, "SELECT id FROM own_session WHERE $1 = 0", 0)
				return err
			})
			if out != inbox.Processed {
				s.t.Errorf("%s: %v", out, err)
			}
		})
	}
	finished.Wait()

	slices.Sort(sessions)
	return sessions
}

// A connection also returns to the pool if no message takes it over within a second.
func TestTimedEndedLoansCauseNoReconnects(t *testing.T) {
	testkit.FullOnly(t)
	for _, driver := range []string{pq, stdlib, mariaDB} {
		t.Run(driver, func(t *testing.T) {
			const workers, defaultIdle = 8, 2
			d := databaseFor(t, driver)
			d.showSessions(t)
			s := d.handingOn(t, 4*workers)
			s.pool.SetMaxIdleConns(defaultIdle)

			s.burst(workers)
			before := s.burst(workers)
			for since := time.Now(); time.Since(since) < sqldb.MaxLoan; {
				s.burst(workers)
			}
			if after := s.burst(workers); !slices.Equal(before, after) {
				t.Errorf("the sessions are %v after all loans have ended, want still %v", after, before)
			}
		})
	}
}

// It looks at all goroutines, so it is not parallel.
func TestClosingThePoolDuringALoanLeavesNoGoroutine(t *testing.T) {
	for _, driver := range testkit.Sample(t, pq, stdlib, mariaDB) {
		t.Run(driver, func(t *testing.T) {
			d := databaseFor(t, driver)
			d.showSessions(t)
			earlier := goleak.IgnoreCurrent()
			s := d.handingOn(t, 5)
			s.burst(4)

			testkit.Must(t, s.joined.Close())
			testkit.Must(t, s.pool.Close())
			testkit.Until(t, "the connections to close", func() bool { return s.pool.Stats().OpenConnections == 0 })
			testkit.Until(t, "the goroutines to end", func() bool {
				err := goleak.Find(earlier)
				if err != nil {
					t.Log(err)
				}
				return err == nil
			})
		})
	}
}
