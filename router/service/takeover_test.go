package service_test

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// handWired is an instance of a program with its own router or loop. It shares the database of a service named "shop".
type handWired struct {
	t   *testing.T
	box *inbox.Inbox
}

func newHandWired(t *testing.T, db inbox.Database) handWired {
	t.Helper()
	c := db.Config
	c.Service = "shop"
	c.Logger = slog.New(slog.DiscardHandler)
	box, err := db.Open(t.Context(), c)
	testkit.Must(t, err)

	return handWired{t, box}
}

// register records a consumer with its dead letter queue, as each start of such a program does.
func (h handWired) register(name, queue string) {
	h.t.Helper()
	row := inbox.Consumer{Name: name, Queue: queue, KeyRule: inbox.DefaultKey.String()}
	testkit.Must(h.t, private.Of(h.box).RegisterQueue(h.t.Context(), row, inboxlink.QueueInfo{DeadLetterQueue: "failed"}))
}

// process claims a message whose key is its body.
func (h handWired) process(consumer, id string) {
	h.t.Helper()
	claim := inbox.Claim{Consumer: consumer, Key: id, Fingerprint: inbox.Fingerprint([]byte(id))}
	_, err := h.box.Do(h.t.Context(), claim, func(context.Context) error { return nil })
	testkit.Must(h.t, err)
}

func (h handWired) consumer(name string) inbox.Consumer {
	h.t.Helper()
	c, _, err := h.box.Consumer(h.t.Context(), name)
	testkit.Must(h.t, err)

	return c
}

// takingShop returns a service whose handler of the topic "orders" counts its runs, and that topic's queue as it is registered.
func takingShop(t *testing.T, db inbox.Database, c service.Config) (app *service.App, send func(id string), queue string, runs *atomic.Int32) {
	t.Helper()
	b := memorybroker.New(memorybroker.Faults{}).Connect("shop")
	c.Name = "shop"
	c.Migrate = true
	c.Logger = slog.New(slog.DiscardHandler)
	app, err := service.OpenOn(t.Context(), db, b, c)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, app.Close()) })

	runs = new(atomic.Int32)
	service.Handle(app, service.Topic[[]byte]{Name: "orders"}, func(context.Context, []byte) error {
		runs.Add(1)
		return nil
	}, service.Options{})
	send = func(id string) {
		testkit.Must(t, b.ToTopics().PublishEach(t.Context(), "orders", message.NewMessage(id, []byte(id)))[0])
	}

	return app, send, wire.QueueName(b.Name(), b.Queue("orders")), runs
}

func TestAHandlerTakesOverTheConsumerOfItsQueue(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	old := newHandWired(t, db)

	for round, fresh := range []string{"2", "3"} { // the second start must find the name again
		app, send, queue, runs := takingShop(t, db, service.Config{})
		if round == 0 {
			old.register("shop.stock", queue)
			old.process("shop.stock", "1")
		}
		stop := start(t, app)

		send("1")
		send(fresh)
		until(t, "the new message is claimed", func() bool {
			return count(t, db.Pool, "processed_messages WHERE consumer_name = 'shop.stock'") == round+2
		})
		stop()

		if n, consumers := runs.Load(), count(t, db.Pool, "sekali_consumers"); n != 1 || consumers != 1 {
			t.Errorf("start %d: %d runs and %d consumers, want one of each", round, n, consumers)
		}
		old.register("shop.stock", queue) // an old instance can still start
	}
}

func TestATakeoverIsRefusedIfItCouldRunDuplicates(t *testing.T) {
	t.Parallel()
	run := func(t *testing.T, app *service.App) error {
		limited, cancel := context.WithTimeout(t.Context(), testkit.Patience) // of a service that starts
		defer cancel()

		return app.Run(limited)
	}

	t.Run("several names fit", func(t *testing.T) {
		db := sqlite(t)
		app, _, queue, _ := takingShop(t, db, service.Config{})
		newHandWired(t, db).register("stock", queue)
		newHandWired(t, db).register("mail", queue)
		mentions(t, run(t, app), `["mail" "stock"]`, "Alongside")

		chosen, _, _, _ := takingShop(t, db, service.Config{Alongside: []string{"mail"}})
		start(t, chosen)()
	})
	t.Run("another key rule", func(t *testing.T) {
		db := sqlite(t)
		var c service.Config
		c.Router.Stack.Key, _ = inbox.ParseKey("json:/id")
		app, _, queue, _ := takingShop(t, db, c)
		old := newHandWired(t, db)
		old.register("stock", queue)
		old.process("stock", "1")

		mentions(t, run(t, app), `consumer "stock"`, "json:/id")
	})
}

func TestAnApplicationTakesOverTheConsumerOfItsTopic(t *testing.T) {
	t.Parallel()
	for name, openDatabase := range map[string]func(t *testing.T) inbox.Database{
		"sqlite": sqlite,
		"postgres": func(t *testing.T) inbox.Database {
			return pginbox.Database(testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres")), pginbox.Config{})
		},
		"mariadb": func(t *testing.T) inbox.Database {
			return mysqlinbox.Database(testinbox.Open(t, "mysql", testinbox.NewServiceSource(t, "mysql")), mysqlinbox.Config{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := openDatabase(t)
			a := newApplication(t, db, service.Config{})
			a.pubSub = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
			var runs atomic.Int32
			a.router.AddConsumerHandler("reserve", "orders", a.pubSub, func(*message.Message) error {
				runs.Add(1)
				return nil
			})
			old := newHandWired(t, db)
			old.register("shop.stock", "orders")
			old.process("shop.stock", "1")
			defer start(t, a.App)()

			a.send("orders", "1", "2")
			if n := runs.Load(); n != 1 {
				t.Errorf("%d runs, want only the new message", n)
			}

			_, err := a.Inbox().Change(t.Context(), "shop.stock", inbox.Change{Mode: new(inbox.Observe)}, inbox.Note{Who: "a", Why: "b"})
			testkit.Must(t, err)
			if c := old.consumer("shop.stock"); c.Queue != "/watermill/shop.stock" || c.TakenOver != "orders" {
				t.Errorf("the tools see queue %q, taken over from %q", c.Queue, c.TakenOver)
			}
			if count(t, db.Pool, "sekali_consumers WHERE queue = 'orders'") != 1 {
				t.Error("the row's queue has changed, so the last release would refuse to start")
			}
		})
	}
}

// oldLetter collects a dead letter as the consumer "stock" of the topic "orders" has made it on its own router.
func (a *application) oldLetter(id string) {
	a.t.Helper()
	msg := message.NewMessage(id, []byte(id))
	facts := wire.Facts{Queue: "orders", Consumer: "stock", Key: id, Attempts: 1, Reason: context.DeadlineExceeded}
	facts.Write(msg.Metadata)
	testkit.Must(a.t, a.Letters().Collector(dlq.CollectorConfig{})(msg))
}

func TestOldLettersFollowATakeover(t *testing.T) {
	testkit.FullOnly(t) // it waits for the job's second step
	t.Parallel()
	db := sqlite(t)
	a := newApplication(t, db, service.Config{})
	a.router.AddConsumerHandler("stock", "orders", a.pubSub, a.write)
	old := newHandWired(t, db)
	old.register("stock", "orders")
	moved := func(n int) func() bool {
		return func() bool {
			return count(t, db.Pool, "sekali_dead_letters WHERE virtual_host = 'watermill' AND queue = 'stock' AND message_key <> ''") == n
		}
	}

	a.oldLetter("before")
	defer start(t, a.App)()
	until(t, "the letter that was collected before the start has moved", moved(1))

	a.oldLetter("after")
	if !moved(2)() {
		t.Error("the collector has not given its letter to the application")
	}

	old.register("stock", "orders") // an old instance restarts, and records its own topology
	a.oldLetter("meanwhile")
	until(t, "the takeover is renewed", func() bool { return old.consumer("stock").TakenOver == "orders" && moved(3)() })
}

func TestAnApplicationRefusesToStrandAPrivateRetryTopic(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	newHandWired(t, db).register("stock", "stock.retries")
	release := func(c service.Config, topics ...string) *application {
		c.Handlers = make(map[string]service.HandlerConfig)
		for _, topic := range topics {
			c.Handlers[topic] = service.HandlerConfig{Consumer: "stock"}
		}
		a := newApplication(t, db, c)
		for _, topic := range topics {
			a.router.AddConsumerHandler(topic, topic, a.pubSub, a.write)
		}

		return a
	}

	release(service.Config{}, "orders").wantRefusedStart(`"stock.retries"`, "Config.Alongside")
	start(t, release(service.Config{}, "orders", "stock.retries").App)()
	release(service.Config{}, "orders").wantRefusedStart(`"stock.retries"`, "Config.Alongside")
	start(t, release(service.Config{Alongside: []string{"stock.retries"}}, "orders").App)()
}

func TestAHandlerThatLeavesItsOwnRouterNeedsItsConsumer(t *testing.T) {
	t.Parallel()
	const fix = `Config.Handlers["orders"] = service.HandlerConfig{Consumer: "stock"}`
	for name, c := range map[string]struct {
		service, handler string
		others           []string // further consumers of the topic "orders"
		accepted         bool
		want             string
	}{
		"its sibling has the name":   {service: "shop", handler: "stock", want: fix},
		"its sibling takes the name": {service: "shop", handler: "retries", want: fix},
		"the queue is accepted":      {service: "shop", handler: "stock", accepted: true, want: fix},
		"the service is renamed":     {service: "store", handler: "retries", want: `set Name to "store"`},
		"several names fit":          {service: "shop", handler: "stock", others: []string{"x", "y"}, want: `["stock" "x" "y"]`},
	} {
		t.Run(name, func(t *testing.T) {
			a := newApplication(t, sqlite(t), service.Config{})
			testkit.Must(t, a.Inbox().Register(t.Context(), inbox.Consumer{Name: "stock", Queue: "stock", Service: c.service}))
			for _, other := range c.others {
				testkit.Must(t, a.Inbox().Register(t.Context(), inbox.Consumer{Name: other, Queue: "orders"}))
			}
			if c.accepted {
				_, err := a.Inbox().Change(t.Context(), "stock", inbox.Change{Queue: new("/watermill/stock")}, inbox.Note{Who: "a", Why: "b"})
				testkit.Must(t, err)
			}
			a.router.AddConsumerHandler("orders", "orders", a.pubSub, a.write)
			a.router.AddConsumerHandler(c.handler, "stock", a.pubSub, a.write)

			a.wantRefusedStart(c.want)
		})
	}
}
