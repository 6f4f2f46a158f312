package brokers

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"fmt"
	"maps"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// quorumShop is the application of the Watermill guide. It reads a quorum queue that its team has declared, so the
// subscriber's configuration does not show the queue's type.
type quorumShop struct {
	t       *testing.T
	db      *sql.DB
	channel *amqp091.Channel
	config  wamqp.Config
	key     string // the handler's rule, or ""
	log     testkit.Log
}

// declaredElsewhere is the topology of a team that declares its queues outside of the application.
type declaredElsewhere struct{ wamqp.TopologyBuilder }

func (declaredElsewhere) BuildTopology(*amqp091.Channel, wamqp.BuildTopologyParams, wamqp.Config, watermill.LoggerAdapter) error {
	return nil
}

func newQuorumShop(t *testing.T, arguments amqp091.Table) *quorumShop {
	url := testkit.NewVirtualHost(t)
	s := &quorumShop{t: t, channel: testkit.Channel(t, url), config: wamqp.NewDurableQueueConfig(url)}
	s.config.TopologyBuilder = declaredElsewhere{}

	quorum := amqp091.Table{"x-queue-type": "quorum"}
	maps.Copy(quorum, arguments)
	testkit.Declare(t, s.channel, quorum, "orders")

	s.db = testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Exec(t, s.db, "CREATE TABLE effects (id text)")

	return s
}

// open returns one instance, whose handler calls each before its write.
func (s *quorumShop) open(each func()) *service.App {
	c := service.Config{Name: "shop", Migrate: true, Keep: service.Day, Lane: service.NoLane, Logger: s.log.Logger()}
	c.Router.Stack.Fingerprint = fingerprintWithMetadata
	c.Handlers = map[string]service.HandlerConfig{"stock": {Options: service.Options{Key: s.key}}}
	app, err := service.Open(s.t.Context(), sqliteinbox.Database(s.db, sqliteinbox.Config{}), service.Watermill, c)
	testkit.Must(s.t, err)
	s.t.Cleanup(func() { _ = app.Close() })

	subscriber, err := wamqp.NewSubscriber(s.config, watermill.NopLogger{})
	testkit.Must(s.t, err)
	s.t.Cleanup(func() { _ = subscriber.Close() })

	router, err := app.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(s.t, err)
	router.AddConsumerHandler("stock", "orders", subscriber, func(msg *message.Message) error {
		each()
		_, err := app.DB().ExecContext(msg.Context(), "INSERT INTO effects VALUES (?)", string(msg.Payload))
		return err
	})

	return app
}

func fingerprintWithMetadata(msg *message.Message) []byte {
	delete(msg.Metadata, wamqp.MetadataRedeliveredKey)
	sum := sha256.Sum256(fmt.Append(nil, msg.Metadata, msg.Payload))

	return sum[:]
}

// send publishes the orders from first to last. Their AMQP message IDs differ from their UUIDs.
func (s *quorumShop) send(first, last int) {
	for n := first; n <= last; n++ {
		msg := message.NewMessage(fmt.Sprint("order-", n), fmt.Append(nil, n))
		msg.Metadata.Set("tenant", "ada")
		publishing, err := s.config.Marshaler.Marshal(msg)
		testkit.Must(s.t, err)
		publishing.MessageId = watermill.NewUUID()
		testkit.Must(s.t, s.channel.Publish("", "orders", false, false, publishing))
	}
}

// runFor runs an instance, and stops it gracefully during its nth new order.
func (s *quorumShop) runFor(n int64) {
	ctx, stop := context.WithTimeout(s.t.Context(), testkit.Patience)
	defer stop()

	var handled atomic.Int64
	app := s.open(func() {
		if handled.Add(1) == n {
			stop()
		}
	})
	testkit.Must(s.t, app.Run(ctx))
	testkit.Must(s.t, app.Close())
}

func (s *quorumShop) count(table string) int {
	return testkit.Count(s.t, s.db, "SELECT count(*) FROM "+table)
}

// finish runs an instance until the queue is empty, and checks that each order has one effect.
func (s *quorumShop) finish(orders int) {
	const distinct = "(SELECT DISTINCT id FROM effects)"

	stop := testkit.Run(s.t, s.open(func() {}).Run, nil)
	testkit.Poll(testkit.Patience, func() bool {
		return s.count(distinct) == orders && testkit.Depth(s.t, s.channel, "orders") == 0
	})
	stop()

	if s.count(distinct) != orders || s.count("effects") != orders {
		s.t.Errorf("%d of %d orders have %d effects", s.count(distinct), orders, s.count("effects"))
	}
}

// ownMarshaler may convert headers, so the start cannot refuse the stock marshaler inside it.
type ownMarshaler struct{ wamqp.Marshaler }

func TestAWatermillApplicationLosesNothingThroughDeploysAndKeepsItsClaims(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, stock := range testkit.SampleMap(t, map[string]wamqp.Marshaler{
		"default":     wamqp.DefaultMarshaler{},
		"correlating": wamqp.CorrelatingMarshaler{},
		"own header":  wamqp.DefaultMarshaler{MessageUUIDHeaderKey: "id"},
	}) {
		for _, prefetch := range []int{1, 20} {
			t.Run(fmt.Sprint(name, "/prefetch=", prefetch), func(t *testing.T) {
				t.Parallel()
				s := newQuorumShop(t, nil)
				s.config.Consume.Qos.PrefetchCount = prefetch
				s.config.Marshaler = stock
				if name == "correlating" { // the start asks for a rule
					s.key = fmt.Sprint(inbox.DefaultKey)
				}
				testkit.Says(t, fmt.Sprint(s.open(nil).Start(t.Context())), "rabbit.TextHeaders")

				s.config.Marshaler = ownMarshaler{stock} // it gives the claims of a release that accepted the stock one
				s.send(1, 20)
				s.finish(20)

				errorsBefore := s.log.Count("level=ERROR")
				warningsBefore := s.log.Count("rabbit.TextHeaders")
				s.config.Marshaler = rabbit.TextHeaders(stock)
				s.send(21, 60)
				s.send(1, 20) // the first deploy returns some of these copies
				s.send(61, 200)
				for range 3 {
					s.runFor(40)
				}
				s.finish(200)

				logged := s.log.Count("rabbit.TextHeaders") > warningsBefore || s.log.Count("level=ERROR") > errorsBefore
				if logged || s.count("sekali_dead_letters") > 0 {
					t.Errorf("want no warning and no conflict after the fix:\n%s", &s.log)
				}
			})
		}
	}
}

func TestAHighDeliveryLimitKeepsMessagesThroughTheRestartsOfAPausedApplication(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newQuorumShop(t, amqp091.Table{"x-delivery-limit": 10_000})
	s.config.Marshaler = rabbit.TextHeaders(s.config.Marshaler)
	s.config.Consume.Qos.PrefetchCount = 20
	s.send(1, 1)
	s.finish(1)

	operator := s.open(nil).Inbox()
	setPaused := func(paused bool) {
		_, err := operator.Change(t.Context(), "stock", inbox.Change{Paused: &paused}, inbox.Note{Who: "ada", Why: "a migration"})
		testkit.Must(t, err)
	}
	setPaused(true)
	s.send(2, 100)
	for restart := range 25 {
		app := s.open(nil)
		stop := testkit.Run(t, app.Run, nil)
		testkit.Until(t, "a delivery waits", func() bool { return s.log.Count("consumer paused by an operator") > restart })
		stop()
		testkit.Must(t, app.Close())
	}
	s.log.Line(t, "level=WARN", "each restart of a paused consumer", "delivery-limit")

	setPaused(false)
	s.finish(100)
}
