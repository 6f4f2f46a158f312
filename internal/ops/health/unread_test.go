package health

import (
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestWhichQueuesAreUnread(t *testing.T) {
	now := time.Now()
	for _, c := range []struct {
		queue, uncounted string
		since, seen      time.Duration
		red, caveats     int
		says             string
	}{
		{queue: "ship.requests", since: time.Minute, red: 1, says: "--died-in ship.request "},
		{queue: "mail", since: time.Minute, red: 1, says: "--died-in QUEUE"},
		{queue: "Consumer.old.VirtualTopic.ship", since: time.Minute, red: 1, says: "delete the queue"},
		{queue: "mail", since: time.Second},
		{queue: "ship.request", since: time.Hour},
		{queue: "ship.request.dlq", since: time.Hour},
		{queue: "ship.request.retry.10m", since: time.Hour},
		{queue: "mail", since: 2 * time.Hour, seen: time.Hour, caveats: 1, says: "start service shop"},
		{queue: "mail", since: time.Hour, uncounted: "no plug-in", caveats: 1, says: "no plug-in"},
	} {
		h := Health{Queues: []queues.Queue{{Status: dlq.Status{Queue: "/activemq/ship.request", Consumer: "ship"}}}}
		q := history.UnreadQueue{
			Service: "shop", Broker: "activemq", Queue: c.queue, Waiting: 3, Uncounted: c.uncounted,
			Since: now.Add(-c.since), Seen: now.Add(-c.seen),
		}
		if !h.reportsElsewhere(q) {
			h.judgeUnread("shop", q, now)
		}

		if len(h.Unread) != c.red || len(h.Caveats) != c.caveats {
			t.Errorf("%+v: unread are %v, and the caveats %v", c, h.Unread, h.Caveats)
		}
		testkit.Says(t, fmt.Sprint(h.Unread, h.Caveats), c.says)
	}
}

func TestTheRepairOfAnUnreadQueueAcceptsNoOtherLetters(t *testing.T) {
	h := Health{Queues: []queues.Queue{{Status: dlq.Status{Queue: "ship", Consumer: "ship", Letters: 1}}}}
	testkit.Says(t, h.repairUnread(history.UnreadQueue{Broker: "/", Queue: "ships"}).String(), "unexplained --why")
}
