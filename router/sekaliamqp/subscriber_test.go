package sekaliamqp_test

import (
	"context"
	"errors"
	"maps"
	"net"
	"net/url"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// The broker gives this answer if another instance creates the queue during the request.
func TestASubscriberDeclaresOnceMoreIfTheQueuesNodeSeemsDown(t *testing.T) {
	s := newShop(t)
	tap := testkit.NewTap(t, s.config.Connection.AmqpURI)
	s.config.Connection.AmqpURI = tap.URL
	tap.NodeDown.Store(1)

	s.must(open(s, sekaliamqp.NewSubscriber).SubscribeInitialize("orders"))
	if left := tap.NodeDown.Load(); left >= 0 {
		t.Errorf("%d declarations, want at least two", 1-left)
	}
}

func TestBothLibrariesAgreeOnTopologyAndMessages(t *testing.T) {
	s := newShop(t)
	url := s.config.Connection.AmqpURI

	byHeaders := s.config
	byHeaders.Exchange.Type = "headers"
	byHeaders.Exchange.Arguments = client.Table{"alternate-exchange": "amq.direct"}
	byHeaders.QueueBind.Arguments = client.Table{"tenant": "ada"}
	byHeaders.Queue.Arguments = client.Table{"x-max-priority": 3}
	byHeaders.Marshaler = amqp.CorrelatingMarshaler{}

	for topic, config := range map[string]amqp.Config{
		"fanout": s.config, "headers": byHeaders, "queue": amqp.NewDurableQueueConfig(url),
		"topic": amqp.NewDurableTopicConfig(url, "events", "all"),
	} {
		s.config = config
		own := open(s, sekaliamqp.NewSubscriber)
		s.must(own.SubscribeInitialize(topic))
		sent := message.NewMessage("7", []byte("body"))
		sent.Metadata.Set("tenant", "ada")

		pass := func(from message.Publisher, to message.Subscriber) {
			s.must(from.Publish(topic, sent))
			msgs, err := to.Subscribe(t.Context(), topic)
			s.must(err)
			got := receive(s, msgs)
			if _, showsAMQP := broker.DeliveryOf(got.Context()); showsAMQP || !got.Equals(sent) {
				t.Errorf("%s: %T got %v, and a delivery: %t", topic, to, got, showsAMQP)
			}
			got.Ack()
			s.must(to.Close())
		}
		pass(open(s, amqp.NewPublisher), own)
		pass(open(s, sekaliamqp.NewPublisher), open(s, amqp.NewSubscriber))
	}
}

// failsOnce cannot read its first two deliveries, because rabbit.TextHeaders tries twice.
type failsOnce struct {
	amqp.DefaultMarshaler

	calls *atomic.Int32
}

func (m failsOnce) Unmarshal(d client.Delivery) (*message.Message, error) {
	if m.calls.Add(1) <= 2 {
		return nil, errors.New("the key server is unavailable")
	}

	return m.DefaultMarshaler.Unmarshal(d)
}

func TestAPlainSubscriptionKeepsItsOrderThroughFailures(t *testing.T) {
	s := newShop(t)
	s.config.Marshaler = failsOnce{calls: new(atomic.Int32)}
	s.config.Consume.Exclusive = true
	s.declare("orders")
	s.send("orders", 2)

	msgs, err := open(s, sekaliamqp.NewSubscriber).Subscribe(t.Context(), "orders")
	s.must(err)
	for _, settle := range []func(*message.Message) bool{(*message.Message).Nack, (*message.Message).Ack} {
		msg := receive(s, msgs)
		if msg.UUID != "0" || !maps.Equal(msg.Metadata, message.Metadata{amqp.MetadataRedeliveredKey: "true"}) {
			t.Errorf("got %s with %v, want a redelivery of the first message", msg.UUID, msg.Metadata)
		}
		settle(msg)
	}
	receive(s, msgs).Ack()

	if _, err := s.raw.Consume("orders_my_shop", "", false, false, false, false, nil); err == nil {
		t.Error("the first consumer is not exclusive")
	}
}

func TestEachHandlerHasItsConcurrencyBehindADecorator(t *testing.T) {
	s := newShop(t)
	app := s.service(service.Config{
		Lane:        service.NoLane,
		Concurrency: 3, Handlers: map[string]service.HandlerConfig{"wide": {Options: service.Options{Concurrency: 5}}},
	})
	router := s.router(app)
	router.AddSubscriberDecorators(message.MessageTransformSubscriberDecorator(func(*message.Message) {}))

	blocked, release := context.WithCancel(t.Context())
	defer release()
	running := map[string]*atomic.Int32{"usual": {}, "wide": {}}
	for topic, n := range running {
		s.declare(topic)
		s.send(topic, 30)
		router.AddConsumerHandler(topic, topic, open(s, sekaliamqp.NewSubscriber), func(*message.Message) error {
			n.Add(1)
			<-blocked.Done()
			return nil
		})
	}
	s.must(app.Start(t.Context()))
	testkit.Until(t, "all workers run", func() bool { return running["usual"].Load() == 3 && running["wide"].Load() == 5 })

	release()
	s.must(app.Stop(t.Context()))
	for topic, n := range running {
		s.awaitDepth(topic, 30-int(n.Load()))
	}
}

// dialer sends connections to the broker, whatever their address is, and can cut them.
type dialer struct {
	broker string
	open   chan net.Conn
}

func (d dialer) dial(network, _ string) (net.Conn, error) {
	conn, err := net.Dial(network, d.broker)
	if err == nil {
		d.open <- conn
	}

	return conn, err
}

func (d dialer) cut() {
	for range len(d.open) {
		(<-d.open).Close()
	}
}

// throughDialer moves the address, the login and the virtual host from the URL to AmqpConfig.
func (s *shop) throughDialer() dialer {
	u, err := url.Parse(s.config.Connection.AmqpURI)
	s.must(err)
	password, _ := u.User.Password()

	d := dialer{broker: u.Host, open: make(chan net.Conn, 100)}
	s.config.Connection = amqp.ConnectionConfig{AmqpURI: "amqp://" + testkit.ClosedAddress(s), AmqpConfig: &client.Config{
		Dial: d.dial, Vhost: u.Path[1:], SASL: []client.Authentication{&client.PlainAuth{Username: u.User.Username(), Password: password}},
	}}

	return d
}

func TestLanesKeepTheirOrderAcrossLostConnections(t *testing.T) {
	const lanes, total = 5, 400
	s := newShop(t)
	s.config.Queue.Arguments = client.Table{"x-single-active-consumer": true}
	s.declare("orders")
	s.send("orders", total)
	d := s.throughDialer()

	app := s.service(service.Config{Concurrency: 8, Lane: func(msg *message.Message) string {
		n, _ := strconv.Atoi(msg.UUID)
		return strconv.Itoa(n % lanes)
	}})
	testkit.Exec(t, s.db, "CREATE TABLE effects (seq SERIAL, n INT)")
	s.router(app).AddConsumerHandler("book", "orders", open(s, sekaliamqp.NewSubscriber), func(msg *message.Message) error {
		if msg.UUID == "100" || msg.UUID == "250" {
			d.cut()
		}
		_, err := app.DB().ExecContext(msg.Context(), "INSERT INTO effects (n) VALUES ($1)", msg.UUID)
		return err
	})
	s.must(app.Start(t.Context()))
	testkit.Until(t, "all are booked", func() bool { return testkit.Count(t, s.db, "SELECT count(*) FROM effects") == total })

	const steps = "SELECT n - lag(n) OVER (PARTITION BY n % $1 ORDER BY seq) AS step FROM effects"
	if n := testkit.Count(t, s.db, "SELECT count(*) FROM ("+steps+") s WHERE step <> $1", lanes); n > 0 {
		t.Errorf("%d messages are out of order", n)
	}
}

func TestASubscriberOutlivesAnotherAndRepairsItsQueue(t *testing.T) {
	s := newShop(t)
	d := s.throughDialer()
	first := open(s, sekaliamqp.NewSubscriber)
	s.must(first.SubscribeInitialize("other"))
	second := open(s, sekaliamqp.NewSubscriber)
	msgs, err := second.Subscribe(t.Context(), "orders")
	s.must(err)
	s.must(errors.Join(first.Close(), first.Close()))

	_, err = s.raw.QueueDelete("orders_my_shop", false, false, false)
	s.must(err)
	testkit.Until(t, "the queue is back", func() bool { return s.log.Count("consuming again") > 0 })
	s.send("orders", 1)
	receive(s, msgs).Ack()

	if len(d.open) != 3 || first.IsConnected() || !second.IsConnected() {
		t.Errorf("%d connections; connected: first %t, second %t", len(d.open), first.IsConnected(), second.IsConnected())
	}
}

func TestAConfigurationThatCannotWorkIsRefused(t *testing.T) {
	config := amqp.NewDurableQueueConfig("")
	config.Consume.NoRequeueOnNack = true
	config.Publish.Immediate = true
	config.Marshaler = nil

	_, err := sekaliamqp.NewSubscriber(config, nil)
	testkit.Says(t, err.Error(), "ConnectionWrapper", "NoRequeueOnNack", "Marshaler")
	_, err = sekaliamqp.NewPublisher(config, nil)
	testkit.Says(t, err.Error(), "ConnectionWrapper", "Immediate", "Marshaler")
	_, err = sekaliamqp.NewPublisher(amqp.NewDurableQueueConfig("amqp://"+testkit.ClosedAddress(t)), nil)
	testkit.Says(t, err.Error(), "connect to")
}
