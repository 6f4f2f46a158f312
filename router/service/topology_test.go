package service_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

func hourlyRetries() router.Config {
	c := fewQueues()
	c.Stack.Delays = []time.Duration{time.Hour}

	return c
}

// listener is a service that passes on the bodies of its topics. "dead" and "later" fail.
type listener struct {
	*service.App

	t      *testing.T
	db     *sql.DB
	log    testkit.Log
	bodies chan string
}

func listen(t *testing.T, url string, c service.Config, topics ...string) *listener {
	l := &listener{t: t, bodies: make(chan string, 1000)}
	if c.Logger, c.Keep = l.log.Logger(), service.Day; !c.NoDeclare {
		c.Router.Topology = fewQueues().Topology
		c.Router.Stack.Delays = hourlyRetries().Stack.Delays
	}
	db := sqlite(t)
	l.db = db.Pool
	l.App = open(t, db, url, c)

	for _, topic := range topics {
		service.Handle(l.App, service.Topic[[]byte]{Name: topic}, func(_ context.Context, body []byte) error {
			switch string(body) {
			case "dead":
				return inbox.Permanent(errors.New("never"))
			case "later":
				return inbox.RetryAfter(errors.New("not yet"), time.Hour)
			}
			l.bodies <- string(body)
			return nil
		}, service.Options{Concurrency: 1})
	}
	return l
}

func (l *listener) gets(bodies ...string) {
	l.t.Helper()
	for _, want := range bodies {
		select {
		case got := <-l.bodies:
			if got != want {
				l.t.Fatalf("got %q, want %q", got, want)
			}
		case <-time.After(time.Minute):
			l.t.Fatalf("%q did not arrive", want)
		}
	}
}

// refusal returns the error with which the service does not start.
func (l *listener) refusal() error {
	ctx, cancel := context.WithCancel(l.t.Context())
	defer cancel()
	go func() {
		testkit.Poll(time.Minute, func() bool { return ctx.Err() != nil || l.Ready() == nil })
		cancel()
	}()
	return l.Run(ctx)
}

func publishTo(t *testing.T, ch *amqp.Channel, exchange, key, body string) {
	p := amqp.Publishing{MessageId: testkit.Name(t), Body: []byte(body)}
	testkit.Must(t, ch.PublishWithContext(t.Context(), exchange, key, false, false, p))
}

func deleteQueues(t *testing.T, ch *amqp.Channel, queues ...string) {
	for _, queue := range queues {
		_, err := ch.QueueDelete(queue, false, false, false)
		testkit.Must(t, err)
	}
}

func awaitCollectors(t *testing.T, ch *amqp.Channel, queues ...string) {
	for _, queue := range queues {
		until(t, "the collector runs", func() bool {
			q, err := ch.QueueDeclarePassive(queue, true, false, false, false, nil)
			return err == nil && q.Consumers > 0
		})
	}
}

func queueExists(t *testing.T, conn *amqp.Connection, queue string) bool {
	ch, err := conn.Channel()
	testkit.Must(t, err)
	defer ch.Close()

	_, err = ch.QueueDeclarePassive(queue, true, false, false, false, nil)
	return err == nil
}

func TestDeletedQueuesAndExchangesAreDeclaredAgain(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	conn, ch := testkit.Dial(t, url), testkit.Channel(t, url)
	stock := listen(t, url, service.Config{Name: "stock", PubSub: true}, "idle", "busy", "main", "exchange", "binding")
	start(t, stock.App)

	awaitCollectors(t, ch, "idle_stock.dlq", "busy_stock.dlq")
	deleteQueues(t, ch, "idle_stock.dlq", "busy_stock.dlq", "main_stock")
	testkit.Must(t, ch.ExchangeDelete("exchange", false, false))
	testkit.Must(t, ch.QueueUnbind("binding_stock", "", "binding", nil))

	publishTo(t, ch, "busy", "", "later")
	publishTo(t, ch, "busy", "", "dead")
	for _, topic := range []string{"main", "exchange", "binding"} {
		send(t, stock.App, topic, "arrives")
	}

	for _, queue := range []string{"idle_stock.dlq", "busy_stock.dlq"} {
		if !testkit.Poll(time.Minute, func() bool { return queueExists(t, conn, queue) }) {
			t.Fatalf("%s was not declared again, and Ready is %v", queue, stock.Ready())
		}
	}
	stock.gets("arrives", "arrives", "arrives")

	stock.log.Line(t, "became a dead letter", "never")
	if n := count(t, stock.db, "sekali_queued WHERE topic = 'busy_stock'"); n != 1 || stock.log.Count("could not be published") > 0 {
		t.Errorf("%d retries wait, want 1 without a failed publish:\n%s", n, &stock.log)
	}
	until(t, "it is ready", func() bool { return stock.Ready() == nil })
}

func TestWithNoDeclareReadyNamesWhatWasDeleted(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, url)
	declare := func() {
		testkit.Declare(t, ch, nil, "orders_stock", "graveyard")
		testkit.Must(t, ch.ExchangeDeclare("orders", "fanout", true, false, false, false, nil))
	}
	declare()

	c := service.Config{Name: "stock", PubSub: true, NoDeclare: true}
	c.Router.Stack.DeadLetterTopic = func(string) string { return "graveyard" }
	stock := listen(t, url, c, "orders")
	start(t, stock.App)
	awaitCollectors(t, ch, "graveyard")

	deleteQueues(t, ch, "orders_stock", "graveyard")
	testkit.Must(t, ch.ExchangeDelete("orders", false, false))
	for _, name := range []string{`queue "orders_stock"`, `exchange "orders"`} {
		if !testkit.Poll(time.Minute, func() bool { return strings.Contains(fmt.Sprint(stock.Ready()), name) }) {
			t.Fatalf("Ready does not name %s: %v", name, stock.Ready())
		}
	}

	declare()
	until(t, "it is ready again", func() bool { return stock.Ready() == nil })
}

func TestAStreamIsRefusedAtStart(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	testkit.Declare(t, testkit.Channel(t, url), amqp.Table{"x-queue-type": "stream"}, "orders")

	mentions(t, listen(t, url, service.Config{Name: "stock"}, "orders").refusal(), `"orders"`, "is a stream", "quorum queue")
}

func TestExistingExchangesAreUsedAsTheyAre(t *testing.T) {
	t.Parallel()
	own := rabbit.PubSub("stock")
	own.ExchangeKind, own.RoutingKey, own.BindingKey = "direct", strings.ToUpper, strings.ToUpper
	shared, noKind := rabbit.TopicExchange("orders", "stock"), own
	noKind.ExchangeKind = ""

	for name, c := range map[string]struct {
		topics           rabbit.Topics
		topic, kind, key string // key is that of another producer
		refusal          string
	}{
		"fanout for direct":     {own, "orders", "fanout", "any", ""},
		"topic for direct":      {own, "orders", "topic", "ORDERS", ""},
		"not durable":           {own, "orders", "direct", "ORDERS", ""},
		"no ExchangeKind":       {noKind, "orders", "direct", "ORDERS", ""},
		"topic for fanout":      {rabbit.PubSub("stock"), "orders", "topic", "any.key", ""},
		"direct for topic":      {shared, "orders.paid", "direct", "orders.paid", ""},
		"direct for fanout":     {rabbit.PubSub("stock"), "orders", "direct", "", "BindingKey"},
		"direct for a pattern":  {shared, "orders.*", "direct", "", "pattern"},
		"fanout for all topics": {shared, "orders.paid", "fanout", "", "other topics"},
		"headers":               {own, "orders", "headers", "", "NoDeclare"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := testkit.NewVirtualHost(t)
			ch := testkit.Channel(t, url)
			testkit.Must(t, ch.ExchangeDeclare("orders", c.kind, name != "not durable", false, false, false, nil))

			stock := listen(t, url, service.Config{Name: "stock", Router: router.Config{Topics: c.topics}}, c.topic)
			if c.refusal != "" {
				mentions(t, stock.refusal(), `exchange "orders"`, c.kind, c.refusal)
				return
			}

			start(t, stock.App)
			publishTo(t, ch, "orders", c.key, "theirs")
			stock.gets("theirs")
			send(t, stock.App, c.topic, "ours")
			stock.gets("ours")
		})
	}
}

// betweenAttempts returns a func that runs fn after the relay's next attempt to send, and before the one after it.
func betweenAttempts(t *testing.T, c *service.Config) func(fn func()) {
	holds := make(chan chan struct{})
	c.Outbox.Hooks.Publish = func([]string, []*message.Message) func([]error) {
		return func([]error) {
			select {
			case resume := <-holds:
				<-resume
			default:
			}
		}
	}

	return func(fn func()) {
		resume := make(chan struct{})
		defer close(resume)

		select {
		case holds <- resume:
			fn()
		case <-time.After(time.Minute):
			t.Fatal("the relay does not try again")
		}
	}
}

func TestAProducerMayStartBeforeItsConsumer(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	topicExchange := func(name string) router.Config { return router.Config{Topics: rabbit.TopicExchange("shop@eu", name)} }

	for name, c := range map[string]struct{ producer, consumer service.Config }{
		"PubSub":        {service.Config{PubSub: true}, service.Config{PubSub: true}},
		"no exchange":   {service.Config{PubSub: true, NoDeclare: true}, service.Config{PubSub: true}},
		"no queue":      {service.Config{NoDeclare: true}, service.Config{}},
		"TopicExchange": {service.Config{Router: topicExchange("order.api")}, service.Config{Router: topicExchange("stock.eu")}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := testkit.NewVirtualHost(t)
			c.producer.Name, c.consumer.Name = "order_service", "stock_service"
			mail := listen(t, url, c.consumer, "mail")
			start(t, mail.App)
			between := betweenAttempts(t, &c.producer)
			producer := listen(t, url, c.producer)
			start(t, producer.App)

			events := make([]string, 40)
			for i := range events {
				events[i] = fmt.Sprint(i)
			}
			send(t, producer.App, "orders", events...)
			send(t, producer.App, "mail", "not held up")
			mail.gets("not held up")
			if aside, err := producer.Outbox().CountAside(t.Context()); aside > 0 || err != nil {
				t.Fatalf("%d events are set aside, %v", aside, err)
			}

			stock := listen(t, url, c.consumer, "orders")
			between(func() { start(t, stock.App) }) // a queue that comes during an attempt gets the rest of that one first
			send(t, producer.App, "orders", "last")
			stock.gets(slices.Concat(events, []string{"last"})...)

			if log := producer.log.String(); strings.Contains(log, "level=ERROR") || strings.Contains(log, "level=WARN") {
				t.Errorf("the producer complains:\n%s", log)
			}
			testkit.Must(t, producer.Ready())
		})
	}
}

// The steps of the runbook's "Replace or move a queue", for another virtual host.
func TestAServiceMovesToAnotherVirtualHost(t *testing.T) {
	t.Parallel()
	db, oldHost, newHost := sqlite(t), testkit.NewVirtualHost(t), testkit.NewVirtualHost(t)
	oldBroker, newBroker := testkit.Channel(t, oldHost), testkit.Channel(t, newHost)
	testkit.Declare(t, oldBroker, nil, "shipments")
	testkit.Declare(t, newBroker, nil, "shipments")

	var log testkit.Log
	version := func(url string) *service.App {
		app := open(t, db, url, service.Config{Name: "shop", Router: hourlyRetries(), Logger: log.Logger()})
		service.Handle(app, service.Topic[[]byte]{Name: "orders"}, func(ctx context.Context, body []byte) error {
			return service.Topic[[]byte]{Name: "shipments"}.Publish(ctx, app, body)
		}, service.Options{})
		return app
	}
	ships := func(order string, from, to *amqp.Channel) {
		publishTo(t, from, "", "orders", order)
		if got := testkit.Take(t, to, "shipments").Body; string(got) != order {
			t.Errorf("shipped %q, want %q", got, order)
		}
	}

	old := version(oldHost)
	stopOld := lead(t, old)
	mentions(t, version(newHost).Run(t.Context()), "accept-queue")
	queue := newHost[strings.LastIndex(newHost, "/"):] + "/orders"
	_, err := old.Inbox().Change(t.Context(), "orders", inbox.Change{Queue: &queue}, inbox.Note{Who: "ada", Why: "moving"})
	testkit.Must(t, err)

	moved := version(newHost)
	start(t, moved)
	until(t, "the new relay stands by", func() bool { return log.Count("stands by") > 0 })
	ships("1", newBroker, oldBroker)
	ships("2", oldBroker, oldBroker)
	testkit.Must(t, moved.Ready())

	drain(t, old)
	stopOld()
	ships("3", newBroker, newBroker)
}

func TestEventsWaitForAQueueThatTheirConsumerDeclares(t *testing.T) {
	t.Parallel()
	url, c := testkit.NewVirtualHost(t), service.Config{}
	between := betweenAttempts(t, &c)
	e := openEffects(t, url, c)
	start(t, e.App)
	e.inTx(func(ctx context.Context) error { return forSpring.Publish(ctx, e.App, Order{ID: "o-1"}) })

	ch := testkit.Channel(t, url)
	between(func() { testkit.Declare(t, ch, amqp.Table{}, forSpring.Name) })
	if d := testkit.Take(t, ch, forSpring.Name); d.Headers["__TypeId__"] != forSpring.Type {
		t.Errorf("the event has the headers %v", d.Headers)
	}
}

func TestRetryStepsAreDelaysWithoutQueues(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	db := sqlite(t)
	var log testkit.Log
	c := service.Config{Name: "shop", Logger: log.Logger()}
	c.Router.Topology = &rabbit.Topology{RetrySteps: []time.Duration{7 * time.Hour}}
	app := open(t, db, url, c)
	service.Handle(app, service.Topic[[]byte]{Name: "orders"}, func(context.Context, []byte) error {
		return errors.New("not yet")
	}, service.Options{})
	defer start(t, app)()

	send(t, app, "orders", "1")
	until(t, "the retry is stored", func() bool { return strings.Contains(log.String(), "will be tried again") })
	testkit.Says(t, log.String(), "wait=7h0m0s")

	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{})
	testkit.Must(t, err)
	defer conn.Close()
	if err := conn.FindQueue(t.Context(), "orders.retry.7h"); !errors.Is(err, rabbit.ErrNoQueue) {
		t.Errorf("the search for a retry queue gives %v", err)
	}
}
