package service_test

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestARemovedHandlerIsRefusedUntilItsBindingIsDeclared(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	stopOld := start(t, s.handling("order.placed", "order.viewed", "card.*@payments"))
	failsWith(t, s.handling("order.placed").Start(t.Context()), `["order.viewed" "card.*@payments"]`, "Unbind", "IgnoreOtherTypes")

	s.config.Unbind = []string{"order.placed"}
	failsWith(t, s.handling("order.placed").Start(t.Context()), `Unbind has "order.placed"`)

	stopOld()
	s.sendTo("events", "order.viewed", "a", 1)
	s.sendTo("payments", "card.refused", "a", 2)
	s.sendTo("events", "order.placed", "a", 3)
	s.config.Unbind = []string{"order.viewed", "card.*@payments"}
	stop := start(t, s.handling("order.placed"))
	s.wantEffects("order.placed:a3")
	until(t, "both bindings are removed", func() bool { return s.log.Count("the binding is removed") == 2 })
	stop()
	s.await(0, "sekali_dead_letters")

	returns := s.raw.NotifyReturn(make(chan amqp.Return, 2))
	s.sendTo("events", "order.viewed", "a", 4)
	s.sendTo("payments", "card.refused", "a", 5)
	if len(returns) != 2 {
		t.Errorf("a queue has taken %d events", 2-len(returns))
	}

	s.config.Unbind = nil
	start(t, s.handling("order.placed"))
}

func TestAnEventOfAnUnboundTopicIsSkippedAlthoughItHasWaitedForTheOldRelease(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	s.options = service.Options{}
	old := s.handling("order.placed", "order.viewed")
	stopOld := start(t, old)
	s.config.Unbind = []string{"order.viewed"}
	start(t, s.handling("order.placed"))

	for n := range 2 { // the instances take turns
		s.sendTo("events", "order.viewed", "a", n)
	}
	until(t, "each event has run or waits", func() bool { return count(t, s.db, "effects")+count(t, s.db, "sekali_queued") == 2 })
	if s.log.Count("the binding is removed") > 0 {
		t.Error("the binding is removed while its handler runs")
	}

	stopOld()
	s.log.Line(t, "the binding is removed")
	s.repair()
	s.await(0, "sekali_queued")
	s.await(0, "sekali_dead_letters")
}

func TestReleasesThatLeaveNoEventWithoutAHandlerStart(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	start(t, s.handling("order.placed", "order.paid", "card.refused"))()
	start(t, s.handling("order.*", "card.refused"))()

	s.options.IgnoreOtherTypes = true
	start(t, s.handling("order.*"))
	s.sendTo("events", "card.refused", "a", 1)
	s.sendTo("events", "order.paid", "a", 2)
	s.wantEffects("order.*:a2")
	s.await(0, "sekali_dead_letters")
}

func TestAfterARollbackTheNewerBindingsHoldNoLane(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	start(t, s.handling("order.placed", "*.refused"))()
	start(t, s.handling("order.placed", "*.refused", "order.viewed", "card.*@payments"))()
	testkit.Exec(t, s.db, "UPDATE sekali_instances SET seen = seen - interval '1 minute'")
	start(t, s.handling("order.placed", "*.refused"))()
	testkit.Exec(t, s.db, "DELETE FROM sekali_instances") // as after a long outage
	start(t, s.handling("order.placed", "*.refused"))

	s.sendTo("events", "order.viewed", "a", 1)
	s.sendTo("payments", "card.refused", "a", 2) // the pattern of the other exchange must not take it
	s.sendTo("events", "order.placed", "a", 3)
	s.wantEffects("order.placed:a3")
	s.await(2, "sekali_dead_letters WHERE error_text LIKE '%Config.Unbind%'")
}

func TestOnlyATypeWithoutAHandlerLetsItsLanePass(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	app := s.open()
	for _, kind := range []string{"placed", "paid"} {
		service.Handle(app, service.Topic[orderEvent]{Name: "orders", Type: kind}, s.book, byOrder)
	}
	start(t, app)
	send := func(id, kind, body string) {
		s.publish("", "orders", amqp.Publishing{MessageId: id, Type: kind, Body: []byte(body)})
	}

	send("1", "", `{"order": "b", "n": 1}`) // it may be meant for any handler
	send("2", "paid", `{"order": "b", "n": 2}`)
	send("3", "viewed", `{"order": "a", "n": 1}`)
	send("4", "paid", `{"order": "a", "n": 2}`)
	s.await(2, "sekali_dead_letters")
	s.await(1, "sekali_queued WHERE behind = 1")
	s.wantEffects("a2")
}

func TestALetterHoldsItsLaneWhileAnotherReleaseHasItsHandler(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	start(t, s.handling("order.placed"))
	start(t, s.handling("order.placed", "order.paid")) // it stands by, because the queue has lanes

	hasWaitedTooLong := amqp.Table{
		wire.HeaderQueue: "shop", wire.HeaderExchange: "events", wire.HeaderRoutingKey: "order.paid",
		wire.HeaderAttempt: "0", wire.HeaderAwaitsRelease: "2001-01-01T00:00:00Z",
	}
	s.publish("events", "order.paid", amqp.Publishing{Headers: hasWaitedTooLong, Body: []byte(`{"order": "a", "n": 1}`)})
	s.sendTo("events", "order.placed", "a", 2)
	s.await(1, "sekali_dead_letters")
	s.await(1, "sekali_queued WHERE behind = 1")
	s.await(0, "effects")
}
