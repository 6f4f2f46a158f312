package replay_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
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
}
