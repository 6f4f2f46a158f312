package returns

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestNobodyConsumesAgainAfterAConsumerTimeoutDuringAnOutage(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	server := testkit.Start(t, "rabbitmq")
	server.Ctl("eval", "application:set_env([{rabbit, [{consumer_timeout, 3000}, {channel_tick_interval, 500}]}]).")

	for name, p := range map[string]program{"service": asService, "loop": asLoop} {
		t.Run(name, func(t *testing.T) {
			s := newShopAt(t, server.URL())
			s.start(p)
			end := outage(s)
			s.send(orders, few)

			s.log.Line(t, "not consuming until")
			testkit.Until(t, "the queue has its messages back", func() bool { return s.queue(orders).Messages == few })
			s.wantReturns(0)
			end()
			s.wantAll(orders, few)
			s.wantOrder()
		})
	}
}
