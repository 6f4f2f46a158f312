package service_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// exchangeShop is a service on the exchange "events". Each effect names the topic whose handler has made it.
type exchangeShop struct {
	*storedShop

	options service.Options
}

func newExchangeShop(t *testing.T) *exchangeShop {
	s := &exchangeShop{storedShop: newStoredShop(t)}
	s.config.Exchange = "events"
	s.config.Concurrency = 1
	s.options = service.Options{Key: "join(json:/order, header:amqp-routing-key)", Lane: "json:/order"}

	return s
}

func (s *exchangeShop) handling(topics ...string) *service.App {
	app := s.open()
	for _, name := range topics {
		service.Handle(app, service.Topic[orderEvent]{Name: name}, s.bookAs(name), s.options)
	}

	return app
}

func (s *exchangeShop) bookAs(name string) func(context.Context, orderEvent) error {
	return func(ctx context.Context, e orderEvent) error {
		return s.book(ctx, orderEvent{name + ":" + e.Order, e.N})
	}
}

func (s *exchangeShop) sendTo(exchange, key, order string, n int) {
	body, err := json.Marshal(orderEvent{order, n})
	testkit.Must(s, err)
	s.publish(exchange, key, amqp.Publishing{MessageId: fmt.Sprint(key, order, n), Body: body})
}

func emit(t *testing.T, app *service.App, topic service.Topic[orderEvent], e orderEvent) error {
	return app.InTx(t.Context(), func(ctx context.Context) error { return topic.Publish(ctx, app, e) })
}

func (s *exchangeShop) onlyLetter(app *service.App) (found *dlq.Letter) {
	s.Helper()
	s.await(1, "sekali_dead_letters")
	var anyOrder dlq.Order
	for letter, err := range app.Letters().Each(s.Context(), dlq.Filter{}, anyOrder) {
		testkit.Must(s, err)
		found = letter
	}

	return found
}

func (s *exchangeShop) redrive(app *service.App) {
	conn, err := rabbit.NewConnection(s.broker, rabbit.ConnectionConfig{})
	testkit.Must(s, err)
	transport, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{})
	testkit.Must(s, err)
	defer transport.Close()
	table, err := sqlqueue.Open(s.Context(), s.db, transport, sqlqueue.Config{})
	testkit.Must(s, err)

	_, err = app.Letters().Redrive(s.Context(), table.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{Queue: "shop"}})
	testkit.Must(s, err)
}

func failsWith(t *testing.T, err error, words ...string) {
	t.Helper()
	if err == nil {
		t.Fatalf("there is no error; want %q", words)
	}
	testkit.Says(t, err.Error(), words...)
}

func TestTheRouteOfAnEventChoosesItsHandler(t *testing.T) {
	t.Parallel()
	for _, on := range []string{"rabbitmq", service.InProcess} {
		t.Run(on, func(t *testing.T) {
			t.Parallel()
			s := newExchangeShop(t)
			if on == service.InProcess {
				s.broker = on
			}
			s.options.Match = service.MatchRest
			app := s.handling("order.*", "#", "order.paid", "order.*@legacy", "card.refused@payments")
			service.Handle(app, service.Topic[orderEvent]{Name: "invoices@"}, s.bookAs("plain"), service.Options{})
			start(t, app)

			var want []string
			for i, c := range []struct{ published, handler string }{
				{"order.placed", "order.*"},
				{"order.paid", "order.paid"},
				{"order.paid@events", "order.paid"},
				{"order.paid.twice", "#"},
				{"shop", "#"}, // the name of the queue
				{"order.paid@legacy", "order.*@legacy"},
				{"card.refused", "#"},
				{"card.refused@payments", "card.refused@payments"},
				{"invoices@", "plain"},
			} {
				order := fmt.Sprint("o", i, "-")
				testkit.Must(t, emit(t, app, service.Topic[orderEvent]{Name: c.published}, orderEvent{order, 1}))
				want = append(want, c.handler+":"+order+"1")
				s.wantEffects(strings.Join(want, " "))
			}

			if on != service.InProcess {
				s.wantQueues("invoices", "invoices.dlq", "shop", "shop.dlq")
			}
			if s.log.Count("level=WARN")+s.log.Count("level=ERROR") > 0 {
				t.Error("the service warns")
			}
		})
	}
}

func TestAnOrderKeepsItsOrderAcrossExchangesThroughARetryAndARedrive(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	s.options.MaxAttempts = 2
	app := s.handling("order.*", "order.*@legacy")
	start(t, app)

	s.failing.Store(orderEvent{"order.*@legacy:a", 1}, nil)
	s.sendTo("legacy", "order.placed", "a", 1)
	s.sendTo("events", "order.paid", "a", 2)
	s.sendTo("events", "order.placed", "b", 1)
	s.wantEffects("order.*:b1")
	s.await(2, "sekali_queued")

	testkit.Exec(t, s.db, "UPDATE sekali_queued SET due_at = now() WHERE behind = 0 AND holder = ''")
	s.onlyLetter(app)
	s.failing.Clear()
	s.redrive(app)
	s.wantEffects("order.*:b1 order.*@legacy:a1 order.*:a2")
}

func TestEqualEventsFromTwoExchangesAreNoDuplicates(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	app := s.handling("order.placed", "order.placed@legacy")
	start(t, app)

	s.sendTo("events", "order.placed", "a", 1)
	s.sendTo("legacy", "order.placed", "a", 1)
	s.onlyLetter(app)
	s.wantEffects("order.placed:a1")
}

func TestKeyByAndFingerprintByFollowTheRoutingKey(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	app := s.open()
	for _, name := range []string{"order.*", "card.refused"} {
		topic := service.Topic[orderEvent]{Name: name}
		service.Handle(app, topic, s.bookAs(name), service.Options{
			KeyFunc:     topic.KeyBy("order", func(e orderEvent) string { return e.Order }),
			Fingerprint: topic.FingerprintBy(func(e orderEvent) any { return e.Order }),
		})
	}
	start(t, app)

	s.sendTo("events", "order.placed", "a", 1)
	s.sendTo("events", "order.placed", "a", 2) // a copy, by its fingerprint
	s.sendTo("events", "order.paid", "a", 1)
	s.sendTo("events", "card.refused", "a", 1)
	s.wantEffects("order.*:a1 order.*:a1 card.refused:a1")
	if n := count(t, s.db, "sekali_dead_letters") + count(t, s.db, "sekali_queued"); n > 0 {
		t.Errorf("%d messages have failed", n)
	}
}

func TestARollingDeployAddsAPatternOnANewExchangeWithoutALetter(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	stopOld := start(t, s.handling("#"))
	start(t, s.handling("#", "card.*@payments")) // it stands by, because the queue has lanes

	s.sendTo("payments", "card.refused", "a", 1)
	s.sendTo("events", "order.cancelled", "a", 2)
	s.await(2, "sekali_queued")
	stopOld()
	s.repair()
	s.wantEffects("card.*@payments:a1 #:a2")
	s.await(0, "sekali_dead_letters")
}

func TestDeletedBindingsAndExchangesAreRepaired(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newExchangeShop(t)
	start(t, s.handling("order.placed", "order.*@legacy", "card.refused@payments"))
	returns := s.raw.NotifyReturn(make(chan amqp.Return, 1))

	testkit.Must(t, s.raw.QueueUnbind("shop", "order.*", "legacy", nil))
	testkit.Must(t, s.raw.ExchangeDelete("payments", false, false))
	s.log.Line(t, "is declared again")

	s.sendTo("legacy", "order.paid", "a", 1)
	s.sendTo("payments", "card.refused", "a", 2)
	if len(returns) > 0 {
		t.Fatalf("no queue has taken %+v", <-returns)
	}
	s.wantEffects("order.*@legacy:a1 card.refused@payments:a2")
}

func TestNoEventIsHandledBeforeTheBindingsAreRecorded(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	start(t, s.handling("order.placed"))()
	s.sendTo("events", "order.placed", "a", 1)

	testkit.Exec(t, s.db, "ALTER TABLE sekali_consumers ADD CONSTRAINT refused CHECK (topics NOT LIKE '%order.paid%')")
	failsWith(t, s.handling("order.placed", "order.paid").Start(t.Context()), `record the bindings of queue "shop"`)
	s.await(0, "effects")

	testkit.Exec(t, s.db, "ALTER TABLE sekali_consumers DROP CONSTRAINT refused")
	start(t, s.handling("order.placed", "order.paid"))
	s.wantEffects("order.placed:a1")
}

func TestATopicCannotLeaveTheSharedQueueWithoutItsClaims(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	start(t, s.handling("order.placed", "order.paid"))()

	withBatch := func() *service.App {
		app := s.handling("order.placed")
		ignore := func(context.Context, []orderEvent) error { return nil }
		service.HandleBatch(app, service.Topic[orderEvent]{Name: "order.paid"}, ignore, service.Options{})
		return app
	}
	failsWith(t, withBatch().Start(t.Context()), `new queue "shop.order.paid@events"`, `messages of "shop"`)

	s.config.Alongside = []string{"shop"}
	start(t, withBatch())()
	s.wantQueues("shop", "shop.dlq", "shop.order.paid@events", "shop.order.paid@events.dlq")

	s.config.Alongside = nil
	failsWith(t, s.handling("order.*").Start(t.Context()), "copy-claims 'shop.order.paid@events' shop")
}

func TestExchangeRefusesWhatCannotWork(t *testing.T) {
	t.Parallel()
	shop := service.Config{Name: "shop", Exchange: "events", Migrate: true}
	opening := func(broker string, change func(*service.Config)) error {
		c := shop
		change(&c)
		_, err := service.Open(t.Context(), sqlite(t), broker, c)
		return err
	}
	unchanged := func(*service.Config) {}

	failsWith(t, opening("stomp://127.0.0.1:1", unchanged), "Topic.Type", "PubSub")
	failsWith(t, opening(service.Watermill, unchanged), "QueueBind")
	failsWith(t, opening(service.InProcess, func(c *service.Config) { c.PubSub = true }), "remove PubSub")
	failsWith(t, opening(service.InProcess, func(c *service.Config) { c.Exchange, c.Queue = "", "q" }), "set Exchange")
	_, err := service.OpenOn(t.Context(), sqlite(t), inprocess.New(), shop)
	failsWith(t, err, "Topic.Type")

	app := open(t, sqlite(t), service.InProcess, shop)
	failsWith(t, emit(t, app, service.Topic[orderEvent]{Name: "order.*"}, orderEvent{}), "is a pattern")

	service.Handle(app, service.Topic[Order]{Name: "a", Type: "t"}, ignore, service.Options{})
	service.Handle(app, service.Topic[Order]{Name: "b"}, ignore, service.Options{})
	service.Handle(app, service.Topic[Order]{Name: "d@"}, ignore, service.Options{Match: service.MatchAll})
	service.Handle(app, service.Topic[Order]{Name: "e"}, ignore, service.Options{Match: 3})
	service.Handle(app, service.Topic[Order]{Name: "c"}, ignore, service.Options{Lane: "json:/id"})
	service.Handle(app, service.Topic[Order]{Name: "shop@"}, ignore, service.Options{})
	failsWith(t, app.Start(t.Context()),
		"remove Type and TypeFrom", "Match is for the routing keys", "Match is 3", "the same Lane", "another Config.Queue")
}

func TestATopicThatIsNamedAfterItsQueueDoesNotPublish(t *testing.T) {
	t.Parallel()
	app := open(t, sqlite(t), service.InProcess, service.Config{Name: "stock", NoDeclare: true})
	placed := service.Topic[orderEvent]{Name: "stock", Type: "order.placed", TypeFrom: "header:amqp-routing-key"}

	failsWith(t, emit(t, app, placed, orderEvent{}), `routing key "order.placed"`, "Config.Exchange")
}
