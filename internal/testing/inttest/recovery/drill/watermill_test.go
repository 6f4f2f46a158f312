//go:build long

package drill

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// onWatermill is RabbitMQ, on which these services are Watermill applications. The CLI gets no URL.
func onWatermill(stock stockTopic, services ...string) func(*testing.T) server {
	return func(t *testing.T) server {
		s := onRabbitMQ(t)
		return server{url: s.url, lose: s.lose, watermill: services, stock: stock}
	}
}

// burst places orders in one transaction, so that one batch of the relay has an order's failing event and its next one.
// The traffic must be paused.
func (s *shop) burst() {
	var all []event
	for range closedAfter + 2 {
		next := int(s.placed.Add(1))
		all = append(all, eventsAt(next, next)...)
	}
	testkit.Must(s.t, post(s.nodes["orders"].url(), all))
}

func TestARestoredWatermillApplicationCatchesUpWithEveryEffectOnce(t *testing.T) {
	t.Parallel()
	for _, run := range []struct {
		name, restored string
		on             func(*testing.T) server
	}{
		{"stock", "stock", onWatermill(numbered, serviceNames...)},
		{"stock-in-lanes", "stock", onWatermill(inLanesWithoutTimer, serviceNames...)},
		{"billing", "billing", onWatermill(inLanes, serviceNames...)},
		{"ordinary-producer", "stock", onWatermill(numbered, "stock", "billing")},
		{"ordinary-consumer", "stock", onWatermill(numbered, "orders")},
	} {
		t.Run(run.name, func(t *testing.T) {
			s := newShop(t, run.on, postgres)
			s.restoreAfterBurst(run.restored)
			s.recover(run.restored)
			s.finish()
		})
	}
}

func (s *shop) restoreAfterBurst(name string) {
	s.settle() // the backup then shows which publishers each consumer reads
	s.resume()
	backup := s.backUp(name)
	s.pause()
	s.burst()
	s.resume()
	s.age(*backupAge / 5)

	s.restore(name, backup)
	s.pass(closedAfter)
}

func TestRecoverReportsAWatermillTopicThatHadToWaitForATimer(t *testing.T) {
	s := newShop(t, onWatermill(inLanes, serviceNames...), postgres)
	s.restoreAfterBurst("stock")

	command := []string{"recover", "stock", "--why", restoredWhy, "--yes"}
	first := s.operator(command...)
	first.prints("Start the service")
	s.start("stock")
	testkit.Says(t, first.exits(3), "stock withheld events")
	testkit.Says(t, s.operator(command...).exits(3), "stock withheld events")

	s.operator(append(command, "--skip", "overtaken")...).exits(0)
	s.acceptedOvertakes = true
	s.finish()
}

func TestARestoredWatermillProducerGoesOn(t *testing.T) {
	s := newShop(t, onWatermill(inLanes, serviceNames...), postgres)
	backup := s.backUp("orders")
	s.pass(closedAfter)
	s.settle()
	s.restore("orders", backup)

	s.recover("orders")
	s.resume()
	s.finish()
}

func TestTheLostBrokerOfWatermillApplicationsIsRefilled(t *testing.T) {
	s := newShop(t, onWatermill(inLanes, serviceNames...), postgres)
	s.settle()
	s.nodes["stock"].Kill()
	s.nodes["billing"].Kill()
	s.burst()
	s.until("the broker has all", func() bool { return s.count("orders", "sekali_outbox") == 0 })

	s.server.lose()
	for _, name := range []string{"billing", "stock"} { // watermill-amqp declares a queue only when it subscribes
		n := s.start(name)
		n.until("being ready", n.ready)
	}
	s.operator("recover", "--lost-broker", "--why", lostWhy, "--yes").exits(0)
	s.operator("reconcile").exits(0)
	s.settle()
	s.resume()
	s.finish()
}
