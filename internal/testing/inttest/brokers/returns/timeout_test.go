package returns

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestNobodyConsumesAgainAfterAConsumerTimeoutDuringAnOutage(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	broker := testkit.NewVirtualHost(t)
	closesChannel := versionOf(t, broker) < "4.3"
	if closesChannel { // these versions check the timeout only once a minute
		server := testkit.Start(t, "rabbitmq")
		server.Ctl("eval", "application:set_env([{rabbit, [{consumer_timeout, 3000}, {channel_tick_interval, 500}]}]).")
		broker = server.URL()
	}

	for name, p := range map[string]program{"service": asService, "loop": asLoop} {
		t.Run(name, func(t *testing.T) {
			_, err := testkit.Channel(t, broker).QueueDelete(orders, false, false, false) // the other case may leave copies
			testkit.Must(t, err)
			s := newShopAt(t, broker, amqp.Table{"x-consumer-timeout": 3000})
			s.start(p)
			end := outage(s)
			s.send(orders, few)

			s.log.Line(t, "consumer paused")
			testkit.Until(t, "the queue has its messages back", func() bool { return s.queue(orders).Messages == few })
			if name == "loop" || closesChannel { // a subscription without a free worker notices a cancel only later
				s.log.Line(t, "not consuming until")
			}
			s.wantReturns(0)
			end()
			s.wantAll(orders, few)
			s.wantOrder()
		})
	}
}
