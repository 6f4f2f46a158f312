//go:build long

package order_test

import (
	"crypto/sha256"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/ops/gaps"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/order"
)

func TestManyGroups(t *testing.T) {
	for _, database := range []string{"pgx", "mariadb", "sqlite"} {
		t.Run(database, func(t *testing.T) {
			w := newWorld(t, database, 0)
			t.Run("are advanced in bounded memory", w.manyAdvanced)
			t.Run("are released at once", w.manyReleased)
		})
	}
}

func (w world) manyAdvanced(t *testing.T) {
	const groupCount = 200_000
	counter := numbering.Hash(numbering.Name("many", outboxlink.Of(w.from.out).Recovery.Database))
	w.consumer(t, "many", order.Config{})
	for page := 0; page < groupCount; page += 2000 {
		var rows []string
		for i := page; i < page+2000; i++ {
			sum := sha256.Sum256(fmt.Append(nil, "g", i))
			rows = append(rows, fmt.Sprintf("('many', 'g%d', 7, '2000-01-01'), ('many', '\x01counter/%x', %d, '2000-01-01')", i, sum[:16], counter))
		}
		testkit.Exec(t, w.db, "INSERT INTO sekali_order_groups VALUES "+strings.Join(rows, ", "))
	}

	peak, stop := make(chan uint64), make(chan struct{})
	go func() {
		for most := uint64(0); ; {
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			most = max(most, m.HeapAlloc)
			select {
			case <-stop:
				peak <- most
				return
			case <-time.After(100 * time.Millisecond):
			}
		}
	}()
	began := time.Now()
	done, err := groups.AdvanceCounters(t.Context(), w.system, "shop", false, note)
	close(stop)
	heap := <-peak >> 20

	t.Logf("%d counters in %s, with %d MB", done.Raised, time.Since(began), heap)
	testkit.Must(t, err)
	equal(t, fmt.Sprint(done.Raised, done.Unknown, heap < 100, w.from.next(t, "many", "g199999")), fmt.Sprint(groupCount, " [] true8"))
}

func (w world) manyReleased(t *testing.T) {
	const groups = 10_000
	t.Run("hold one message", func(t *testing.T) { w.consumer(t, "holes", order.Config{}).deliver(event("g", 3)) })
	for _, place := range "abcd" { // each makes ten groups of one
		for digit := range 9 {
			testkit.Exec(t, w.db, fmt.Sprintf("INSERT INTO sekali_order_held (consumer, group_key, number, digest, message_key, message, held_at) "+
				"SELECT consumer, concat(group_key, '%[1]c%[2]d'), number, digest, message_key, message, held_at FROM sekali_order_held "+
				"WHERE group_key NOT LIKE '%%%[1]c_'", place, digit))
		}
	}

	began := time.Now()
	done := w.release(&rig{t: t, name: "holes"}, gaps.Selection{}, false)
	t.Logf("%s in %s", counts(done), time.Since(began))
	equal(t, done.Groups, groups)
}
