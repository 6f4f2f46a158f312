package cli

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// Of two handlers of one topic, "stock" fails until it is fixed. The second copy is collected after its letter is resolved.
func TestAPoisonedMessageIsOneLetterThatOnlyItsHandlerGetsAgain(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	configOf := func(suffix string) wamqp.Config {
		return wamqp.NewDurablePubSubConfig(url, wamqp.GenerateQueueNameTopicNameWithSuffix(suffix))
	}
	publisher := opened(t, sekaliamqp.NewPublisher, configOf("shop"))
	testkit.Must(t, opened(t, sekaliamqp.NewSubscriber, configOf("shop")).SubscribeInitialize("poison"))

	router, err := message.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(t, err)
	attach := func(db inbox.Database, c service.Config) (*service.App, error) {
		return middleware.Attach(t.Context(), router, db, c)
	}
	a := openMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "shop", Lane: service.NoLane}, attach)
	poison, err := wmiddleware.PoisonQueue(publisher, "poison")
	testkit.Must(t, err)
	router.AddMiddleware(poison, wmiddleware.Retry{MaxRetries: 1}.Middleware, a.Middleware)

	var fixed atomic.Bool
	for _, name := range []string{"mail", "stock"} {
		router.AddConsumerHandler(name, "orders", opened(t, sekaliamqp.NewSubscriber, configOf(name)), func(msg *message.Message) error {
			if name == "stock" && !fixed.Load() {
				return errors.New("no such item")
			}
			_, err := a.DB().ExecContext(msg.Context(), "INSERT INTO effects VALUES ($1)", name+":"+msg.UUID)
			return err
		})
	}

	var running sync.WaitGroup
	running.Go(func() {
		if err := router.Run(t.Context()); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(running.Wait)
	testkit.Until(t, "the router runs", router.IsRunning)

	channel := testkit.Channel(t, url)
	c := a.operator()
	c.env = append(c.env, "SEKALI_AMQP_URL="+url)
	fail := func(order string) {
		fixed.Store(false)
		testkit.Must(t, publisher.Publish("orders", message.NewMessage(order, []byte(order))))
		a.awaitRows("effects WHERE word = 'mail:"+order+"'", 1)
		a.awaitRows("sekali_dead_letters WHERE state = 'waiting'", 1)
		testkit.Until(t, "the poison queue has the copy", func() bool { return testkit.Depth(t, channel, "poison_shop") == 1 })
	}
	collect := func() { c.call("dlq", "collect", "poison_shop", "--until-empty").wants(exitDone) }
	redrive := func(order string) {
		fixed.Store(true)
		c.call("dlq", "redrive", "--queue", "stock", "--yes", "--why", "fixed").wants(exitDone)
		a.awaitRows("effects WHERE word = 'stock:"+order+"'", 1)
	}

	fail("1")
	a.operator().call("dlq", "redrive", "--queue", "orders_stock", "--yes", "--why", "fixed").wants(exitUsage, `"stock"`, "which broker?")
	collect()
	a.awaitRows("sekali_dead_letters", 1)
	redrive("1")

	fail("2")
	redrive("2")
	collect()

	a.awaitRows("sekali_dead_letters", 2)
	a.awaitRows("sekali_dead_letters WHERE state = 'waiting'", 0)
	a.wantEffects("mail:1 stock:1 mail:2 stock:2")
}

func TestStatusNamesTheHandlersOfAttachAndCountsNoStopAsADeath(t *testing.T) {
	t.Parallel()
	dsn := testinbox.NewServiceFile(t)
	handlers := []string{"audit", "bill", "idle", "mail", "stock"}

	var pubSub *gochannel.GoChannel
	var a *millApp
	stop := func() {}
	for range 6 {
		stop()
		router := message.NewDefaultRouter(nil)
		a = openMillApp(t, dsn, service.Config{Name: "shop"}, func(db inbox.Database, c service.Config) (*service.App, error) {
			return middleware.Attach(t.Context(), router, db, c)
		})
		pubSub = newGoChannel()
		for _, name := range handlers {
			topic := "orders"
			if name == "idle" {
				topic = "refunds"
			}
			router.AddConsumerHandler(name, topic, pubSub, a.write)
		}
		stop = testkit.Run(t, router.Run, router.Running())
	}
	testkit.Must(t, pubSub.Publish("orders", message.NewMessage("order-1", []byte("order-1"))))

	c := a.operator()
	status := c.call("status").wants(exitDone, append(handlers, "No known problems")...)
	for _, wrong := range []string{"absent", "silent", "died", "death"} {
		if strings.Contains(status.out, wrong) {
			t.Errorf("status says %q:\n%s", wrong, status.out)
		}
	}
	c.call("explain", "order-1").wants(exitDone, "audit", "bill", "mail", "stock", "processed")
}
