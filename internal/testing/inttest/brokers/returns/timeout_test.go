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
	start := func(t *testing.T, p program) *shop {
		_, err := testkit.Channel(t, broker).QueueDelete(orders, false, false, false) // another case may leave copies
		testkit.Must(t, err)
		s := newShopAt(t, broker, amqp.Table{"x-consumer-timeout": 3000})
		s.start(p)
		return s
	}

	for name, p := range map[string]program{"service": asService, "loop": asLoop} {
		t.Run(name+" in an outage", func(t *testing.T) {
			s := start(t, p)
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

	t.Run("loop whose delivery has not met the pause", func(t *testing.T) {
		if !closesChannel {
			t.Skip("the timeout of this version does not end a running handler")
		}
		s := start(t, asLoop)
		lock, err := s.books.BeginTx(t.Context(), nil)
		s.must(err)
		_, err = lock.Exec("LOCK TABLE effects")
		s.must(err)
		s.send(orders, few)
		testkit.Until(t, "the handler waits for the table", func() bool {
			return testkit.Count(t, s.books, "SELECT count(*) FROM pg_locks WHERE relation = 'effects'::regclass AND NOT granted") > 0
		})
		end := pause(s)

		// The handler ends at its lock timeout, when the inbox no longer relies on the row that it read before the pause.
		s.log.Line(t, "the channel of the consume loop was closed")
		s.log.Line(t, "not consuming until")
		s.wantReturns(0)
		s.must(lock.Rollback())
		end()
		s.wantAll(orders, few)
		s.wantOrder()
	})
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
