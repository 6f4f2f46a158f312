package main

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"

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
