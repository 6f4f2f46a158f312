//go:build long

package nats

import (
	"strconv"
	"strings"
	"testing"
	"time"

	wmnats "github.com/ThreeDotsLabs/watermill-nats/v2/pkg/nats"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/nats-io/nats.go"

	"github.com/sekali-mq/sekali/examples/brokers/internal/recipetest"
	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
	"github.com/sekali-mq/sekali/router/pubsub"
)

const ackWait = 3 * time.Second

func openQuick(address, service string) (broker.Broker, error) {
	return open(address, service, ackWait)
}

func start(t *testing.T) (*servers.NATS, func(*testing.T, string) broker.Broker) {
	t.Parallel()
	server, err := servers.StartNATS(t.TempDir())
	testkit.Must(t, err)
	t.Cleanup(server.Stop)

	return server, recipetest.Opener(server.Address(), openQuick)
}

func jetStream(t *testing.T, server *servers.NATS) nats.JetStreamContext {
	conn, err := nats.Connect(server.Address())
	testkit.Must(t, err)
	t.Cleanup(conn.Close)
	js, err := conn.JetStream()
	testkit.Must(t, err)

	return js
}

func TestConformance(t *testing.T) {
	c := brokertest.Config{Address: brokertest.ParentAddress(), AckTimeout: ackWait}
	if c.Address == "" {
		server, _ := start(t)
		c.Address, c.Stop, c.Start = server.Address(), server.Stop, func() { testkit.Must(t, server.Start()) }
	}

	brokertest.Run(t, recipetest.Opener(c.Address, openQuick), c)
}

func TestService(t *testing.T) {
	_, open := start(t)
	recipetest.Service(t, open(t, "stock"))
}

func TestAwkwardMessages(t *testing.T) {
	_, open := start(t)
	recipetest.AwkwardMessages(t, open(t, "stock"))
}

// The name of a stream or consumer has no dots.
func TestSimilarTopics(t *testing.T) {
	_, open := start(t)
	recipetest.SimilarTopics(t, open(t, "stock"), "a.b", "a_b", "a-b", "A.b", "a", "a.b.dlq", "a.b.stock")
}

// tracking sends its copies with TrackMsgId.
type tracking struct {
	broker.Broker
	copies *pubsub.Broker
}

func (b tracking) ToQueues() broker.Publisher { return b.copies.ToQueues() }

func TestTrackMsgIdDropsNoCopy(t *testing.T) {
	server, open := start(t)
	publisher, err := wmnats.NewPublisher(wmnats.PublisherConfig{
		URL: server.Address(), JetStream: wmnats.JetStreamConfig{TrackMsgId: true, AutoProvision: true},
	}, nil)
	testkit.Must(t, err)
	copies, err := pubsub.New(publisher, func(pubsub.Subscription) (message.Subscriber, error) { panic("unused") },
		pubsub.Config{Name: "nats", Service: "stock"})
	testkit.Must(t, err)
	t.Cleanup(func() { _ = copies.Close() })

	recipetest.Service(t, tracking{open(t, "stock"), copies})
}

// A paused consumer holds its messages until Watermill gives them up. Without ManualAck, that acks them.
func TestMessageThatOutlastsTheAckWaitComesAgain(t *testing.T) {
	_, open := start(t)
	b := open(t, "stock")
	sub := recipetest.Subscribe(t, b, "orders", 4)
	missing := map[string]bool{}
	for i := range 20 {
		missing[strconv.Itoa(i)] = true
		testkit.Must(t, recipetest.Publish(t, b.ToTopics(), "orders", message.NewMessage(strconv.Itoa(i), nil)))
	}

	held := sub.Next()
	d, _ := broker.DeliveryOf(held.Context())
	<-d.Stopping.Done()
	testkit.Must(t, sub.Close())

	sub = recipetest.Subscribe(t, b, "orders", 4)
	for len(missing) > 0 {
		msg := sub.Next()
		delete(missing, msg.UUID)
		msg.Ack()
	}
}

func TestCleanShutdownKeepsThePosition(t *testing.T) {
	_, open := start(t)
	for _, uuid := range []string{"1", "2"} {
		b := open(t, "stock")
		testkit.Must(t, recipetest.Publish(t, b.ToTopics(), "orders", message.NewMessage(uuid, nil)))

		sub := recipetest.Subscribe(t, b, "orders", 1)
		got := sub.Next()
		if got.Ack(); got.UUID != uuid {
			t.Errorf("got message %s, want %s", got.UUID, uuid)
		}
		testkit.Must(t, sub.Close())
		testkit.Must(t, b.Close())
	}
}

func TestStreamOfAnotherProducer(t *testing.T) {
	server, open := start(t)
	js := jetStream(t, server)
	_, err := js.AddStream(&nats.StreamConfig{Name: "BILLING", Subjects: []string{"billing.>"}})
	testkit.Must(t, err)
	_, err = js.Publish("billing.refunds", nil)
	testkit.Must(t, err)
	_, err = js.PublishMsg(&nats.Msg{Subject: "billing.invoices", Header: nats.Header{"Via": {"a", "b"}}}, nats.MsgId("7"))
	testkit.Must(t, err)

	b := open(t, "stock")
	sub := recipetest.Subscribe(t, b, "billing.invoices", 1)
	for range 3 { // the event, and two retries that have its Nats-Msg-Id
		got := sub.Next()
		if got.Ack(); got.UUID != "7" || got.Metadata["Via"] != "a, b" {
			t.Errorf("got %q with %q", got.UUID, got.Metadata)
		}
		testkit.Must(t, recipetest.Publish(t, b.ToQueues(), b.Queue("billing.invoices"), got.Copy()))
	}
}

func TestWhatNATSWouldLoseOrNeverTakeIsRefused(t *testing.T) {
	server, open := start(t)
	b, js := open(t, "stock"), jetStream(t, server)
	for _, c := range []nats.StreamConfig{
		{Name: "memory", Storage: nats.MemoryStorage}, {Name: "interest", Retention: nats.InterestPolicy}, {Name: "small", MaxMsgSize: 10},
	} {
		_, err := js.AddStream(&c)
		testkit.Must(t, err)
	}

	for _, topic := range []string{"memory", "interest", "small", "orders.*", "a b", "a..b", ""} {
		recipetest.Refuses(t, b, topic, message.NewMessage("1", make([]byte, 100)))
	}
	recipetest.Refuses(t, b, "orders", message.NewMessage("1", make([]byte, 2<<20)))
	headers := message.NewMessage("1", nil)
	headers.Metadata["large"] = strings.Repeat("x", 100<<10)
	recipetest.Refuses(t, b, "orders", headers)
}

func TestPublishDuringAnOutageIsNotSent(t *testing.T) {
	server, open := start(t)
	b := open(t, "stock")
	sub := recipetest.Subscribe(t, b, "orders", 1)
	publish := func() broker.Result {
		return broker.ResultOf(recipetest.Publish(t, b.ToTopics(), "orders", message.NewMessage("1", nil)))
	}

	server.Stop()
	testkit.Until(t, "a result of not sent", func() bool { return publish() == broker.NotSent })
	if b.Ready() == nil {
		t.Error("the broker is ready")
	}

	testkit.Must(t, server.Start())
	testkit.Until(t, "a confirm", func() bool { return publish() == broker.Confirmed })
	sub.Next().Ack()
	testkit.Must(t, b.Ready())
}
