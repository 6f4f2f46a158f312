package service_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// renaming is a broker with a name, whose queues have a suffix, as those of package pubsub do.
type renaming struct {
	broker.Broker

	suffix string
}

func (r renaming) Name() string              { return "kafka" }
func (r renaming) Queue(topic string) string { return topic + r.suffix }

func TestAMoveToAnotherQueueDoesNotForgetTheClaims(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	type opener func(t *testing.T, db inbox.Database) *service.App
	quiet := service.Config{Name: "shop", Migrate: true, Logger: new(testkit.Log).Logger()}
	byURL := func(url func(testing.TB) string, pubSub bool) opener {
		return func(t *testing.T, db inbox.Database) *service.App {
			c := quiet
			c.PubSub = pubSub
			return open(t, db, url(t), c)
		}
	}
	adapter := func(suffix string) opener {
		return func(t *testing.T, db inbox.Database) *service.App {
			b := inprocess.NewRouted(inprocess.Routes{}, quiet.Logger)
			app, err := service.OpenOn(t.Context(), db, renaming{b, suffix}, quiet)
			testkit.Must(t, err)
			t.Cleanup(func() { app.Close() })
			return app
		}
	}

	for name, c := range map[string]struct{ from, to opener }{
		"RabbitMQ to virtual topics": {byURL(testkit.NewVirtualHost, true), byURL(testkit.ActiveMQURL, true)},
		"virtual topics to a queue":  {byURL(testkit.ActiveMQURL, true), byURL(testkit.ActiveMQURL, false)},
		"a queue to the adapter":     {byURL(testkit.ActiveMQURL, false), adapter(".shop")},
		"the adapter to RabbitMQ":    {adapter(".shop"), byURL(testkit.NewVirtualHost, false)},
		"another name of a service":  {adapter(".stock"), adapter(".stocks")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, topic := sqlite(t), service.Topic[Order]{Name: testkit.Name(t)}
			old, moved := c.from(t, db), c.to(t, db)
			service.Handle(old, topic, ignore, service.Options{})
			service.Handle(moved, topic, ignore, service.Options{})
			start(t, old)()

			limited, cancel := context.WithTimeout(t.Context(), testkit.Patience) // of a service that starts
			defer cancel()
			mentions(t, moved.Run(limited), "would not recognise duplicates", "sekali inbox rename")
		})
	}
}

// oneQueue is a broker that gives any topic the same queue.
type oneQueue struct {
	broker.Broker

	name, queue string
}

func (o oneQueue) Name() string        { return o.name }
func (o oneQueue) Traits() traits.Set  { return traits.Presume(o.name) }
func (o oneQueue) Queue(string) string { return o.queue }

func TestAMoveWithinAnArtemisAddressDoesNotForgetTheClaims(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const unrelated = "if none does" // the refusal that does not claim a move
	type reader struct{ broker, service, topic, queue string }
	multicast := reader{"artemis:eu", "stock", "orders", "orders::stock.orders"}
	anycast := reader{"artemis:eu", "stock", "orders", "orders"}

	for name, c := range map[string]struct {
		from, to reader
		refusal  string
	}{
		"another Name":    {multicast, reader{"artemis:eu", "stock2", "orders", "orders::stock2.orders"}, "set Name back"},
		"PubSub off":      {multicast, anycast, "sekali inbox rename"},
		"to queue":        {multicast, reader{"artemis:eu", "stock", "queue://orders", "orders"}, "sekali inbox rename"},
		"to topic":        {anycast, reader{"artemis:eu", "stock", "topic://orders", multicast.queue}, "sekali inbox rename"},
		"to Kafka":        {multicast, reader{"kafka", "stock", "orders", "orders.stock"}, "sekali inbox rename"},
		"another address": {multicast, reader{"artemis:eu", "stock", "bills", "bills::stock.bills"}, unrelated},
		"not on Artemis":  {reader{"other", "stock", "a::b", "a::b"}, reader{"other", "stock", "a::c", "a::c"}, unrelated},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, logger := sqlite(t), new(testkit.Log).Logger()
			appOf := func(r reader) *service.App {
				b := oneQueue{inprocess.NewRouted(inprocess.Routes{}, logger), r.broker, r.queue}
				app, err := service.OpenOn(t.Context(), db, b, service.Config{Name: r.service, Migrate: true, Logger: logger})
				testkit.Must(t, err)
				t.Cleanup(func() { app.Close() })
				service.Handle(app, service.Topic[Order]{Name: r.topic}, ignore, service.Options{})
				return app
			}

			runWithClaims(t, appOf(c.from))()
			mentions(t, refusalOf(t, appOf(c.to)), c.refusal)
		})
	}
}

// shopOn opens the service "shop" with a handler for each topic.
func shopOn(t *testing.T, db inbox.Database, url string, c service.Config, topics ...string) *service.App {
	c.Name, c.Logger = "shop", cmp.Or(c.Logger, new(testkit.Log).Logger())
	app := open(t, db, url, c)
	for _, topic := range topics {
		service.Handle(app, service.Topic[Order]{Name: topic}, ignore, service.Options{})
	}

	return app
}

// runWithClaims starts a service, and gives each consumer of its database a claim.
func runWithClaims(t *testing.T, app *service.App) (stop func()) {
	stop = start(t, app)
	consumers, err := app.Inbox().Consumers(t.Context())
	testkit.Must(t, err)
	for _, c := range consumers {
		_, err := app.Inbox().Do(t.Context(), inbox.Claim{Consumer: c.Name, Key: "first"}, func(context.Context) error { return nil })
		testkit.Must(t, err)
	}

	return stop
}

func withTopics(topics rabbit.Topics) service.Config {
	c := service.Config{Router: fewQueues()}
	c.Router.Topics = topics

	return c
}

func ownQueueNames() service.Config {
	topics := rabbit.TopicExchange("events", "shop")
	topics.Queue = func(topic string) string { return "q-" + strings.ToUpper(topic) }

	return withTopics(topics)
}

func refusalOf(t *testing.T, app *service.App) error {
	limited, cancel := context.WithTimeout(t.Context(), testkit.Patience) // of a service that starts
	defer cancel()

	return app.Run(limited)
}

func TestAMoveFromQueuesOfTopicsIsRefused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	recorded := ownQueueNames()
	recorded.KeepSent = 7 * service.Day

	for name, c := range map[string]service.Config{
		"TopicExchange":           withTopics(rabbit.TopicExchange("ev@ents", "sh.op")),
		"own names with KeepSent": recorded,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, a, b := sqlite(t), testkit.Name(t)+".a", testkit.Name(t)+".b"
			if c.KeepSent > 0 {
				db = pginbox.Database(testkit.Pool(t, "pgx", testkit.NewPostgresDatabase(t)), pginbox.Config{})
			}
			start(t, shopOn(t, db, testkit.NewVirtualHost(t), c, a, b))()

			err := refusalOf(t, shopOn(t, db, testkit.ActiveMQURL(t), service.Config{KeepSent: c.KeepSent}, a, b))
			for _, topic := range []string{a, b} {
				mentions(t, err, "sekali inbox rename '"+c.Router.Topics.Queue(topic)+"' '"+topic+"'")
			}
		})
	}
}

func TestANewConsumerBesideAnUnreadOneMustBeDeclared(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db := sqlite(t)
	url := testkit.NewVirtualHost(t)
	start(t, shopOn(t, db, url, ownQueueNames(), "a"))()
	runWithClaims(t, shopOn(t, db, url, ownQueueNames(), "a", "b"))()

	renamed := refusalOf(t, shopOn(t, db, url, ownQueueNames(), "a", "c"))
	mentions(t, renamed, "would not recognise duplicates", "sekali inbox rename 'q-B' 'q-C'", "Alongside")

	declared := ownQueueNames()
	declared.Alongside = []string{"q-B"}
	start(t, shopOn(t, db, url, declared, "a", "c"))()
	start(t, shopOn(t, db, url, ownQueueNames(), "a", "c"))() // only the first start of a consumer needs it
}

func TestOnRabbitMQAnotherNameOrQueueOfAServiceIsRefused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db := sqlite(t)
	url := testkit.NewVirtualHost(t)
	start(t, shopOn(t, db, url, withTopics(rabbit.TopicExchange("events", "shop")), "a"))()

	moved := shopOn(t, db, url, withTopics(rabbit.TopicExchange("sales", "shop")), "a")
	mentions(t, refusalOf(t, moved), "sekali inbox rename 'shop.a@events' 'shop.a@sales'")

	c := withTopics(rabbit.TopicExchange("events", "store"))
	c.Name = "store"
	c.Logger = new(testkit.Log).Logger()
	renamed := open(t, db, url, c)
	service.Handle(renamed, service.Topic[Order]{Name: "a"}, ignore, service.Options{})
	mentions(t, refusalOf(t, renamed), `set Name back to "shop"`)
}

func TestAMoveFromQueuesOfUnknownTopicsMustBeDeclared(t *testing.T) {
	t.Parallel()
	db, url, moves, added := sqlite(t), testkit.ActiveMQURL(t), testkit.Name(t), testkit.Name(t)
	runWithClaims(t, shopOn(t, db, testkit.NewVirtualHost(t), ownQueueNames(), "a", "b"))()
	var c service.Config
	refused := func(parts ...string) {
		t.Helper()
		mentions(t, refusalOf(t, shopOn(t, db, url, c, moves, added)), parts...)
	}
	refused(`["q-A" "q-B"]`, moves, "sekali inbox rename", "Alongside")

	box, note := shopOn(t, db, url, service.Config{}).Inbox(), inbox.Note{Who: "ada", Why: "moving", Stopped: true}
	_, err := box.Rename(t.Context(), "q-A", moves, note)
	testkit.Must(t, err)
	refused(`["q-B"]`)

	c.Alongside = []string{"q-B"}
	refused("accept-queue '" + moves)
}

func TestOneStartPrintsTheCommandsForAllMovedQueues(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db, c, topics := sqlite(t), service.Config{Router: fewQueues()}, []string{"a", "b", "c", "d"}
	start(t, shopOn(t, db, testkit.NewVirtualHost(t), c, topics...))()

	url := testkit.NewVirtualHost(t)
	moved := shopOn(t, db, url, c, topics...)
	err := refusalOf(t, moved)
	if first, _, _ := strings.Cut(fmt.Sprint(err), "another name"); !strings.Contains(first, "accept-queue") {
		t.Errorf("want the command before the advice that abandons the claims: %v", err)
	}
	for _, topic := range topics {
		queue := url[strings.LastIndex(url, "/"):] + "/" + topic
		mentions(t, err, "sekali inbox accept-queue '"+topic+"' '"+queue+"'")
		_, err := moved.Inbox().Change(t.Context(), topic, inbox.Change{Queue: &queue}, inbox.Note{Who: "ada", Why: "moving"})
		testkit.Must(t, err)
	}
	start(t, shopOn(t, db, url, c, topics...))
}

func TestAServiceCanHaveAWorkerForEachQueue(t *testing.T) {
	t.Parallel()
	type worker func(t *testing.T, db inbox.Database, topic string, c service.Config) *service.App
	url := testkit.NewVirtualHost(t)

	for name, open := range map[string]worker{
		"Handle": func(t *testing.T, db inbox.Database, topic string, c service.Config) *service.App {
			return shopOn(t, db, url, c, topic)
		},
		"Watermill": func(t *testing.T, db inbox.Database, topic string, c service.Config) *service.App {
			a := newApplication(t, db, c)
			a.router.AddConsumerHandler(topic, topic, a.pubSub, a.write)
			return a.App
		},
	} {
		t.Run(name+" on a new database", func(t *testing.T) {
			t.Parallel()
			db := sqlite(t)
			start(t, open(t, db, "orders", service.Config{}))
			start(t, open(t, db, "mails", service.Config{}))
		})

		t.Run(name+" beside a worker with claims", func(t *testing.T) {
			t.Parallel()
			db := sqlite(t)
			stop := runWithClaims(t, open(t, db, "bills", service.Config{}))
			firstAdvice := func() string {
				text := fmt.Sprint(open(t, db, "parcels", service.Config{}).Start(t.Context()))
				first, _, _ := strings.Cut(text, "Alongside")
				testkit.Says(t, text, `["bills"]`, "Alongside", "duplicates")
				return first
			}

			if advice := firstAdvice(); strings.Contains(advice, "duplicates") {
				t.Errorf("beside a running worker, the error begins with a rename: %s", advice)
			}
			stop()
			testkit.Says(t, firstAdvice(), "duplicates")
			start(t, open(t, db, "parcels", service.Config{Alongside: []string{"bills"}}))
		})
	}
}
