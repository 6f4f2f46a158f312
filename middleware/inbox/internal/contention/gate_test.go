package contention

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// load lets 32 workers handle messages on random rows. The first commit on a row fails the runs that have overlapped
// with it. duration says how long the run of a message takes.
func load(t *testing.T, g *Gate, messages, rows int, duration func(message int) time.Duration) (runs, worst int64, took time.Duration) {
	t.Helper()
	var next, all, most atomic.Int64
	var workers sync.WaitGroup
	versions, began := make([]atomic.Int64, rows), time.Now()

	for range 32 {
		workers.Go(func() {
			for n := int(next.Add(1)); n <= messages; n = int(next.Add(1)) {
				random := rand.New(rand.NewPCG(7, uint64(n)))
				row, key := &versions[random.IntN(rows)], fmt.Sprint(n)
				for result, tries := Conflicted, int64(1); result == Conflicted; tries++ {
					place, err := g.Enter(t.Context(), key)
					if err != nil {
						t.Error(err)
					}
					read := row.Load()
					<-time.After(duration(n) + time.Duration(random.IntN(1e6)))
					if all.Add(1); row.CompareAndSwap(read, read+1) {
						result = Committed
					}
					g.Leave(place, result)
					most.Store(max(most.Load(), tries))
				}
			}
		})
	}
	workers.Wait()
	return all.Load(), most.Load(), time.Since(began)
}

func TestTheLimitFollowsTheContention(t *testing.T) {
	const messages, each = 1000, 5 * time.Millisecond

	synctest.Test(t, func(t *testing.T) {
		var g Gate
		for _, c := range []struct {
			rows    int
			speedUp float64 // over one loop
		}{{1, 0.8}, {20, 2.5}, {5000, 12}, {1, 0.8}} {
			runs, _, took := load(t, &g, messages, c.rows, func(int) time.Duration { return each })
			if speedUp := float64(messages*each) / float64(took); runs > messages*1.3 || speedUp < c.speedUp {
				t.Errorf("%d rows: %d runs, %.1f times as fast as one loop", c.rows, runs, speedUp)
			}
		}
	})
}

func TestASlowMessageDoesNotStarve(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, worst, _ := load(t, new(Gate), 1000, 20, func(n int) time.Duration {
			if n%100 == 0 {
				return 300 * time.Millisecond
			}
			return time.Millisecond
		})
		if worst > aloneAfter+1 {
			t.Errorf("a message needed %d runs", worst)
		}
	})
}

func TestARunThatHangsHoldsOthersUpOnlyInOneLoop(t *testing.T) {
	for _, single := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			var g Gate
			g.Single(single)
			for _, result := range []Result{Conflicted, Conflicted} {
				lost, _ := g.Enter(t.Context(), "lost")
				g.Leave(lost, result)
			}
			hangs, _ := g.Enter(t.Context(), "hangs")

			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			began := time.Now()
			_, err := g.Enter(ctx, "waits")
			if waited := time.Since(began); single != (err != nil) || !single && waited != patience {
				t.Errorf("single %t: waited %s, error %v", single, waited, err)
			}

			g.Leave(hangs, Committed)
			if want := map[bool]int{false: 1}[single]; g.running != want || g.overdue != 0 || len(g.waiting) > 0 {
				t.Errorf("single %t: %d running, %d waiting", single, g.running, len(g.waiting))
			}
		})
	}
}

func TestARunThatHangsDelaysAHotRowOnlyOnce(t *testing.T) {
	const messages, each = 200, 5 * time.Millisecond

	synctest.Test(t, func(t *testing.T) {
		var g Gate
		hangs, _ := g.Enter(t.Context(), "hangs")
		runs, _, took := load(t, &g, messages, 1, func(int) time.Duration { return each })
		if took > patience+2*messages*each || runs > 2*messages {
			t.Errorf("%d runs took %s", runs, took)
		}

		g.Leave(hangs, Committed)
		if g.running != 0 || g.overdue != 0 {
			t.Errorf("%d running, %d overdue", g.running, g.overdue)
		}
	})
}

func TestOneConflictDoesNotSlowALaterBurst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gate
		lost, _ := g.Enter(t.Context(), "lost")
		g.Leave(lost, Conflicted)
		<-time.After(calm + time.Second)

		if _, _, took := load(t, &g, 32, 1<<20, func(int) time.Duration { return time.Second }); took > 2*time.Second {
			t.Errorf("32 messages of a second took %s", took)
		}
	})
}
