//go:build long

package outbox_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAMillionSentMessagesArePagedErasedAndExpired(t *testing.T) {
	for _, database := range []string{"pgx", "mariadb", "sqlite"} {
		t.Run(database, func(t *testing.T) {
			const half = 1 << 19
			k := newKeeping(t, database)
			const insert = "INSERT INTO sekali_sent (event_id, topic, uuid, metadata, payload, broker, sent_at, keep_until) "
			k.sql(insert+"VALUES ('other', 'c', '', 'sekali_cause_consumer=stock&sekali_cause_key=order-1', ?, '', ?, ?)",
				make([]byte, 50), -time.Hour, time.Hour)
			for n := 1; n <= half; n *= 2 {
				k.sql(insert+"SELECT event_id, topic, uuid, metadata, payload, broker, ?, keep_until FROM sekali_sent",
					-time.Hour*time.Duration(half-n)/half)
			}
			k.sql("UPDATE sekali_sent SET event_id = 'ada' WHERE id = 1")
			k.sql(insert+"VALUES ('ada', 'c', '', '', ?, '', now(), ?)", []byte{}, time.Hour)

			timed := func(what string, fn func()) time.Duration {
				began := time.Now()
				fn()
				t.Logf("%s: %s", what, time.Since(began))
				return time.Since(began)
			}
			scan := timed("erase", func() {
				if n, err := k.outbox.Erase(t.Context(), "ada", note); n != 2 || err != nil {
					t.Errorf("erased %d, %v; want 2", n, err)
				}
			})

			for _, f := range []recovery.SentFilter{{}, {After: half, Topics: []string{"c"}, Bodies: true}, {Since: time.Now().Add(-20 * time.Minute)}} {
				f.Limit = 100
				took := timed(fmt.Sprint("page ", f), func() {
					if page, err := k.store.SentPage(t.Context(), f); len(page) != f.Limit || err != nil {
						t.Errorf("%d messages, %v", len(page), err)
					}
				})
				if took > scan/2 {
					t.Errorf("a page takes %s, and the whole table %s", took, scan)
				}
			}
			if took := timed("nothing to expire", func() {
				_, err := k.store.Expire(t.Context(), time.Time{}, 1000)
				testkit.Must(t, err)
			}); took > scan/2 {
				t.Errorf("a look for expired messages takes %s, and the whole table %s", took, scan)
			}

			k.sql("UPDATE sekali_sent SET keep_until = sent_at WHERE id < 100000")
			k.relay(k)
			timed("expiry up to id 100,000", func() {
				k.drained("expiry", func() int64 {
					return int64(testkit.Count(t, k.db, "SELECT 100000 - min(id) FROM sekali_sent"))
				})
			})
		})
	}
}

func TestReadyNamesTheMissingTableOfSentMessages(t *testing.T) {
	t.Parallel()
	k := newKeeping(t, "sqlite")
	k.write(k.writer(time.Hour), "c", "marked", nil)
	testkit.Exec(t, k.db, "DROP TABLE sekali_sent")

	k.outbox = k.writer(0)
	k.relay(k)
	k.eventually("the relay is not ready", func() bool { return k.outbox.Ready() != nil })
	wantError(t, k.outbox.Ready(), "sekali migrate --apply")
}
