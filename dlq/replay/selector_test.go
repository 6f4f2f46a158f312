package replay_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

func TestAReplayLeavesOutWhatTheSelectorDoes(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t, "sqlite", func(t *testing.T) connect {
		return func(service string) broker.Broker {
			b, err := activemq.New(testkit.ActiveMQURL(t), activemq.Config{Service: service, Logger: quiet})
			testkit.Must(t, err)
			return b
		}
	})
	refunds := r.topic
	r.topic.Type, refunds.Type, r.options.Selector = "paid", "refund", "JMSType = 'paid'"
	r.start()

	r.orders.publish(refunds, "refund-1")
	r.crash(1) // the neighbour takes it
	paid := r.process(3)
	r.lose(paid[0])
	r.pass(time.Hour)

	r.replays(replay.Options{Intact: true}, 1)
	r.ranOnce(paid)
	r.lists(nil, 0)

	// A recovery also forwards rows that it has read itself: follow-ups and withheld events.
	sys := system.New(nil, 0)
	sys.AddDatabase(system.Stores{Name: "stock", Inbox: r.stock.Inbox(), Outbox: r.stock.Outbox()})
	sys.AddDatabase(system.Stores{Name: "orders", Inbox: r.orders.Inbox(), Outbox: r.orders.Outbox()})
	scope, err := reconcile.Open(t.Context(), sys, reconcile.Selection{Database: "stock"})
	testkit.Must(t, err)
	sent, err := sys.Databases[1].SentStore(t.Context())
	testkit.Must(t, err)
	rows, err := sent.SentPage(t.Context(), recovery.SentFilter{Bodies: true})
	testkit.Must(t, err)

	selected, err := scope.Comparisons[0].StatesOf(t.Context(), rows)
	testkit.Must(t, err)
	if len(rows) != 4 || len(selected) != 3 {
		t.Errorf("the consumer gets %d of %d rows, want 3 of 4", len(selected), len(rows))
	}
}
