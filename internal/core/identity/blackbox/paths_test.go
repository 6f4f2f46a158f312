package blackbox

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	stock "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	queue = "orders"
	body  = `{"id":"in-body","total":5}`
	// declaredRule reads a typed header, the route and the message ID, as far as a path shows them to key rules.
	declaredRule = "join(header:shop, header:amqp-routing-key, message-id), join(header:shop, message-id), json:/id"
)

// Claims are stored, so a path must give a message the key and the prints that earlier releases gave it. Otherwise a
// duplicate runs again after an upgrade, or becomes a conflict. Never change an expected value.
//
// On sekaliamqp, the AMQP properties type and message-id count. Some releases did not read them, and a test of that
// package shows that their claims still match.
//
// Each result has the key, and checksums of Claim.Fingerprint and Claim.Content. A second claim is that of a retry.
func TestEveryPathKeepsItsReleasedClaims(t *testing.T) {
	for name, c := range map[string]struct {
		run                   func(*path)
		byDefault, ifDeclared string
	}{
		"middleware on sekaliamqp": {
			idempotentOnDropIn,
			"property 40663fdf 01b7c2c2", "in-body b7653c9f 6f555a9e",
		},
		"middleware on a stock subscriber": {
			idempotentOnStock,
			"copied 40663fdf 2f41ea44", "7|copied e99fc900 41a37218",
		},
		"stack on a broker": {
			stackOn(broker.Delivery{Broker: "kafka"}),
			"uuid 40663fdf 2f41ea44", "7|uuid 263c7adb 41a37218",
		},
		"stack on typed headers": {
			stackOn(broker.Delivery{Broker: "jms", Headers: map[string]any{"shop": 8}}),
			"uuid 40663fdf 2f41ea44", "8|uuid 263c7adb 41a37218",
		},
		"stack on a broker of no name": {
			stackOn(broker.Delivery{}),
			"copied 40663fdf 2f41ea44", "7|copied 263c7adb 41a37218",
		},
		"stack in an application": {
			stackOn(broker.Delivery{Broker: wire.Application}),
			"copied 40663fdf 2f41ea44", "7|copied 263c7adb 41a37218",
		},
		"service": {
			typedHandler(""),
			"property 40663fdf 01b7c2c2", "7|orders|property 39c0b5b1 6f555a9e",
		},
		"service with lanes": {
			typedHandler("json:/id"),
			"property 40663fdf 01b7c2c2", "7|orders|property 39c0b5b1 6f555a9e",
		},
		"batches on rabbit": {
			batchHandler,
			"property 40663fdf d3d82949", "7|orders|property 39c0b5b1 5f65b722",
		},
		"service with Watermill router": {
			application,
			"property 40663fdf 01b7c2c2", "in-body b7653c9f 6f555a9e",
		},
	} {
		for declares, want := range map[bool]string{false: c.byDefault, true: c.ifDeclared} {
			t.Run(fmt.Sprintf("%s/declares=%t", name, declares), func(t *testing.T) {
				t.Parallel()
				p := newPath(t, declares)
				c.run(p)

				if got := p.awaitClaims(); got != want {
					t.Errorf("the claims are\n%s\nwant\n%s", got, want)
				}
			})
		}
	}
}

// path takes one message to a handler.
type path struct {
	*testing.T

	db       inbox.Database
	logger   *slog.Logger
	config   middleware.StackConfig
	declares bool // a key rule and a fingerprint
	retries  bool // the first run fails, and a copy of the message comes back
	claims   chan string
}

func newPath(t *testing.T, declares bool) *path {
	pool := testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	p := &path{
		T: t, db: sqliteinbox.Database(pool, sqliteinbox.Config{}), logger: slog.New(slog.DiscardHandler),
		declares: declares, claims: make(chan string, 10),
	}
	p.config.InPlace = time.Nanosecond
	p.config.Logger = p.logger
	if declares {
		rule, err := inbox.ParseKey(declaredRule)
		p.must(err)
		p.config.Key = rule
		p.config.Fingerprint = printOfAll
	}

	return p
}

// printOfAll covers all that a fingerprint func sees, except for headers that differ between runs or versions of RabbitMQ.
// Two counts stand for Sekali's headers, which some paths hide.
func printOfAll(msg *message.Message) []byte {
	metadata := maps.Clone(msg.Metadata)
	maps.DeleteFunc(metadata, func(name, _ string) bool {
		marksCopy := name == wire.HeaderAttempt || name == wire.HeaderWaits
		return strings.HasPrefix(name, "x-") || wire.Ours(name) && !marksCopy
	})

	return inbox.Fingerprint(fmt.Append(nil, msg.UUID, metadata, msg.Payload))
}

func (p *path) must(err error) {
	p.Helper()
	testkit.Must(p, err)
}

func (p *path) record(c inbox.Claim) {
	p.claims <- fmt.Sprintf("%s %08x %08x", c.Key, crc32.ChecksumIEEE(c.Fingerprint), crc32.ChecksumIEEE(c.Content))
}

func (p *path) handle(ctx context.Context) error {
	c, _ := inbox.Current(ctx)
	p.record(c)
	if p.retries && inbox.Attempt(ctx) == 1 {
		return inbox.RetryAfter(errors.New("not yet"), time.Second)
	}

	return nil
}

func (p *path) handleMessage(msg *message.Message) error { return p.handle(msg.Context()) }

// awaitClaims returns the claim of the first run, and that of the retry if it differs.
func (p *path) awaitClaims() string {
	next := func() string {
		testkit.Until(p, "the handler has run", func() bool { return len(p.claims) > 0 })
		return <-p.claims
	}

	first := next()
	if p.retries {
		if second := next(); second != first {
			return first + "; " + second
		}
	}

	return first
}

// produce sends the message to the queue. watermill-amqp's marshaler reads only headers that are text.
func (p *path) produce(url string, shop any) {
	p.must(testkit.Channel(p, url).PublishWithContext(p.Context(), "", queue, false, false, amqp.Publishing{
		MessageId: "property", Type: "placed", ContentType: "application/json", CorrelationId: "c", Body: []byte(body),
		Headers: amqp.Table{"shop": shop},
	}))
}

func (p *path) open(url string, c service.Config) *service.App {
	c.Name = "shop"
	c.Migrate = true
	c.Logger = p.logger
	app, err := service.Open(p.Context(), p.db, url, c)
	p.must(err)
	p.Cleanup(func() { _ = app.Close() })

	return app
}

func (p *path) inbox() *inbox.Inbox { return p.open(service.InProcess, service.Config{}).Inbox() }

func (p *path) dropIn(url string) message.Subscriber {
	subscriber, err := sekaliamqp.NewSubscriber(stock.NewDurableQueueConfig(url), watermill.NopLogger{})
	p.must(err)
	p.Cleanup(func() { _ = subscriber.Close() })

	return subscriber
}

// idempotent returns the middleware, with the key rule and the fingerprint of the path.
func (p *path) idempotent() message.HandlerMiddleware {
	c := p.config.Config
	c.Consumer = queue
	once, err := stack.NewIdempotent(p.inbox(), c)
	p.must(err)

	return once.Middleware
}

func idempotentOnDropIn(p *path) {
	url := testkit.NewVirtualHost(p)
	router := message.NewDefaultRouter(watermill.NopLogger{})
	router.AddMiddleware(p.idempotent())
	router.AddConsumerHandler(queue, queue, p.dropIn(url), p.handleMessage)
	testkit.Run(p, router.Run, router.Running())
	p.produce(url, "7")
}

func idempotentOnStock(p *path) { p.deliver(p.idempotent(), newMessage()) }

// newMessage returns the message as every transport but RabbitMQ delivers it.
func newMessage() *message.Message {
	msg := message.NewMessage("uuid", []byte(body))
	msg.Metadata = message.Metadata{"shop": "7", "amqp-message-id": "copied", "type": "placed", wire.HeaderWaits: "1"}

	return msg
}

func (p *path) deliver(claim message.HandlerMiddleware, msg *message.Message) {
	_, err := claim(func(msg *message.Message) ([]*message.Message, error) { return nil, p.handleMessage(msg) })(msg)
	p.must(err)
}

// stackOn passes a broker's delivery to the stack, as a service does.
func stackOn(d broker.Delivery) func(*path) {
	return func(p *path) {
		msg := newMessage()
		d := d // the subtests run in parallel
		d.Queue = queue
		d.Stopping = p.Context()
		broker.SetDelivery(msg, d)

		c := stack.Config{Consumer: queue, Key: p.config.Key, Fingerprint: p.config.Fingerprint}
		s, err := stack.New(p.inbox(), discard{}, stack.Options{Config: c, Delayer: discard{}.Delay, Logger: p.logger})
		p.must(err)
		p.deliver(s.Middleware, msg)
	}
}

// serviceConfig has the key rule and the fingerprint of the path.
func (p *path) serviceConfig() (c service.Config) {
	c.Router.Stack = p.config
	return c
}

func (p *path) start(app *service.App, url string, shop any) {
	p.must(app.Start(p.Context()))
	p.produce(url, shop)
}

func typedHandler(lane string) func(*path) {
	return func(p *path) {
		p.retries = true
		url := testkit.NewVirtualHost(p)
		app := p.open(url, p.serviceConfig())
		handle := func(ctx context.Context, _ []byte) error { return p.handle(ctx) }
		service.Handle(app, service.Topic[[]byte]{Name: queue}, handle, service.Options{Lane: lane})
		p.start(app, url, int32(7))
	}
}

func batchHandler(p *path) {
	url := testkit.NewVirtualHost(p)
	c := p.serviceConfig()
	c.Hooks.Done = func(_ context.Context, e inbox.Event) { p.record(e.Claim) } // a batch's context has no single claim
	app := p.open(url, c)
	handle := func(context.Context, [][]byte) error { return nil }
	service.HandleBatch(app, service.Topic[[]byte]{Name: queue}, handle, service.Options{})
	p.start(app, url, int32(7))
}

func application(p *path) {
	p.retries = true
	url := testkit.NewVirtualHost(p)
	c := p.serviceConfig()
	c.Lane = service.NoLane
	app := p.open(service.Watermill, c)
	router, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	p.must(err)
	router.AddConsumerHandler(queue, queue, p.dropIn(url), p.handleMessage)
	p.start(app, url, "7")
}

// discard confirms and drops dead letters and retries.
type discard struct{}

func (discard) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	return make([]error, len(msgs))
}

func (discard) Delay(_ context.Context, _ *message.Message, _ time.Duration) error {
	return nil
}
