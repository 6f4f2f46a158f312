package outbox

import (
	"testing"

	"github.com/sekali-mq/sekali/middleware/broker"
)

type toExchange struct {
	broker.Publisher

	name string
}

func (e toExchange) Route(topic string) (exchange, routingKey string) { return e.name, topic }

func TestOneServiceCanChangeItsTopics(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		outbox          *Outbox
		leader, standby string
		refused         bool
	}{
		"one router":  {&Outbox{}, "shop", "shop", false},
		"owner":       {&Outbox{owner: owner{name: "shop"}}, "", "", false},
		"service":     {&Outbox{config: Config{Service: "shop"}}, "", "", false},
		"two routers": {&Outbox{}, "shop", "mail", true},
		"unnamed":     {&Outbox{}, "", "", true},
	} {
		leader := tt.outbox.newLease(tt.leader, toExchange{name: "old"})
		standby := tt.outbox.newLease(tt.standby, toExchange{name: "new"})
		if err := standby.checkRouting(leader.holder); (err != nil) != tt.refused {
			t.Errorf("%s: got %v, want refused: %t", name, err, tt.refused)
		}
	}
}

func TestTheStoredHashOfARouteNeverChanges(t *testing.T) {
	t.Parallel()
	s := sender{target: "amqp://broker/", router: toExchange{name: "shop"}}
	if got, want := s.route("orders.paid"), "2927b9e717d4"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
