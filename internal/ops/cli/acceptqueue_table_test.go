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

func TestRetriesInTheTableFollowTheirConsumer(t *testing.T) {
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		s := newShop(t, p)
		s.create("outbox", "dlq", "queues")
		db, err := queued.Open(t.Context(), s.db)
		testkit.Must(t, err)
		retry := message.NewMessage("retry", nil)
		retry.Metadata.Set(wire.HeaderQueue, "old")
		testkit.Must(t, queued.NewQueue(db, "artemis", "old").Put(t.Context(), -time.Hour, queued.Row{Message: retry}))
		s.call("status").wants(exitLeft, `1 message for queue "old", which nothing reads`)

		c := inbox.Consumer{Name: "old", Service: "shop", Queue: "/artemis/old", KeyRule: "header:event_id"}
		testkit.Must(t, s.box.Register(t.Context(), c))
		for _, move := range []struct{ to, rows string }{
			{"/artemis:eu/new", "sekali_queued WHERE topic = 'new' AND broker = 'artemis%3Aeu'"},
			{"rabbit", "sekali_outbox WHERE topic = 'rabbit' AND metadata LIKE '%sekali-queue=rabbit%'"},
		} {
			s.call("inbox", "accept-queue", c.Name, move.to, "--leave-behind", "--why", "x").
				wants(exitDone, "1 message for the old queue moved")
			if n := testkit.Count(t, s.db, "SELECT count(*) FROM "+move.rows); n != 1 {
				t.Errorf("%d rows in %s, want 1", n, move.rows)
			}
		}
	})
}
