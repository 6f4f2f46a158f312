package brokers

import (
	"context"
	"fmt"
	"net"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	_ "github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// relayPath is a way from the outbox to a broker.
type relayPath struct {
	broker    func(testing.TB) string
	publisher func(t *testing.T, url string) message.Publisher // for app.Publisher; nil on Sekali's transports
}

// relayRig is a started producer behind a proxy, with two topics.
type relayRig struct {
	*startRig

	producer *service.App
	topics   []service.Topic[string]
}

func newRelayRig(t *testing.T, path relayPath, url string) *relayRig {
	r := &relayRig{startRig: newStartRig(t, url, false)}
	r.topics = []service.Topic[string]{{Name: r.topic.Name + "a"}, {Name: r.topic.Name + "b"}}

	database := sqliteinbox.Database(r.db, sqliteinbox.Config{})
	config := service.Config{Name: "shop", Migrate: true, Keep: service.Day, Logger: r.log.Logger()}
	var err error
	switch {
	case path.publisher != nil:
		r.producer, err = service.Open(t.Context(), database, service.Watermill, config)
		testkit.Must(t, err)
		r.producer.Publisher("events", path.publisher(t, r.url.String()))
	case r.url.Scheme == "kafka":
		r.producer, err = service.OpenOn(t.Context(), database, r.openKafka(), config)
		for i := range r.topics {
			r.topics[i].RecordKey = func(string) string { return "key" }
		}
	default:
		r.producer, err = service.Open(t.Context(), database, r.url.String(), config)
	}
	testkit.Must(t, err)
	t.Cleanup(func() { _ = r.producer.Close() })
	testkit.Must(t, r.producer.Start(t.Context()))

	return r
}

// openKafka keeps the client on the proxy, although Kafka advertises its own address.
func (r *relayRig) openKafka() broker.Broker {
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, r.proxy.Addr())
	}
	b, err := kafka.New(r.url.String()+"?compression=none", kafka.Config{
		Service: "shop", Logger: r.log.Logger(), ClientOptions: []kgo.Opt{kgo.Dialer(dial)},
	})
	testkit.Must(r.t, err)
	r.t.Cleanup(func() { _ = b.Close() })

	return b
}

func eventBody(n int) string { return fmt.Sprintf("event-%04d", n) }

// send commits events to the two topics in turn, and waits until they have left.
func (r *relayRig) send(events int) {
	testkit.Must(r.t, r.producer.InTx(r.t.Context(), func(ctx context.Context) error {
		for n := range events {
			testkit.Must(r.t, r.topics[n%2].Publish(ctx, r.producer, eventBody(n)))
		}
		return nil
	}))
	testkit.Until(r.t, "the outbox is empty", func() bool { return r.waiting() == 0 })
}

func newRabbitPublisher(t *testing.T, url string, marshaler rabbit.Marshaler) *rabbit.Publisher {
	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: new(testkit.Log).Logger()})
	testkit.Must(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	p, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}, Marshaler: marshaler})
	testkit.Must(t, err)

	return p
}

func rabbitPublisher(t *testing.T, url string) message.Publisher {
	return newRabbitPublisher(t, url, nil)
}
