package replay_test

import (
	"context"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// newExchangeRig has its services on the exchange "events". Stock reads it by a pattern, and also the exchange "payments".
// The runs of stock begin with the topic of their handler.
func newExchangeRig(t *testing.T, driver string) (r *rig, payments *node) {
	var url string
	r = newRig(t, driver, func(t *testing.T) connect {
		url = testkit.NewVirtualHost(t)
		return rabbitAt(t, url)
	})
	r.topic.Name = "order.placed"

	payments = r.node("payments")
	r.others = append(r.others, payments)
	for n, exchange := range map[*node]string{r.orders: "events", r.stock: "events", payments: "payments"} {
		n.url = url
		n.config.Exchange = exchange
	}

	r.stock.handle = func(app *service.App) {
		for _, name := range []string{"order.*", "card.*@payments"} {
			handle := func(ctx context.Context, order string) error { return r.handle(ctx, name+" "+order) }
			service.Handle(app, service.Topic[string]{Name: name}, handle, r.options)
		}
	}

	return r, payments
}

func (r *rig) loseEverything() {
	r.stock.stop()
	testkit.Exec(r.t, r.stock.db, "DELETE FROM processed_messages")

	r.mu.Lock()
	defer r.mu.Unlock()
	r.runs = nil
}

func TestARecoveryReplaysWhatTheBindingsOfAQueueMatch(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, driver := range []string{"sqlite", "postgres", "mysql"} {
		t.Run(driver, func(t *testing.T) {
			r, payments := newExchangeRig(t, driver)
			r.options.Key = "join(header:event_id, header:amqp-routing-key, header:amqp-exchange)"
			payments.config.Outbox.OptionalTopics = []string{"order.refunded"}
			r.start()
			payments.start()

			r.orders.publish(r.topic, "a")
			payments.publish(service.Topic[string]{Name: "order.refunded"}, "another exchange")
			payments.publish(service.Topic[string]{Name: "card.refused"}, "b")
			payments.publish(service.Topic[string]{Name: "order.paid@events"}, "c")
			want := []string{"order.* a", "card.*@payments b", "order.* c"}
			r.ranOnce(want)
			r.awaitClaims(len(want))
			r.lists(nil, 0)

			r.loseEverything()
			r.recoveryEnds(replay.Recovery{}, true, "Recovered")
			r.ranOnce(want)
			r.lists(nil, 0)
		})
	}
}

func TestAPatternDoesNotVouchForAProducerWithoutAnExchange(t *testing.T) {
	testkit.FullOnly(t)
	r, payments := newExchangeRig(t, "sqlite")
	payments.config.Exchange = "" // its topic is a queue
	r.orders.config.Exchange = ""
	r.orders.config.Router = router.Config{Topics: rabbit.TopicExchange("events", "orders")}
	r.start()
	payments.start()

	payments.publish(service.Topic[string]{Name: "order.refunded"}, "another queue")
	orders := r.process(2)
	r.lose(orders[1])
	r.pass(long)

	r.lists(orders[1:], 0, `never received "order.refunded" from payments`)
}

func TestARecoveryGuardsTheEventsThatAPatternReads(t *testing.T) {
	testkit.FullOnly(t)
	r, _ := newExchangeRig(t, "sqlite")
	r.others = nil
	r.stock.handle = func(app *service.App) { service.Handle(app, r.topic, r.handle, r.options) }
	report := r.reportWith(service.Topic[string]{Name: "#.reserved"}, func(n *node) {
		n.url = r.stock.url
		n.config.Exchange = "events"
	})
	r.reservesWith(nil)
	lost := r.start().process(3)
	report.has(lost...)
	r.loseAll(3)

	r.reservesWith(func(order string) string { return "reserved " + order })
	r.recoveryEnds(replay.Recovery{}, false, "withholds 3 repeated events")
	r.recoveryEnds(replay.Recovery{MatchContent: []string{"reserved"}}, true, "3 repeated events discarded")
	report.has(slices.Concat(lost, r.place(1))...)
}
