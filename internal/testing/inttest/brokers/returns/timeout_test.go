package returns

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The broker's consumer timeout is 3 s here, and also applies to the healthy steps.
func TestTimedNobodyConsumesAgainAfterAConsumerTimeout(t *testing.T) {
	testkit.FullOnly(t)
	broker := testkit.NewVirtualHost(t)
	closesChannel := versionOf(t, broker) < "4.3"
	if closesChannel { // these versions check the timeout only once a minute
		server := testkit.Start(t, "rabbitmq")
		server.Ctl("eval", "application:set_env([{rabbit, [{consumer_timeout, 3000}, {channel_tick_interval, 500}]}]).")
		broker = server.URL()
	}
	s := newShopAt(t, broker, amqp.Table{"x-consumer-timeout": 3000})
	s.start(asService)
	end := outage(s)
	s.send(orders, few)

	s.log.Line(t, "consumer paused")
	sent := s.sendUntilAllAreBack(few)
	if closesChannel { // a subscription without a free worker notices a cancel only later
		s.log.Line(t, "not consuming until")
	}
	s.wantReturns(0)
	end()
	s.wantAll(orders, sent)
	s.wantOrder()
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
