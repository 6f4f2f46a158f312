package sqldb

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// workServer is a server on which a condition is true until its work arrives.
type workServer struct {
	driver.Conn

	workAt     map[string]time.Time // by condition
	latency    time.Duration
	statements atomic.Int64
}

func (s *workServer) Connect(context.Context) (driver.Conn, error) { return s, nil }
func (s *workServer) Driver() driver.Driver                        { return nil }
func (s *workServer) Close() error                                 { return nil }

func (s *workServer) ExecContext(_ context.Context, query string, _ []driver.NamedValue) (driver.Result, error) {
	s.statements.Add(1)
	defer time.Sleep(s.latency)

	for condition, at := range s.workAt {
		if strings.Contains(query, condition) && !time.Now().Before(at) {
			return driver.RowsAffected(0), nil
		}
	}
	return driver.RowsAffected(1), nil
}

// poll starts one poller for each period, and returns how late each has found its work. That arrives at a time between
// idle and twice as long. A poller stops when it has found it.
func (s *workServer) poll(t *testing.T, random *rand.Rand, idle time.Duration, periods ...time.Duration) []time.Duration {
	db := &DB{Dialect: Postgres, pool: sql.OpenDB(s)}
	defer db.pool.Close()

	conditionOf := func(poller int) string { return fmt.Sprintf("poller_%d_is_idle", poller) }
	s.workAt = make(map[string]time.Time)
	for i := range periods {
		s.workAt[conditionOf(i)] = time.Now().Add(idle + time.Duration(random.Int64N(int64(idle))))
	}

	late := make([]time.Duration, len(periods))
	var pollers sync.WaitGroup
	for i, period := range periods {
		rest := time.Duration(random.Int64N(int64(period)))
		pollers.Go(func() {
			var check IdleCheck
			for isIdle := true; isIdle; rest = check.Rest(period) {
				time.Sleep(rest)
				isIdle, _ = check.Confirms(t.Context(), db, conditionOf(i))
			}
			late[i] = time.Since(s.workAt[conditionOf(i)])
		})
	}
	pollers.Wait()

	return late
}

func TestSharedPollsFindTheirOwnWorkWithinTheirPeriods(t *testing.T) {
	for seed := range uint64(200) {
		synctest.Test(t, func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			server := &workServer{latency: time.Duration(random.IntN(30)) * time.Millisecond}
			periods := make([]time.Duration, 2+random.IntN(4))
			for i := range periods {
				periods[i] = time.Duration(100+random.IntN(1400)) * time.Millisecond
			}

			for i, late := range server.poll(t, random, 5*time.Second, periods...) {
				// The work can arrive during one statement, and a shared one can precede the poller's own.
				if late < 0 || late > periods[i]+3*server.latency {
					t.Errorf("seed %d: a poller with a period of %s has found its work after %s", seed, periods[i], late)
				}
			}
		})
	}
}

func TestOnlyCheapPollsAreShared(t *testing.T) {
	statements := func(latency time.Duration) (n int64) {
		synctest.Test(t, func(t *testing.T) {
			server := &workServer{latency: latency}
			time.AfterFunc(time.Minute, func() { server.statements.Store(0) })
			counted := make(chan int64, 1)
			time.AfterFunc(2*time.Minute, func() { counted <- server.statements.Load() })
			server.poll(t, rand.New(rand.NewPCG(1, 0)), 2*time.Minute, time.Second, time.Second, time.Second, time.Second)
			n = <-counted
		})
		return n
	}

	if cheap, slow := statements(time.Millisecond), statements(cheapAnswer); cheap > 130 || slow < 230 {
		t.Errorf("four pollers send %d statements a minute, and %d if these are slow", cheap, slow)
	}
}
