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
			sent := s.sendUntilAllAreBack(few)
			if name == "loop" || closesChannel { // a subscription without a free worker notices a cancel only later
				s.log.Line(t, "not consuming until")
			}
			s.wantReturns(0)
			end()
			s.wantAll(orders, sent)
			s.wantOrder()
		})
	}
}

// sendUntilAllAreBack waits until no consumer has a message, and returns how many were sent by then. RabbitMQ 4.3.6 can
// fail to set its timer for the next delivery until the queue gets another command, so the traffic must go on.
func (s *shop) sendUntilAllAreBack(sent int) int {
	testkit.Until(s, "the queue has its messages back", func() bool {
		if s.queue(orders).Messages == sent {
			return true
		}
		sent++
		s.sendNumber(orders, sent)
		return false
	})
	return sent
}
