package middleware_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	stock "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// shop is a Watermill application with its own virtual host and database. Its topics are exchanges, and each handler has the
// queue TOPIC_HANDLER.
type shop struct {
	*testing.T

	url      string
	source   string
	raw      *client.Channel
	books    *sql.DB        // the test's own pool
	database inbox.Database // of the instances
	log      *testkit.Log
}

const poisonQueue = "poison_test"

func newShop(t *testing.T) *shop {
	t.Helper()
	t.Parallel()

	s := &shop{T: t, url: testkit.NewVirtualHost(t), source: testinbox.NewServiceSource(t, "postgres"), log: new(testkit.Log)}
	s.raw = testkit.Channel(t, s.url)
	s.books = testkit.PoolOf(t, 2, "postgres", s.source)
	s.database = pginbox.Database(testkit.PoolOf(t, 16, "postgres", s.source), pginbox.Config{})
	testkit.Exec(t, s.books, "CREATE TABLE effects (handler text, id text)")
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

func (s *shop) config(handler string) amqp.Config {
	return amqp.NewDurablePubSubConfig(s.url, amqp.GenerateQueueNameTopicNameWithSuffix(handler))
}

// open calls a constructor of watermill-amqp or sekaliamqp, and closes its result after the test.
func open[T interface{ Close() error }](s *shop, constructor func(amqp.Config, watermill.LoggerAdapter) (T, error), c amqp.Config) T {
	s.Helper()
	made, err := constructor(c, watermill.NopLogger{})
	s.must(err)
	s.Cleanup(func() { _ = made.Close() })

	return made
}

// declare gives each topic the queue TOPIC_test, which only the test reads.
func (s *shop) declare(topics ...string) {
	subscriber := open(s, sekaliamqp.NewSubscriber, s.config("test"))
	for _, topic := range topics {
		s.must(subscriber.SubscribeInitialize(topic))
	}
}

// send publishes one message for each ID, which is its UUID and its body.
func (s *shop) send(topic string, ids ...string) {
	s.Helper()
	for _, id := range ids {
		s.publish(topic, client.Publishing{Body: []byte(id), Headers: client.Table{amqp.DefaultMessageUUIDHeaderKey: id}})
	}
}

func (s *shop) publish(topic string, p client.Publishing) {
	s.Helper()
	s.must(s.raw.PublishWithContext(s.Context(), topic, "", false, false, p))
}

func (s *shop) rows(from string) int {
	s.Helper()
	return testkit.Count(s, s.books, "SELECT count(*) FROM "+from)
}

func (s *shop) awaitRows(from string, n int) {
	s.Helper()
	testkit.Until(s, fmt.Sprint(from, " has ", n, " rows"), func() bool { return s.rows(from) == n })
}

func (s *shop) awaitEffect(id string) {
	s.Helper()
	testkit.Until(s, id+" has an effect", func() bool { return s.rows("effects WHERE id = '"+id+"'") > 0 })
}

func (s *shop) awaitDepth(queue string, n int) {
	s.Helper()
	testkit.Until(s, fmt.Sprint(queue, " has ", n, " messages"), func() bool { return testkit.Depth(s, s.raw, queue) == n })
}

// wantBooks compares all effects, each as "HANDLER ID", in alphabetical order.
func (s *shop) wantBooks(want string) {
	s.Helper()
	var got string
	s.must(s.books.QueryRowContext(s.Context(),
		`SELECT coalesce(string_agg(handler || ' ' || id, ', ' ORDER BY handler COLLATE "C", id COLLATE "C"), '') FROM effects`).Scan(&got))
	if got != want {
		s.Errorf("the effects are %q, want %q", got, want)
	}
}

func (s *shop) wantNothingPoisoned() {
	s.Helper()
	if copies, letters := testkit.Depth(s, s.raw, poisonQueue), s.rows("sekali_dead_letters"); copies+letters > 0 {
		s.Errorf("%d messages are poisoned, and %d are dead letters", copies, letters)
	}
}

// instance is one process of a shop.
type instance struct {
	*service.App

	shop      *shop
	router    *message.Router
	publisher message.Publisher // behind events
	events    message.Publisher
}

// attach returns an instance whose router has no middleware yet.
func (s *shop) attach(c service.Config) *instance {
	s.Helper()
	c.Name = "shop"
	c.Keep = 30 * service.Day
	c.Logger = s.log.Logger()

	router, err := message.NewRouter(message.RouterConfig{}, watermill.NewSlogLogger(c.Logger))
	s.must(err)
	once, err := middleware.Attach(s.Context(), router, s.database, c)
	s.must(err)
	s.Cleanup(func() { _ = once.Close() })

	publisher := open(s, sekaliamqp.NewPublisher, s.config(""))

	return &instance{App: once, shop: s, router: router, publisher: publisher, events: once.Publisher("events", publisher)}
}

// asInTheREADME returns an instance with PoisonQueue, a Retry for three tries, further middleware, and the mark.
func (s *shop) asInTheREADME(c service.Config, beforeMark ...message.HandlerMiddleware) *instance {
	s.Helper()
	s.declare("poison")
	in := s.attach(c)
	in.router.AddMiddleware(in.poison(), retry)
	in.router.AddMiddleware(beforeMark...)
	in.router.AddMiddleware(in.Middleware)

	return in
}

var retry = stock.Retry{MaxRetries: 2, InitialInterval: time.Millisecond}.Middleware

func (in *instance) poison() message.HandlerMiddleware {
	poison, err := stock.PoisonQueue(in.publisher, "poison")
	in.shop.must(err)

	return poison
}

func (in *instance) subscriber(handler string) message.Subscriber {
	return open(in.shop, sekaliamqp.NewSubscriber, in.shop.config(handler))
}

func (in *instance) handle(name, topic string, fn message.NoPublishHandlerFunc) *message.Handler {
	return in.router.AddConsumerHandler(name, topic, in.subscriber(name), fn)
}

var errBroken = errors.New("the order is broken")

// write is a handler whose effect is its name with the message's body. It then fails for the body "broken".
func (in *instance) write(msg *message.Message) error {
	ctx := msg.Context()
	_, err := in.DB().ExecContext(ctx, "INSERT INTO effects VALUES ($1, $2)", message.HandlerNameFromCtx(ctx), string(msg.Payload))
	if err == nil && string(msg.Payload) == "broken" {
		return errBroken
	}

	return err
}

// emit publishes an event with the body of msg.
func (in *instance) emit(topic string, msg *message.Message) error {
	return in.events.Publish(topic, message.NewMessageWithContext(msg.Context(), watermill.NewUUID(), msg.Payload))
}

// launch calls the router's Run, and returns when the router runs or Run has returned.
func (in *instance) launch() (ended <-chan error, cancel context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	result := make(chan error, 1)
	returned := make(chan struct{})
	go func() {
		result <- in.router.Run(ctx)
		close(returned)
	}()

	select {
	case <-in.router.Running():
	case <-returned:
	}

	return result, cancel
}

// start runs the router until stop is called, or the test ends.
func (in *instance) start() (stop func()) {
	s := in.shop
	s.Helper()
	ended, cancel := in.launch()
	if !in.router.IsRunning() {
		s.Fatalf("the start has failed: %v", <-ended)
	}

	stop = sync.OnceFunc(func() {
		cancel()
		s.must(errors.Join(receive(s, ended), in.Wait(), in.Close()))
	})
	s.Cleanup(stop)

	return stop
}

func (in *instance) wantRefusal(words ...string) {
	s := in.shop
	s.Helper()
	ended, cancel := in.launch()
	cancel()

	refusal := fmt.Sprint(receive(s, ended))
	testkit.Says(s, refusal, append(words, "cannot initialize plugin", "Sekali has not started")...)
}

func (in *instance) pause(consumer string, paused bool) {
	_, err := in.Inbox().Change(in.shop.Context(), consumer, inbox.Change{Paused: &paused}, inbox.Note{Who: "test", Why: "test"})
	in.shop.must(err)
}

// letters returns all dead letters once there are n, with their verdicts.
func (in *instance) letters(n int) (all []*dlq.Letter, judged []dlq.Judgement) {
	s := in.shop
	s.Helper()
	s.awaitRows("sekali_dead_letters", n)
	for letter, err := range in.Letters().Each(s.Context(), dlq.Filter{}, dlq.OldestFirst) {
		s.must(err)
		all = append(all, letter)
	}
	judged, err := in.Letters().Judge(s.Context(), all...)
	s.must(err)

	return all, judged
}

// redrive sends all letters, without an override.
func (in *instance) redrive() {
	s := in.shop
	s.Helper()
	c := dlq.RedriveConfig{Filter: dlq.Filter{All: true}, Note: dlq.Note{Who: "test", Why: "fixed"}}
	_, err := in.Letters().Redrive(s.Context(), private.Of(in.App).Broker.ToQueues(), c)
	s.must(err)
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

// around makes a middleware of a func that gets the rest of the chain.
func around(fn func(msg *message.Message, next func() error) error) message.HandlerMiddleware {
	return func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			return nil, fn(msg, func() error {
				_, err := h(msg)
				return err
			})
		}
	}
}
