package health

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// drawRestarts returns the rows of instances that have run for an hour, and are then killed and stopped in quick succession.
// Each restarts within a second. The first end of each is a kill, and no stop comes within a heartbeat of that kill: the rows
// cannot tell such a stop from a peer's.
func drawRestarts(random *rand.Rand) (rows []inbox.Process) {
	between := func(least, most time.Duration) time.Duration {
		return least + time.Duration(random.Int64N(int64(most-least)))
	}
	first := time.Now()
	now := first.Add(5 * time.Minute)

	for instance := range 2 + random.IntN(2) {
		since := first.Add(-time.Hour)
		end := first.Add(between(0, 3*time.Second))
		for life, lives := 0, 2+random.IntN(8); life < lives; life++ {
			p := inbox.Process{Name: fmt.Sprint(instance, "/", life), Since: since}
			switch mayStop := end.Sub(first) > 2*history.Every; {
			case life == lives-1:
				p.Seen = now
			case mayStop && random.IntN(2) == 0:
				p.Ended = true
				p.Since = end
				p.Seen = end
			default:
				p.Seen = since.Add(end.Sub(since).Truncate(history.Every))
			}
			p.Silent = now.Sub(p.Seen)
			rows = append(rows, p)

			since = end.Add(between(100*time.Millisecond, time.Second))
			end = since.Add(between(500*time.Millisecond, 15*time.Second))
		}
	}

	return rows
}

func TestEachKilledInstanceThatHasRestartedCountsAsReplaced(t *testing.T) {
	for seed := range uint64(2000) {
		rows := drawRestarts(rand.New(rand.NewPCG(seed, 0)))
		replaced := replacedAmong(rows, history.SilentAfter)

		// A process that was stopped has no time of its start. So after two stops in a row, the successor of a first life can
		// look like an instance that a rolling deploy has started early.
		hasStopsInARow := false
		for i := range len(rows) - 1 {
			hasStopsInARow = hasStopsInARow || rows[i].Ended && rows[i+1].Ended
		}

		for _, p := range rows {
			isAmbiguous := hasStopsInARow && strings.HasSuffix(p.Name, "/0")
			if isSilent(p) && !replaced[p.Name] && !isAmbiguous {
				t.Errorf("seed %d: %s has no successor", seed, p.Name)
			}
		}
	}
}

func TestAKilledInstanceThatStaysAwayIsMissed(t *testing.T) {
	for seed := range uint64(2000) {
		rows := drawRestarts(rand.New(rand.NewPCG(seed, 0)))
		last := &rows[len(rows)-1]
		last.Seen = last.Since
		last.Silent = time.Minute

		replaced := replacedAmong(rows, history.SilentAfter)
		isMissed := false
		for _, p := range rows {
			isMissed = isMissed || isSilent(p) && !replaced[p.Name]
		}
		if !isMissed {
			t.Errorf("seed %d: all have successors", seed)
		}
	}
}
