package service_test

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// wrappedBroker has subscribers that see each message.
type wrappedBroker struct {
	broker.Broker

	seen *atomic.Int64
}

func (b wrappedBroker) Unwrap() broker.Broker { return b.Broker }

func (b wrappedBroker) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	sub, err := b.Broker.Subscriber(c)
	if err != nil {
		return nil, err
	}

	return message.MessageTransformSubscriberDecorator(func(*message.Message) { b.seen.Add(1) })(sub)
}

// fillQueue declares a queue, and publishes texts as JSON.
func fillQueue(t *testing.T, url, queue string, texts ...string) *amqp.Channel {
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": 20}, queue)
	for i, text := range texts {
		p := amqp.Publishing{MessageId: fmt.Sprint(i), Body: fmt.Appendf(nil, "%q", text)}
		testkit.Must(t, ch.PublishWithContext(t.Context(), "", queue, false, false, p))
	}

	return ch
}

func TestMessagesSkipWatermillsRouterButHaveItsNames(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url, seen := testkit.NewVirtualHost(t), make(chan string, 2)
	c := service.Config{Name: "shop", Router: hourlyRetries(), Logger: new(testkit.Log).Logger()}
	c.Router.Stack.Fingerprint = func(msg *message.Message) []byte { // on the goroutine of the delivery
		ctx := msg.Context()
		seen <- fmt.Sprint(message.HandlerNameFromCtx(ctx), " ", message.SubscribeTopicFromCtx(ctx), " ",
			message.SubscriberNameFromCtx(ctx), " ", strings.Contains(string(debug.Stack()), "message/router.go"))
		return nil
	}
	app := open(t, sqlite(t), url, c)
	service.Handle(app, service.Topic[string]{Name: "one"}, func(context.Context, string) error { return nil }, service.Options{})
	service.HandleBatch(app, service.Topic[string]{Name: "many"}, func(context.Context, []string) error { return nil }, service.Options{})
	start(t, app)

	for _, queue := range []string{"one", "many"} {
		p := amqp.Publishing{MessageId: "1", Body: []byte(`"text"`)}
		testkit.Must(t, testkit.Channel(t, url).PublishWithContext(t.Context(), "", queue, false, false, p))
		if got, want := <-seen, queue+" "+queue+" tablequeue.directSubscriber false"; got != want {
			t.Errorf("handler, topic, subscriber, and whether Watermill called: %q, want %q", got, want)
		}
	}
}

func TestWrappedSubscriberSeesEveryMessage(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url, logger := testkit.NewVirtualHost(t), new(testkit.Log).Logger()
	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: logger})
	testkit.Must(t, err)
	b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{Topology: fewQueues().Topology})
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, b.Close()) })

	var seen atomic.Int64
	app, err := service.OpenOn(t.Context(), sqlite(t), wrappedBroker{b, &seen}, service.Config{Name: "shop", Migrate: true, Logger: logger})
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, app.Close()) })
	before := make(chan int64, 1)
	service.Handle(app, service.Topic[string]{Name: "one"}, func(context.Context, string) error {
		before <- seen.Load()
		return nil
	}, service.Options{})
	fillQueue(t, url, "one", "text")
	start(t, app)

	if n := <-before; n != 1 {
		t.Errorf("the wrapper saw %d messages before the handler, want 1", n)
	}
}

func TestOnlyWorkerSurvivesPanicsAndGoexit(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	var dead, done atomic.Int64
	c := service.Config{Name: "shop", Router: hourlyRetries(), Logger: new(testkit.Log).Logger()}
	c.Hooks.DeadLetter = func(context.Context, inbox.Event) { dead.Add(1) }
	app := open(t, sqlite(t), url, c)
	service.Handle(app, service.Topic[string]{Name: "one"}, func(_ context.Context, text string) error {
		switch text {
		case "exit":
			runtime.Goexit()
		case "panic":
			panic(text)
		}
		done.Add(1)
		return nil
	}, service.Options{Concurrency: 1, MaxAttempts: 1})
	ch := fillQueue(t, url, "one", "exit", "panic", "exit", "good")
	stop := start(t, app)

	until(t, "the last message is done", func() bool { return done.Load() == 1 })
	stop()
	if left := testkit.Depth(t, ch, "one"); dead.Load() != 3 || left != 0 {
		t.Errorf("%d dead letters and %d messages left, want 3 and 0", dead.Load(), left)
	}
}

// The lane of a handler that hangs goes back to the queue, too.
func TestRunReturnsWhileAHandlerHangs(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	var log testkit.Log
	c := service.Config{Name: "shop", Router: hourlyRetries(), Logger: log.Logger()}
	c.Router.CloseTimeout = 100 * time.Millisecond
	secondArrived, noteSecond := context.WithCancel(t.Context())
	defer noteSecond()
	c.Router.OrderBy = func(msg *message.Message) string { // it can be called several times for a message
		if string(msg.Payload) == `"second"` {
			noteSecond()
		}
		return "lane"
	}
	db := testkit.Pool(t, "pgx", testkit.NewPostgresDatabase(t)) // on SQLite, the shutdown would wait for the handler's lock
	app := open(t, pginbox.Database(db, pginbox.Config{}), url, c)

	begun, release := make(chan struct{}), make(chan struct{})
	defer close(release)
	service.Handle(app, service.Topic[string]{Name: "one"}, func(context.Context, string) error {
		close(begun)
		<-release
		return nil
	}, service.Options{Concurrency: 2})
	ch := fillQueue(t, url, "one", "first", "second")

	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		<-begun
		<-secondArrived.Done()
		cancel()
	}()
	testkit.Says(t, fmt.Sprint(app.Run(ctx)), "1 handlers", "CloseTimeout")
	until(t, "both are back", func() bool { return testkit.Depth(t, ch, "one") == 2 })
	if strings.Contains(log.String(), "a channel stays open") {
		t.Errorf("a delivery was not released:\n%s", log.String())
	}
}

// opaqueBroker is a wrapper without Unwrap.
type opaqueBroker struct{ broker.Broker }

func TestAWrapperThatHidesRabbitMQIsRefused(t *testing.T) {
	t.Parallel()
	logger := new(testkit.Log).Logger()
	conn, err := rabbit.NewConnection(testkit.NewVirtualHost(t), rabbit.ConnectionConfig{Logger: logger})
	testkit.Must(t, err)
	b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{})
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, b.Close()) })

	_, err = service.OpenOn(t.Context(), sqlite(t), opaqueBroker{b}, service.Config{Name: "shop", Migrate: true, Logger: logger})
	testkit.Says(t, fmt.Sprint(err), "opaqueBroker", "Unwrap")
}
