//go:build long

package stock_test

import (
	"context"
	"net/url"
	"slices"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill-nats/v2/pkg/jetstream"
	wmnats "github.com/ThreeDotsLabs/watermill-nats/v2/pkg/nats"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/base/gauges"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func openWatched(t *testing.T) *service.App {
	db := testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
	app, err := service.Open(t.Context(), pginbox.Database(db, pginbox.Config{}), service.Watermill, service.Config{
		Name: "shop", Migrate: true, Lane: service.NoLane, AllowLoss: service.LossUnrouted, Logger: new(testkit.Log).Logger(),
	})

	return closeAtEnd(t, app, err)
}

// gaugeOf returns the value of the first series that has a label, or -1.
func gaugeOf(ctx context.Context, app *service.App, family *gauges.Family, label string) float64 {
	for _, s := range console.For(app, nil).Gauges(ctx) {
		if s.Family == family && slices.Contains(s.Labels, label) {
			return s.Value
		}
	}

	return -1
}

func TestALostRabbitMQIsAProblem(t *testing.T) {
	t.Parallel()
	u, _ := url.Parse(testkit.NewVirtualHost(t))
	proxy := faultproxy.New(t, u.Host)
	u.Host = proxy.Addr()
	config := amqp.NewDurableQueueConfig(u.String())
	config.Marshaler = rabbit.TextHeaders(config.Marshaler)
	config.Publish.ConfirmDelivery = true
	logger := watermill.NopLogger{}

	handling := func(s message.Subscriber, err error) *service.App {
		testkit.Must(t, err)
		app := openWatched(t)
		router, err := app.NewRouter(message.RouterConfig{}, logger)
		testkit.Must(t, err)
		router.AddConsumerHandler("book", "orders", s, func(*message.Message) error { return nil })
		return app
	}
	publishing := func(p message.Publisher, err error) *service.App {
		testkit.Must(t, err)
		app := openWatched(t)
		app.Publisher("events", struct{ message.Publisher }{p})
		return app
	}
	apps := map[string]*service.App{
		"stock subscriber": handling(amqp.NewSubscriber(config, logger)),
		"stock publisher":  publishing(amqp.NewPublisher(config, logger)),
		"own subscriber":   handling(sekaliamqp.NewSubscriber(config, logger)),
		"own publisher":    publishing(sekaliamqp.NewPublisher(config, logger)),
	}
	stalled := func(app *service.App) bool { return gaugeOf(t.Context(), app, gauges.Problems, "stalled") > 0 }
	for _, app := range apps {
		testkit.Must(t, app.Start(t.Context()))
	}

	proxy.Down()
	for name, app := range apps {
		testkit.Until(t, name+" has a problem", func() bool { return stalled(app) })
		if err := app.Ready(); (err != nil) != (name == "own subscriber") {
			t.Errorf("%s: Ready returns %v", name, err)
		}
	}

	proxy.Up()
	for name, app := range apps {
		testkit.Until(t, name+" has recovered", func() bool { return !stalled(app) && app.Ready() == nil })
	}
}

func TestALostNATSIsNoticed(t *testing.T) {
	server, err := servers.StartNATS(t.TempDir())
	testkit.Must(t, err)
	t.Cleanup(server.Stop)

	var probes []func() bool
	watch := func(pubSub interface{ Close() error }, err error) {
		probes = append(probes, watermillcheck.Disconnected(closeAtEnd(t, pubSub, err)))
	}
	for _, c := range []wmnats.JetStreamConfig{{}, {Disabled: true}} {
		watch(wmnats.NewSubscriber(wmnats.SubscriberConfig{URL: server.Address(), JetStream: c}, nil))
		watch(wmnats.NewPublisher(wmnats.PublisherConfig{URL: server.Address(), JetStream: c}, nil))
	}
	watch(jetstream.NewSubscriber(jetstream.SubscriberConfig{URL: server.Address()}))
	watch(jetstream.NewPublisher(jetstream.PublisherConfig{URL: server.Address()}))

	if i := slices.IndexFunc(probes, func(lost func() bool) bool { return lost() }); i >= 0 {
		t.Errorf("Pub/Sub %d counts as disconnected", i)
	}
	server.Stop()
	for _, lost := range probes {
		testkit.Until(t, "the loss is noticed", lost)
	}
}

func TestOurSubscriberCountsItsBacklogBesideAStockOne(t *testing.T) {
	t.Parallel()
	address := testkit.NewVirtualHost(t)
	config := amqp.NewDurableQueueConfig(address)
	config.Marshaler = rabbit.TextHeaders(config.Marshaler)
	app := openWatched(t)
	router, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	testkit.Must(t, err)

	own, err := sekaliamqp.NewSubscriber(config, nil)
	testkit.Must(t, err)
	stock, err := amqp.NewSubscriber(config, watermill.NopLogger{})
	testkit.Must(t, err)
	for name, subscriber := range map[string]message.Subscriber{"own": own, "stock": stock} {
		router.AddConsumerHandler(name, name, subscriber, func(*message.Message) error {
			<-t.Context().Done()
			return nil
		})
	}
	testkit.Must(t, app.Start(t.Context()))
	waiting := func(consumer string) float64 { return gaugeOf(t.Context(), app, gauges.Waiting, consumer) }
	testkit.Until(t, "the empty queue is counted", func() bool { return waiting("own") == 0 })

	publisher, err := sekaliamqp.NewPublisher(config, nil)
	closeAtEnd(t, publisher, err)
	for range 6 {
		testkit.Must(t, publisher.Publish("own", message.NewMessage(watermill.NewUUID(), nil)))
	}
	testkit.Until(t, "the backlog is counted", func() bool { return waiting("own") == 5 })
	if n := waiting("stock"); n >= 0 {
		t.Errorf("the stock subscriber's backlog is reported as %v", n)
	}
}
