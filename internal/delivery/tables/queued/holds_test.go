package queued_test

import (
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// heldQueue returns a queue whose lane "a" has one message behind a hold for letter 1.
func heldQueue(t *testing.T, db *sqldb.DB, name string) queued.Queue {
	t.Helper()
	u := queued.NewQueue(db, "kafka", name)
	for range 2 { // as after a crash before the ack
		testkit.Must(t, u.Hold(t.Context(), "a", 1, message.NewMessage("a1", []byte("1"))))
	}
	_, err := u.PutBehind(t.Context(), queued.Row{Message: message.NewMessage("a2", []byte("2")), Lane: "a"})
	testkit.Must(t, err)

	return u
}

func TestAHoldIsNoMessage(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		ctx := t.Context()
		pool, _ := testinbox.New(t, database)
		testkit.Must(t, errors.Join(queued.Tables.Migrate(ctx, pool), outbox.Migrate(ctx, pool)))
		db, err := queued.Open(ctx, pool)
		testkit.Must(t, err)

		restored := heldQueue(t, db, "restored")
		testkit.Must(t, recovery.MarkReread(ctx, db, restored, time.Now()))
		if fronts, err := restored.RereadFronts(ctx); len(fronts) > 0 || err != nil {
			t.Errorf("a recovery would wait for %+v, %v", fronts, err)
		}
		testkit.Must(t, db.Read(ctx, func(q *sqldb.Tx) {
			if held := restored.Held(q); held != (queued.Held{Lanes: 1, Lane: "a", Letter: 1}) {
				t.Errorf("the holds are %+v", held)
			}
		}))

		moved := heldQueue(t, db, "moved")
		testkit.Must(t, db.Write(ctx, func(q *sqldb.Tx) error {
			moved.MoveToOutbox(q)
			return nil
		}))
		if n := testkit.Count(t, pool, "SELECT count(*) FROM sekali_outbox"); n != 1 {
			t.Errorf("the outbox has %d messages, want 1", n)
		}
	})
}

func TestAHoldWaitsForARedriveWhereverItIs(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		ctx := t.Context()
		pool, _ := testinbox.New(t, database)
		testkit.Must(t, errors.Join(queued.Tables.Migrate(ctx, pool), dlq.Migrate(ctx, pool)))
		db, err := queued.Open(ctx, pool)
		testkit.Must(t, err)

		letters, err := dlq.Open(ctx, pool, dlq.Config{AllowLossOnCrash: true})
		testkit.Must(t, err)
		dead := message.NewMessage("a1", nil)
		broker.SetDelivery(dead, broker.Delivery{Broker: "kafka", Queue: "old.dlq"})
		testkit.Must(t, letters.Collector(dlq.CollectorConfig{})(dead))
		testkit.Exec(t, pool, "UPDATE sekali_dead_letters SET state = 'sent'")

		renamed := heldQueue(t, db, "new")
		uncollected := queued.NewQueue(db, "kafka", "new.dlq")
		wantOpened := func(want int, while string) {
			t.Helper()
			if n, err := renamed.OpenLanes(ctx, queued.Letters{Uncollected: uncollected}, new(queued.HoldSearch)); n != want || err != nil {
				t.Fatalf("opened %d lanes while %s: %v", n, while, err)
			}
			testkit.Exec(t, pool, "DELETE FROM sekali_queued WHERE topic <> 'new'")
		}

		redrive := message.NewMessage("a1", nil)
		redrive.Metadata.Set(wire.HeaderRedrive, "1")
		testkit.Must(t, queued.NewQueue(db, "kafka", "old").PutLast(ctx, queued.Row{Message: redrive, Lane: queued.RedriveLane("a")}))
		wantOpened(0, "the redrive is in the queue's former name")

		testkit.Must(t, uncollected.PutLast(ctx, queued.Row{Message: redrive}))
		wantOpened(0, "the failed redrive is not collected")

		wantOpened(1, "the redrive is done")
		if n, err := renamed.Ready(ctx); n != 1 || err != nil {
			t.Errorf("%d rows are due, want 1: %v", n, err)
		}
	})
}
