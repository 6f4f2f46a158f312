package cli

import (
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestOperatorsSeeABlockedGroupAndEndItsBackoff(t *testing.T) {
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		s := newShop(t, p)
		s.create("outbox", "dlq", "queues")
		c := inbox.Consumer{Name: "bank", Service: "shop", Queue: "/artemis/bank", KeyRule: "header:event_id"}
		testkit.Must(t, s.box.Register(t.Context(), c))
		db, err := queued.Open(t.Context(), s.db)
		testkit.Must(t, err)

		row := func(key, lane, lastError string) queued.Row {
			m := message.NewMessage(key, nil)
			m.Metadata = message.Metadata{wire.HeaderAttempt: "2", wire.HeaderLastError: lastError}
			return queued.Row{Message: m, Key: key, Lane: lane}
		}
		queue := queued.NewQueue(db, "artemis", "bank")
		testkit.Must(t, queue.Put(t.Context(), time.Hour, row("a1", "ada", "frozen"), row("held", "", "frozen"),
			row("eta", "", "the Celery task is not due before noon")))
		_, err = queue.PutBehind(t.Context(), row("a2", "ada", ""))
		testkit.Must(t, err)
		testkit.Exec(t, s.db, "UPDATE sekali_queued SET holder = 'other' WHERE uuid = 'held'")

		testkit.Says(t, s.call("status").out, `Lane "ada": 1 message behind "a1", due at`, "retry-now bank")
		testkit.Says(t, s.call("explain", "a1").out, "will be retried at", "2 attempts failed. Last error: frozen")
		testkit.Says(t, s.call("explain", "a2").out, "Waiting in the database", `waits behind "a1" in lane "ada"`)

		const columns = "event_id, topic, uuid, metadata, payload"
		testkit.Exec(t, s.db, "INSERT INTO sekali_outbox_later (send_at, name, "+columns+") "+
			"SELECT due_at, 'sekali retry', "+columns+" FROM sekali_queued WHERE uuid IN ('a1', 'eta')")
		s.call("inbox", "retry-now", "bank", "--why", "thawed").wants(exitDone, "Due now: 2 messages")
		s.call("inbox", "retry-now", "bank", "--why", "thawed").wants(exitFailed, "may be due already")
		if n := testkit.Count(t, s.db, "SELECT count(*) FROM sekali_actions WHERE action = 'retry-now'"); n != 1 {
			t.Errorf("%d entries in the audit log, want 1", n)
		}

		testkit.Exec(t, s.db, "UPDATE sekali_queued SET holder = 'dead' WHERE uuid = 'a1'")
		testkit.Says(t, s.call("status").out, `behind "a1", due at`)

		refused := queued.NewQueue(db, "artemis", "bank.dlq"+wire.Unstorable)
		testkit.Must(t, refused.Put(t.Context(), 0, row("u1", "", "")))
		s.call("explain", "u1").wants(exitDone, "a dead letter that the database refused")
		s.call("explain", "u1", "--json").wants(exitDone, `"dead":true`)

		testkit.Must(t, queue.Put(t.Context(), 0, row("r1", "", "")))
		s.call("explain", "r1").wants(exitDone, "Waiting in the database", "is due to run at")
	})
}
