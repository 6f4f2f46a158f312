package wrappers

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/scheme"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/internal/unread"
	"github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/pubsub"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

var errDecorated = errors.New("it went through the decorator")

type embedding struct{ broker.Broker }

// publishing replaces both publishers, and has no Unwrap.
type publishing struct{ broker.Broker }

func (p publishing) ToTopics() broker.Publisher { return p }
func (p publishing) ToQueues() broker.Publisher { return p }

func (publishing) PublishEach(context.Context, string, ...*message.Message) []error {
	return []error{errDecorated}
}

type decorator struct{ publishing }

func decorate(b broker.Broker) decorator { return decorator{publishing{b}} }

func (d decorator) Unwrap() broker.Broker { return d.Broker }

func (decorator) Count(context.Context, string) (broker.Count, error) {
	return broker.Count{Waiting: 7}, nil
}

type hiding struct{ broker.Broker }

func (hiding) Unwrap() broker.Broker { return nil }

type idlePublisher struct{ message.Publisher }

func (idlePublisher) Close() error { return nil }

func rabbitAt(url string) (broker.Broker, error) {
	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{})
	if err != nil {
		return nil, err
	}

	return rabbit.NewBroker(conn, rabbit.PublisherConfig{})
}

func pubsubNamedKafka(queues pubsub.Queues) (*pubsub.Broker, error) {
	none := func(pubsub.Subscription) (message.Subscriber, error) { return nil, errors.ErrUnsupported }
	return pubsub.New(idlePublisher{}, none, pubsub.Config{Name: "kafka", Service: "stock", Queues: queues})
}

func has[T any](b broker.Broker) bool {
	_, found := broker.As[T](b)
	return found
}

func warningOf(b broker.Broker) string {
	var log testkit.Log
	port.WarnOfWrapper(b, log.Logger())

	return log.String()
}

func TestWrappersKeepTheirTransportOrAreReported(t *testing.T) {
	t.Parallel()
	at := "://" + testkit.ClosedAddress(t)
	must := func(b broker.Broker, err error) broker.Broker {
		testkit.Must(t, err)
		t.Cleanup(func() { b.Close() })
		return b
	}

	type features struct{ positions, risks, probe, leftovers bool }
	for _, c := range []struct {
		transport broker.Broker
		traits    traits.Set
		features  features
	}{
		{must(rabbitAt("amqp" + at)), scheme.Traits("amqps:"), features{probe: true}},
		{must(activemq.New("stomp"+at, activemq.Config{})), scheme.Traits("stomp:"), features{probe: true, leftovers: true}},
		{
			must(artemis.New("artemis"+at, artemis.Config{})), scheme.Traits("artemis+ssl:"),
			features{risks: true, probe: true, leftovers: true},
		},
		{must(kafka.New("kafka"+at, kafka.Config{})), scheme.Traits("kafka:"), features{positions: true}},
		{must(pubsubNamedKafka(pubsub.InTopics)), traits.Set{}, features{}},
		{must(pubsubNamedKafka(pubsub.MovingToDatabase)), traits.Set{DatabaseQueues: true}, features{}},
		{must(pubsubNamedKafka(pubsub.InDatabase)), traits.Set{DatabaseQueues: true}, features{}},
	} {
		t.Run(fmt.Sprintf("%T", c.transport), func(t *testing.T) {
			for _, b := range []broker.Broker{c.transport, decorate(decorate(c.transport))} {
				got := features{has[offsets.Keeper](b), has[port.LaneWarner](b), has[unread.Probe](b), has[history.LeftoverKeeper](b)}
				if got != c.features || port.TraitsOf(b) != c.traits || warningOf(b) != "" {
					t.Errorf("%T has %+v, %+v, %q", b, got, port.TraitsOf(b), warningOf(b))
				}
			}

			bare := embedding{c.transport}
			for _, b := range []broker.Broker{bare, &publishing{bare}, decorate(bare)} {
				testkit.Says(t, warningOf(b), "Unwrap() broker.Broker")
			}

			if b := (hiding{c.transport}); has[broker.Capable](b) || warningOf(b) != "" {
				t.Errorf("a nil from Unwrap does not hide quietly: %q", warningOf(b))
			}
		})
	}
}

func TestADecoratedRabbitMQKeepsItsHostAndIsNotBypassed(t *testing.T) {
	t.Parallel()
	transport, err := rabbitAt(testkit.RabbitMQ(t))
	testkit.Must(t, err)
	defer transport.Close()
	b := decorate(transport)

	for _, p := range []broker.Publisher{port.Topics(b, nil), port.Queues(b)} {
		if _, hasHost := stack.PublisherAs[broker.VirtualHoster](p); !hasHost || port.BrokerOf(p) != "" {
			t.Errorf("%T is taken for another broker's publisher", p)
		}
		if err := p.PublishEach(t.Context(), testkit.Name(t), message.NewMessage("1", nil))[0]; !errors.Is(err, errDecorated) {
			t.Errorf("%T: %v", p, err)
		}
	}

	if d, err := port.DepthsOf(b).Depth(t.Context(), testkit.Name(t)); err != nil || d.Waiting != 7 || d.RetriesUnknown {
		t.Errorf("depth is %+v, %v", d, err)
	}
}

// openOn opens the service "stock" on b, with its tables in db.
func openOn(t *testing.T, db *sql.DB, b broker.Broker, logger *slog.Logger) *service.App {
	c := service.Config{Name: "stock", Migrate: true, Logger: logger}
	app, err := service.OpenOn(t.Context(), sqliteinbox.Database(db, sqliteinbox.Config{}), b, c)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, app.Close()) })

	return app
}

func TestAServiceWarnsOfAWrapperThatHidesItsTransport(t *testing.T) {
	t.Parallel()
	db, _ := testinbox.New(t, "sqlite")
	transport, err := pubsubNamedKafka(pubsub.InDatabase)
	testkit.Must(t, err)
	t.Cleanup(func() { transport.Close() })

	var log testkit.Log
	openOn(t, db, embedding{transport}, log.Logger())
	testkit.Says(t, log.String(), "wrappers.embedding", "Unwrap() broker.Broker")
}

// countingDelays overrides Delay.
type countingDelays struct {
	broker.Broker
	broker.Delayer

	calls *atomic.Int64
}

func (c countingDelays) Unwrap() broker.Broker { return c.Broker }

func (c countingDelays) Delay(ctx context.Context, queue string, msg *message.Message, d time.Duration) error {
	c.calls.Add(1)
	return c.Delayer.Delay(ctx, queue, msg, d)
}

func TestRetriesWaitInTheTableBehindAWrapper(t *testing.T) {
	t.Parallel()
	for _, unwraps := range []bool{true, false} {
		db, box := testinbox.New(t, "sqlite")
		testkit.Must(t, sqlqueue.Migrate(t.Context(), db))
		table, err := sqlqueue.Open(t.Context(), db, memorybroker.New(memorybroker.Faults{}).Connect("stock"), sqlqueue.Config{})
		testkit.Must(t, err)

		var calls atomic.Int64
		var b broker.Broker = embedding{table}
		if unwraps {
			b = countingDelays{table, table.(broker.Delayer), &calls}
		}
		app := openOn(t, db, b, slog.New(slog.DiscardHandler))
		service.Handle(app, service.Topic[[]byte]{Name: "orders"}, func(context.Context, []byte) error {
			return inbox.RetryAfter(errors.New("busy"), time.Hour)
		}, service.Options{})
		stop := testkit.Serve(t, app)

		testkit.Must(t, b.ToTopics().PublishEach(t.Context(), "orders", message.NewMessage("1", []byte(`{"event_id":"1"}`)))[0])
		testkit.Until(t, "the retry is stored", func() bool {
			return testkit.Count(t, db, "SELECT count(*) FROM sekali_queued WHERE topic LIKE '%orders'") == 1
		})
		stop()
		testkit.Must(t, b.Close())

		all, err := private.Of(box).Topologies(t.Context())
		testkit.Must(t, err)
		if unwraps && (calls.Load() != 1 || !traits.Recorded(all["stock:orders"]).DatabaseQueues) {
			t.Errorf("the wrapper saw %d delays, and the registry has %v", calls.Load(), all)
		}
	}
}
