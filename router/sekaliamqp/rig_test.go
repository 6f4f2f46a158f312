package sekaliamqp_test

import (
	"context"
	"database/sql"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"
	"go.uber.org/goleak"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/pubsub"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m,
		goleak.IgnoreAnyFunction("net/http.(*persistConn).readLoop"), goleak.IgnoreAnyFunction("net/http.(*persistConn).writeLoop"),
		// watermill-amqp leaves a notification unread when it closes.
		goleak.IgnoreAnyFunction("github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp.(*ConnectionWrapper).handleConnectionClose"))
}

// shop is an application with a virtual host of its own.
type shop struct {
	*testing.T

	config amqp.Config
	raw    *client.Channel
	log    *testkit.Log
	logger watermill.LoggerAdapter
	db     *sql.DB // nil before open
}

func newShop(t *testing.T) *shop {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	s := &shop{T: t, raw: testkit.Channel(t, url), log: &testkit.Log{}}
	s.logger = watermill.NewSlogLogger(s.log.Logger())
	s.config = amqp.NewDurablePubSubConfig(url, amqp.GenerateQueueNameTopicNameWithSuffix("my_shop"))
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log:\n%.6000s", s.log)
		}
	})

	return s
}

func (s *shop) must(err error) {
	s.Helper()
	testkit.Must(s, err)
}

// open calls a constructor of either library, and closes its result after the test.
func open[T interface{ Close() error }](s *shop, constructor func(amqp.Config, watermill.LoggerAdapter) (T, error)) T {
	s.Helper()
	made, err := constructor(s.config, s.logger)
	s.must(err)
	s.Cleanup(func() { made.Close() })

	return made
}

// declare makes the queues of topics with watermill-amqp.
func (s *shop) declare(topics ...string) {
	stock := open(s, amqp.NewSubscriber)
	for _, topic := range topics {
		s.must(stock.SubscribeInitialize(topic))
	}
}

// numbered returns messages whose UUIDs and payloads count from 0.
func numbered(ctx context.Context, n int) (msgs []*message.Message) {
	for i := range n {
		msgs = append(msgs, message.NewMessageWithContext(ctx, strconv.Itoa(i), []byte(strconv.Itoa(i))))
	}

	return msgs
}

func (s *shop) send(topic string, n int) {
	s.must(open(s, sekaliamqp.NewPublisher).Publish(topic, numbered(s.Context(), n)...))
}

func (s *shop) awaitDepth(topic string, n int) {
	s.Helper()
	queue := s.config.Queue.GenerateName(topic)
	testkit.Until(s, queue+" has "+strconv.Itoa(n), func() bool { return testkit.Depth(s, s.raw, queue) == n })
}

func (s *shop) service(c service.Config) *service.App {
	s.db = testkit.PoolOf(s, 16, "postgres", testinbox.NewServiceSource(s, "postgres"))
	c.Name = "shop"
	c.Migrate = true
	c.Keep = 30 * service.Day
	c.Logger = s.log.Logger()
	app, err := service.Open(s.Context(), pginbox.Database(s.db, pginbox.Config{}), service.Watermill, c)
	s.must(err)
	s.Cleanup(func() { app.Close() })

	return app
}

func (s *shop) router(app *service.App) *message.Router {
	router, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	s.must(err)

	return router
}

func (s *shop) rows(table string) int {
	return testkit.Count(s, s.db, "SELECT count(*) FROM "+table)
}

// adapted returns a publisher behind package pubsub.
func (s *shop) adapted(publisher message.Publisher) broker.Publisher {
	noSubscriber := func(pubsub.Subscription) (message.Subscriber, error) { return nil, errors.ErrUnsupported }
	b, err := pubsub.New(publisher, noSubscriber, pubsub.Config{Name: "amqp", Service: "shop", Logger: s.log.Logger()})
	s.must(err)
	s.Cleanup(func() { b.Close() })

	return b.ToTopics()
}

func receive[T any](s *shop, from <-chan T) (got T) {
	s.Helper()
	select {
	case got = <-from:
	case <-time.After(testkit.Patience):
		s.Fatal("nothing has come")
	}

	return got
}
