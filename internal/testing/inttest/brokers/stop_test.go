package brokers

import (
	"context"
	"database/sql"
	"errors"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wmamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	stopTimeout = time.Second
	// stopOverrun is how long after CloseTimeout a process may end.
	stopOverrun = 2 * time.Second
)

// stopRig is a program whose servers fall silent while it works.
type stopRig struct {
	database, broker string // through the proxies
	log              *testkit.Log

	working chan struct{} // closed by the first transaction
	begin   sync.Once
	silent  chan struct{}
}

// A stopProgram is a main function with its deferred calls.
type stopProgram func(ctx context.Context, r *stopRig, db *sql.DB) error

func (r *stopRig) open(ctx context.Context, db *sql.DB, broker string) (*service.App, error) {
	config := service.Config{
		Name: "shop", Migrate: true, Keep: 30 * service.Day, Logger: r.log.Logger(), Router: router.Config{CloseTimeout: stopTimeout},
	}
	if broker == service.Watermill {
		config.Lane = service.NoLane
	}

	return service.Open(ctx, pginbox.Database(db, pginbox.Config{}), broker, config)
}

// work goes on when the servers have fallen silent.
func (r *stopRig) work(publish func() error) error {
	r.begin.Do(func() { close(r.working) })
	<-r.silent

	return publish()
}

func stopConsumer(ctx context.Context, r *stopRig, db *sql.DB) error {
	app, err := r.open(ctx, db, r.broker)
	if err != nil {
		return err
	}
	defer app.Close()

	service.Handle(app, service.Topic[int]{Name: "orders"}, func(ctx context.Context, n int) error {
		return r.work(func() error { return service.Topic[int]{Name: "done"}.Publish(ctx, app, n) })
	}, service.Options{})

	return app.Run(ctx)
}

// stopProducer has no handlers, and publishes until it stops.
func stopProducer(ctx context.Context, r *stopRig, db *sql.DB) error {
	app, err := r.open(ctx, db, r.broker)
	if err != nil {
		return err
	}
	defer app.Close()
	if err := app.Start(ctx); err != nil {
		return err
	}

	publish := func(ctx context.Context) error { return service.Topic[int]{Name: "done"}.Publish(ctx, app, 1) }
	if err := app.InTx(ctx, publish); err != nil {
		return err
	}
	go func() { _ = r.work(func() error { return app.InTx(context.WithoutCancel(ctx), publish) }) }()

	<-ctx.Done()
	return app.Stop(context.Background())
}

func stopApplication(ctx context.Context, r *stopRig, db *sql.DB) error {
	config := wmamqp.NewDurableQueueConfig(r.broker)
	config.Marshaler = rabbit.DefaultMarshaler{}
	config.Queue.Arguments = amqp.Table{"x-queue-type": "quorum"}
	subscriber, subscriberErr := sekaliamqp.NewSubscriber(config, watermill.NopLogger{})
	publisher, publisherErr := sekaliamqp.NewPublisher(config, watermill.NopLogger{})
	app, appErr := r.open(ctx, db, service.Watermill)
	if err := errors.Join(subscriberErr, publisherErr, appErr); err != nil {
		return err
	}
	defer subscriber.Close()
	defer publisher.Close()
	defer app.Close()

	mill, err := app.NewRouter(message.RouterConfig{CloseTimeout: stopTimeout}, watermill.NopLogger{})
	if err != nil {
		return err
	}
	mill.AddHandler("orders", "orders", subscriber, "done", publisher, func(msg *message.Message) ([]*message.Message, error) {
		return []*message.Message{message.NewMessage("done-"+msg.UUID, msg.Payload)}, r.work(func() error { return nil })
	})

	return app.Run(ctx)
}

func TestTimedSilentServersDoNotDelayTheEndOfAProcess(t *testing.T) {
	testkit.FullOnly(t)
	var all sync.WaitGroup // the cases only wait, so they run together also with -parallel 1
	for name, program := range map[string]stopProgram{"consumer": stopConsumer, "producer": stopProducer, "watermill": stopApplication} {
		for _, silent := range []string{"database", "broker", "database and broker"} {
			all.Go(func() {
				t.Run(name+"/"+silent, func(t *testing.T) { stopWhileSilent(t, program, silent) })
			})
		}
	}
	all.Wait()
}

func behindProxy(t *testing.T, address string) (*faultproxy.Proxy, string) {
	u, err := url.Parse(address)
	testkit.Must(t, err)
	proxy := faultproxy.New(t, u.Host)
	u.Host = proxy.Addr()

	return proxy, u.String()
}

func stopWhileSilent(t *testing.T, program stopProgram, silent string) {
	r := &stopRig{log: new(testkit.Log), working: make(chan struct{}), silent: make(chan struct{})}
	broker := testkit.NewVirtualHost(t)
	proxies := make(map[string]*faultproxy.Proxy)
	proxies["database"], r.database = behindProxy(t, testkit.NewPostgresDatabase(t))
	proxies["broker"], r.broker = behindProxy(t, broker)

	ch := testkit.Channel(t, broker)
	testkit.Declare(t, ch, amqp.Table{"x-queue-type": "quorum"}, "orders", "done")
	testkit.Must(t, ch.Publish("", "orders", false, false, amqp.Publishing{MessageId: "1", Body: []byte("1")}))

	db, err := sql.Open("postgres", r.database)
	testkit.Must(t, err)
	ctx, terminate := context.WithCancel(t.Context())
	defer terminate()
	ended := make(chan error, 1)
	go func() { ended <- errors.Join(program(ctx, r, db), db.Close()) }()

	select {
	case <-r.working:
	case err := <-ended:
		t.Fatalf("the program has ended: %v", err)
	}
	testkit.Until(t, "the service runs", func() bool { return r.log.Count("the service runs") > 0 })
	for part, proxy := range proxies {
		if strings.Contains(silent, part) {
			proxy.BlackHole()
		}
	}
	close(r.silent)

	began := time.Now()
	terminate()
	err = <-ended
	took := time.Since(began)

	t.Logf("it ended %s after the signal: %v", took.Round(10*time.Millisecond), err)
	if took > stopTimeout+stopOverrun {
		t.Errorf("the stop took %s, with a CloseTimeout of %s:\n%s", took, stopTimeout, r.log)
	}
	cause := "the database has not answered"
	if silent == "broker" {
		cause = "check the broker"
	}
	if err != nil && !strings.Contains(err.Error(), cause) {
		t.Errorf("the error does not name the cause: %v", err)
	}
}
