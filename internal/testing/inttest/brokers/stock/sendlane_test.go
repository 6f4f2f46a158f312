//go:build long

package stock_test

import (
	"context"
	"database/sql"
	"fmt"
	"net"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

const laneKeys = 50

// proxied is a stock Pub/Sub whose publisher is behind a proxy.
type proxied struct {
	proxy      *faultproxy.Proxy
	publisher  message.Publisher
	subscriber interface {
		message.Subscriber
		message.SubscribeInitializer
	}
}

var proxiedStocks = map[string]func(testing.TB) proxied{
	"AMQP":            func(t testing.TB) proxied { return proxiedAMQP(t, 64) },
	"AMQPWithoutPool": func(t testing.TB) proxied { return proxiedAMQP(t, 0) },
	"Kafka":           proxiedKafka,
}

func proxiedAMQP(t testing.TB, pool int) proxied {
	u, _ := url.Parse(testkit.NewVirtualHost(t))
	config := amqp.NewDurableQueueConfig(u.String())
	config.Marshaler = rabbit.TextHeaders(config.Marshaler)
	config.Publish.ConfirmDelivery = true
	config.Publish.ChannelPoolSize = pool
	subscriber, err := amqp.NewSubscriber(config, watermill.NopLogger{})
	testkit.Must(t, err)

	proxy := faultproxy.New(t, u.Host)
	u.Host = proxy.Addr()
	config.Connection.AmqpURI = u.String()
	publisher, err := amqp.NewPublisher(config, watermill.NopLogger{})
	testkit.Must(t, err)

	return proxied{proxy, publisher, subscriber}
}

// fixedDialer keeps a client on the proxy, although Kafka advertises its own address.
type fixedDialer string

func (d fixedDialer) Dial(network, _ string) (net.Conn, error) { return net.Dial(network, string(d)) }

func proxiedKafka(t testing.TB) proxied {
	u, _ := url.Parse(testkit.KafkaURL(t))
	marshaler := kafka.NewWithPartitioningMarshaler(func(topic string, msg *message.Message) (string, error) {
		return keyOf(topic, msg), nil
	})

	reading := kafka.DefaultSaramaSubscriberConfig()
	reading.Version = sarama.V2_8_0_0
	reading.Consumer.Offsets.Initial = sarama.OffsetOldest
	subscriber, err := kafka.NewSubscriber(kafka.SubscriberConfig{
		Brokers: []string{u.Host}, Unmarshaler: marshaler, OverwriteSaramaConfig: reading,
		InitializeTopicDetails: &sarama.TopicDetail{NumPartitions: 3, ReplicationFactor: 1},
	}, nil)
	testkit.Must(t, err)

	proxy := faultproxy.New(t, u.Host)
	writing := kafka.DefaultSaramaSyncPublisherConfig()
	writing.Version = sarama.V2_8_0_0
	writing.Producer.RequiredAcks = sarama.WaitForAll
	writing.Net.Proxy.Enable = true
	writing.Net.Proxy.Dialer = fixedDialer(proxy.Addr())
	publisher, err := kafka.NewPublisher(kafka.PublisherConfig{
		Brokers: []string{u.Host}, Marshaler: marshaler, OverwriteSaramaConfig: writing,
	}, nil)
	testkit.Must(t, err)

	return proxied{proxy, publisher, subscriber}
}

func keyOf(_ string, msg *message.Message) string { return msg.Metadata.Get("key") }

func eventBody(n int) string { return fmt.Sprintf("event-%04d", n) }

// producer is a started service that publishes to one topic.
type producer struct {
	proxied

	db     *sql.DB
	app    *service.App
	events message.Publisher
	topic  string
}

func newProducer(t testing.TB, stock proxied, lane func(string, *message.Message) string) producer {
	t.Cleanup(func() { _ = stock.subscriber.Close() })
	db := testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	app, err := service.Open(t.Context(), sqliteinbox.Database(db, sqliteinbox.Config{}), service.Watermill, service.Config{
		Name: "shop", Migrate: true, Keep: service.Day, SendLane: lane, AllowLoss: service.LossUnrouted,
		Logger: new(testkit.Log).Logger(),
	})
	testkit.Must(t, err)
	t.Cleanup(func() { _ = app.Close() })

	p := producer{proxied: stock, db: db, app: app, events: app.Publisher("events", stock.publisher), topic: testkit.Name(t)}
	testkit.Must(t, stock.subscriber.SubscribeInitialize(p.topic))
	testkit.Must(t, app.Start(t.Context()))

	return p
}

// send commits events, and returns how many of them left in a second.
func (p producer) send(t testing.TB, events int) float64 {
	testkit.Must(t, p.app.InTx(t.Context(), func(ctx context.Context) error {
		for n := range events {
			msg := message.NewMessageWithContext(ctx, watermill.NewUUID(), []byte(eventBody(n)))
			msg.Metadata.Set("key", fmt.Sprint(n%laneKeys))
			testkit.Must(t, p.events.Publish(p.topic, msg))
		}
		return nil
	}))

	began := time.Now()
	testkit.Until(t, "the outbox is empty", func() bool { return testkit.Count(t, p.db, "SELECT count(*) FROM sekali_outbox") == 0 })

	return float64(events) / time.Since(began).Seconds()
}

func TestEachLaneFirstArrivesInOrderWhenConnectionsBreak(t *testing.T) {
	for name, open := range proxiedStocks {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const events = 600
			p := newProducer(t, open(t), keyOf)
			cut := p.proxy.LoseRequest(eventBody(80), 1)
			p.proxy.LoseAnswer(eventBody(260), 1)
			p.proxy.LoseRequest(eventBody(440), 1)
			p.send(t, events)
			select {
			case <-cut.Struck():
			default:
				t.Error("the connection was not cut")
			}

			ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
			defer cancel()
			messages, err := p.subscriber.Subscribe(ctx, p.topic)
			testkit.Must(t, err)
			lanes := make(map[string][]string)
			for arrived := 0; arrived < events; {
				msg, ok := <-messages
				if !ok {
					t.Fatalf("%d of %d events have arrived", arrived, events)
				}
				if key := keyOf("", msg); !slices.Contains(lanes[key], string(msg.Payload)) {
					lanes[key] = append(lanes[key], string(msg.Payload))
					arrived++
				}
				msg.Ack()
			}
			for key, bodies := range lanes {
				if !slices.IsSorted(bodies) {
					t.Errorf("key %s arrived as %q", key, bodies)
				}
			}
		})
	}
}

// BenchmarkSendLane compares the relay with and without lanes, at 10 ms for a round trip to the broker.
func BenchmarkSendLane(b *testing.B) {
	for name, open := range proxiedStocks {
		b.Run(name, func(b *testing.B) {
			plain := newProducer(b, open(b), nil)
			laned := newProducer(b, open(b), keyOf)
			for _, p := range []producer{plain, laned} {
				p.send(b, laneKeys)
				p.proxy.Slow(5 * time.Millisecond)
			}

			var without, with float64
			for b.Loop() {
				without += plain.send(b, 200)
				with += laned.send(b, 2000)
			}
			b.ReportMetric(without/float64(b.N), "plain-events/s")
			b.ReportMetric(with/float64(b.N), "laned-events/s")
			b.ReportMetric(with/without, "ratio")
		})
	}
}
