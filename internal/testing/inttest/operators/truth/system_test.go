package truth

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// setup is how the service is built and deployed.
type setup struct{ watermill, lanes, namedHost bool }

func (s setup) String() string {
	entry, lanes, host := "typed", "no lanes", "default host"
	if s.watermill {
		entry = "watermill"
	}
	if s.lanes {
		lanes = "lanes"
	}
	if s.namedHost {
		host = "named host"
	}

	return strings.Join([]string{entry, lanes, host}, ",")
}

// The bodies of messages say what their handler does.
const (
	succeeds = "succeeds"
	fails    = "fails"
	dies     = "dies"
	blocks   = "blocks"
)

// queue has one handler, whose consumer has the queue's name.
type queue struct {
	name              string
	processed, failed atomic.Int64
}

// route leads one side, the service or the operator's tools, to both servers.
type route struct{ broker, database *faultproxy.Proxy }

// system is the service "shop" on PostgreSQL and RabbitMQ. Faults strike its orders. Its invoices show whether a fault
// is also reported where it does not belong.
type system struct {
	setup

	t                *testing.T
	cli              string
	began            time.Time
	broker, database string // URLs that bypass the proxies
	ofService        route
	ofTools          route
	channel          *amqp.Channel
	orders, invoices queue
	published        int
	maxDelay         time.Duration // of the orders

	app     *service.App
	mounted atomic.Pointer[console.Handler]
	stop    func()
	paused  atomic.Bool
}

func newSystem(t *testing.T, cli string, s setup) *system {
	sys := &system{setup: s, t: t, cli: cli, broker: testkit.RabbitMQ(t), database: testinbox.NewServiceSource(t, "postgres")}
	if s.namedHost {
		sys.broker = testkit.NewVirtualHost(t)
	}
	sys.ofService = route{proxyTo(t, sys.broker), proxyTo(t, sys.database)}
	sys.ofTools = route{proxyTo(t, sys.broker), proxyTo(t, sys.database)}

	// Other tests use the default virtual host, too. Problems quote these names, so they must not have the test's name.
	name := testkit.Name(t)
	prefix := "truth" + name[strings.LastIndex(name, "_"):]
	sys.orders.name = prefix + "_orders"
	sys.invoices.name = prefix + "_invoices"

	sys.channel = testkit.Channel(t, sys.broker)
	testkit.Must(t, sys.channel.Confirm(false))
	if !s.namedHost {
		t.Cleanup(func() { sys.deleteQueues(prefix) })
	}

	return sys
}

func parseURL(t *testing.T, address string) *url.URL {
	u, err := url.Parse(address)
	testkit.Must(t, err)

	return u
}

func proxyTo(t *testing.T, server string) *faultproxy.Proxy {
	return faultproxy.New(t, parseURL(t, server).Host)
}

// through returns the URL of a server behind a proxy.
func (s *system) through(proxy *faultproxy.Proxy, server string) string {
	u := parseURL(s.t, server)
	u.Host = proxy.Addr()

	return u.String()
}

func (s *system) deleteQueues(prefix string) {
	defaultHost := parseURL(s.t, s.broker)
	defaultHost.Path = "/%2F"
	for _, name := range testkit.Queues(s.t, defaultHost.String()) {
		if strings.HasPrefix(name, prefix) {
			_, err := s.channel.QueueDelete(name, false, false, false)
			testkit.Must(s.t, err)
		}
	}
}

func (s *system) queues() []*queue { return []*queue{&s.orders, &s.invoices} }

// Each queue has had this traffic before anything goes wrong.
const earlierMessages, earlierDuplicates = 6, 2

// warmUp runs the service once. Its shutdown writes the counts, which would otherwise wait for a heartbeat.
func (s *system) warmUp() {
	s.began = time.Now()
	s.start()
	for _, q := range s.queues() {
		for i := range earlierDuplicates { // these come first, so the last processed message follows all duplicates
			s.publishAs(q, fmt.Sprint("earlier-", i), 0, succeeds)
			s.publishAs(q, fmt.Sprint("earlier-", i), 0, succeeds)
		}
		for range earlierMessages - earlierDuplicates {
			s.publish(q, 0, succeeds)
		}
		s.await(&q.processed, earlierMessages)
	}
	s.stop()
}

func (s *system) await(count *atomic.Int64, n int64) {
	testkit.Until(s.t, fmt.Sprint(n, " runs of the handler"), func() bool { return count.Load() >= n })
}

func (s *system) publish(q *queue, lane int, behaviour string) {
	s.published++
	s.publishAs(q, fmt.Sprint("message-", s.published), lane, behaviour)
}

func (s *system) publishAs(q *queue, id string, lane int, behaviour string) {
	confirm, err := s.channel.PublishWithDeferredConfirm("", q.name, false, false, amqp.Publishing{
		MessageId: id,
		Headers:   amqp.Table{wamqp.DefaultMessageUUIDHeaderKey: id},
		Body:      fmt.Appendf(nil, `{"lane":"lane-%d","handler":%q}`, lane, behaviour),
	})
	testkit.Must(s.t, err)
	if !confirm.Wait() {
		s.t.Fatal("the broker has refused a message")
	}
}

func (s *system) handle(q *queue, body []byte) error {
	switch {
	case strings.Contains(string(body), fails):
		q.failed.Add(1)
		return errors.New("out of stock")
	case strings.Contains(string(body), dies):
		q.failed.Add(1)
		return inbox.Permanent(errors.New("no such product"))
	case strings.Contains(string(body), blocks):
		<-s.t.Context().Done()
		return nil
	}

	q.processed.Add(1)

	return nil
}

func (s *system) options(q *queue) (o service.Options) {
	if s.lanes {
		o.Lane = "json:/lane"
		o.IndependentLanes = true
	}
	if q == &s.orders {
		o.MaxDelay = s.maxDelay
	}

	return o
}

// start returns when the service is ready.
func (s *system) start() {
	c := service.Config{Name: "shop", Logger: new(testkit.Log).Logger()}
	c.Router.Stack.InPlace = time.Nanosecond
	c.Router.Stack.Delays = []time.Duration{time.Hour}
	c.Hooks.State = func(_ context.Context, e inbox.Event) {
		if errors.Is(e.Err, inbox.ErrPaused) {
			s.paused.Store(true)
		}
	}

	var store pginbox.Config
	store.Deadline = time.Hour // a blocked handler is slow, and neither times out nor counts as stalled
	database := pginbox.Connect("postgres", s.through(s.ofService.database, s.database), store)
	broker := s.through(s.ofService.broker, s.broker)

	open := s.openTyped
	if s.watermill {
		open = s.openWatermill
	}
	app, run := open(database, broker, c)
	s.t.Cleanup(func() { _ = app.Close() })

	stop := testkit.Serve(s.t, runner{app, run})
	s.app = app
	s.stop = func() {
		stop()
		testkit.Must(s.t, app.Close())
	}
	s.mounted.Store(console.For(app, func(*http.Request) (string, error) { return "ada", nil }))
}

// runner gives a Watermill router the readiness of its service.
type runner struct {
	*service.App

	run func(context.Context) error
}

func (r runner) Run(ctx context.Context) error { return r.run(ctx) }

func (s *system) openTyped(db inbox.Database, broker string, c service.Config) (*service.App, func(context.Context) error) {
	app, err := service.Open(s.t.Context(), db, broker, c)
	testkit.Must(s.t, err)
	for _, q := range s.queues() {
		handle := func(_ context.Context, body []byte) error { return s.handle(q, body) }
		service.Handle(app, service.Topic[[]byte]{Name: q.name}, handle, s.options(q))
	}

	return app, app.Run
}

func (s *system) openWatermill(db inbox.Database, broker string, c service.Config) (*service.App, func(context.Context) error) {
	subscriber, err := sekaliamqp.NewSubscriber(wamqp.NewDurableQueueConfig(broker), nil)
	testkit.Must(s.t, err)
	publisher, err := sekaliamqp.NewPublisher(wamqp.NewDurableQueueConfig(broker), nil)
	testkit.Must(s.t, err)
	s.t.Cleanup(func() { _ = errors.Join(subscriber.Close(), publisher.Close()) })

	c.Handlers = make(map[string]service.HandlerConfig)
	for _, q := range s.queues() {
		c.Handlers[q.name] = service.HandlerConfig{Options: s.options(q)}
	}
	if !s.lanes {
		c.Lane = service.NoLane
	}

	router := message.NewDefaultRouter(nil)
	app, err := middleware.Attach(s.t.Context(), router, db, c)
	testkit.Must(s.t, err)
	app.Publisher("events", publisher)
	router.AddMiddleware(app.Middleware)
	for _, q := range s.queues() {
		router.AddConsumerHandler(q.name, q.name, subscriber, func(msg *message.Message) error { return s.handle(q, msg.Payload) })
	}

	return app, router.Run
}

// disconnect takes a server from its clients until the test ends. The service then gets it back, so that it stops cleanly.
func (s *system) disconnect(proxies ...*faultproxy.Proxy) {
	for _, proxy := range proxies {
		proxy.Down()
		s.t.Cleanup(proxy.Up)
	}
}

func (s *system) awaitUnready() {
	testkit.Until(s.t, "the service is not ready", func() bool { return s.app.Ready() != nil })
}

// copyDatabase moves the stopped service to a copy of its database.
func (s *system) copyDatabase() {
	original := strings.TrimPrefix(parseURL(s.t, s.database).Path, "/")
	s.database = testkit.CopyPostgresDatabase(s.t, original)
}

// awaitRows waits until a table has n rows.
func (s *system) awaitRows(table string, n int) {
	db := testkit.Pool(s.t, "postgres", s.database)
	defer db.Close()
	testkit.Until(s.t, "the rows of "+table, func() bool { return testkit.Count(s.t, db, "SELECT count(*) FROM "+table) == n })
}
