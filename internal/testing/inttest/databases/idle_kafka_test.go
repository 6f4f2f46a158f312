//go:build long

package databases

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/service"
)

// idleOnKafka is an instance with a database of its own. It is a hook of all its Kafka clients.
type idleOnKafka struct {
	route

	connections atomic.Int64
}

func (in *idleOnKafka) OnBrokerConnect(_ kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if err == nil {
		in.connections.Add(1)
	}
}

func (in *idleOnKafka) OnBrokerDisconnect(kgo.BrokerMetadata, net.Conn) { in.connections.Add(-1) }

// startOnKafka returns when each topic has delivered a record.
func startOnKafka(t *testing.T, driver string, topics int) *idleOnKafka {
	url := testkit.KafkaURL(t)
	in := new(idleOnKafka)
	in.route, _ = routes(t, driver)

	c := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day, Logger: new(testkit.Log).Logger()}
	b, err := kafka.New(url, kafka.Config{Service: c.Name, Logger: c.Logger, ClientOptions: []kgo.Opt{kgo.WithHooks(in)}})
	testkit.Must(t, err)
	t.Cleanup(func() { b.Close() })
	app, err := service.OpenOn(t.Context(), in.database(t), b, c)
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	var handled atomic.Int64
	admin := kafkakit.Client(t, url)
	all := make([]service.Topic[int], topics)
	for i := range all {
		all[i].Name = kafkakit.Topic(t, admin, 3)
		service.Handle(app, all[i], func(context.Context, int) error {
			handled.Add(1)
			return nil
		}, service.Options{})
	}
	testkit.Serve(t, app)

	for _, topic := range all {
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return topic.Publish(ctx, app, 1) }))
	}
	testkit.Until(t, "each topic has delivered", func() bool { return handled.Load() == int64(topics) })

	return in
}

// Both instances are counted in the same minute, which includes each client's refresh of its metadata. A statement takes one
// round trip, or two if the driver prepares it.
func TestIdleCostOnKafkaDoesNotGrowWithTopics(t *testing.T) {
	for _, driver := range []string{"pgx-sql", "mariadb"} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			one := startOnKafka(t, driver, 1)
			twenty := startOnKafka(t, driver, 20)
			<-time.After(2 * settling)

			beforeOne := one.RoundTrips()
			beforeTwenty := twenty.RoundTrips()
			var connections int64
			for range 60 {
				<-time.After(time.Second)
				connections = max(connections, twenty.connections.Load())
			}
			ofOne := one.RoundTrips() - beforeOne
			ofTwenty := twenty.RoundTrips() - beforeTwenty

			t.Logf("round trips a minute: %d with 1 topic, %d with 20; up to %d connections", ofOne, ofTwenty, connections)
			if 2*ofTwenty > 3*ofOne {
				t.Error("20 topics take more than 1.5 times the round trips of one")
			}
			if connections < 20 || connections > 50 {
				t.Error("want a connection for each of the 20 groups, and at most 50 in all")
			}
		})
	}
}
