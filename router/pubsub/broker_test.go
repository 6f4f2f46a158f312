package pubsub_test

import (
	"maps"
	"regexp"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
	"github.com/sekali-mq/sekali/router/pubsub"
)

func TestConformance(t *testing.T) {
	s := newServer()
	brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
		return open(t, s, s.newSubscriber, pubsub.Config{Service: service})
	}, brokertest.Config{})
}

func TestNewRefuses(t *testing.T) {
	s := newServer()
	for says, c := range map[string]pubsub.Config{
		"Name is empty":           {Service: "stock"},
		"more than 255 bytes":     {Name: strings.Repeat("n", 256), Service: "stock"},
		`Service is ""`:           {Name: "kafka"},
		`Service is "eu.stock"`:   {Name: "kafka", Service: "eu.stock"}, // "orders" would share a queue with "orders.eu"
		`Service is "dlq"`:        {Name: "kafka", Service: "dlq"},
		`Service is "unstorable"`: {Name: "kafka", Service: "unstorable"},
	} {
		if _, err := pubsub.New(s, s.newSubscriber, c); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("got %v, want an error with %q", err, says)
		}
	}

	memory := gochannel.NewGoChannel(gochannel.Config{Persistent: true}, nil)
	if _, err := pubsub.New(memory, s.newSubscriber, pubsub.Config{Name: "memory", Service: "stock"}); err == nil ||
		!strings.Contains(err.Error(), "service.InProcess") {
		t.Errorf("GoChannel: got %v, want an error that names service.InProcess", err)
	}
}

// These names are in users' brokers. With others, a deploy would leave retries and positions behind.
func TestNamesNeverChange(t *testing.T) {
	s := newServer()
	got := make(chan pubsub.Subscription, 2)
	b := open(t, s, func(to pubsub.Subscription) (message.Subscriber, error) {
		got <- to
		return s.newSubscriber(to)
	}, pubsub.Config{})
	_, err := subscribe(t, b, broker.SubscriberConfig{Concurrency: 7})
	testkit.Must(t, err)

	const private = "sekali-orders-stock-juitytw3tmhxnu63"
	for _, want := range []pubsub.Subscription{
		{Topic: "orders", Group: private, Concurrency: 7}, {Topic: private, Group: private + "-own", Concurrency: 7},
	} {
		if to := <-got; to != want {
			t.Errorf("subscribed to %+v, want %+v", to, want)
		}
	}

	const dead = "sekali-ents-charge-stock-dlq-nymqxexklozx2opv"
	if name := pubsub.PrivateName(b.DeadLetterQueues(b.Queue("payments.charge"))[0]); name != dead {
		t.Errorf("the dead letters are in %q, want %q", name, dead)
	}
}

func TestPrivateNamesArePortableAndDistinct(t *testing.T) {
	portable, long := regexp.MustCompile(`^[a-z0-9-]{1,45}$`), strings.Repeat("x", 300)
	seen := map[string]string{}
	for _, queue := range []string{"a.b", "a_b", "a-b", "A.b", "a..b", "a b", "", "größe", "\xff", "1" + long, "2" + long} {
		name := pubsub.PrivateName(queue)
		if other, taken := seen[name]; taken || !portable.MatchString(name) {
			t.Errorf("%q has the name %q, which is not portable, or that of %q", queue, name, other)
		}
		seen[name] = queue
	}
}

func FuzzMetadataArrivesUnchanged(f *testing.F) {
	f.Add("1", "event_id", "order:1")
	f.Add("", "", "")
	f.Add(strings.Repeat("u", 37), "a b:c", " \r\n\x00\xff ")
	f.Add("u\n", "Nats-Msg-Id", "1")
	f.Add("1", "sekali-packed", "a=b")
	f.Add("1 ", "sekali-packed-uuid", "%")

	onTheWire := regexp.MustCompile(`^([^\x00-\x20\x7f]([^\x00-\x1f\x7f]*[^\x00-\x20\x7f])?)?$`)
	f.Fuzz(func(t *testing.T, uuid, name, value string) {
		if strings.HasPrefix(name, "sekali-") && !strings.HasPrefix(name, "sekali-packed") {
			t.Skip("the stack's own headers have a meaning")
		}

		s := newServer()
		b := open(t, publishing(func(topic string, msg *message.Message) error {
			for name, value := range msg.Metadata {
				if text := name + value; !onTheWire.MatchString(value) || strings.ToValidUTF8(text, "") != text ||
					strings.ContainsAny(name, ": ") || strings.HasPrefix(name, "Nats-") {
					t.Errorf("the Pub/Sub got %q: %q", name, value)
				}
			}
			if len(msg.UUID) > 36 || !onTheWire.MatchString(msg.UUID) {
				t.Errorf("the Pub/Sub got the UUID %q", msg.UUID)
			}

			return s.Publish(topic, msg)
		}), s.newSubscriber, pubsub.Config{})

		sent := message.NewMessage(uuid, nil)
		sent.Metadata[name] = value
		testkit.Must(t, b.ToTopics().PublishEach(t.Context(), "orders", sent)[0])

		messages, err := subscribe(t, b, broker.SubscriberConfig{})
		testkit.Must(t, err)
		got := next(t, messages)
		if got.Ack(); got.UUID != uuid || !maps.Equal(got.Metadata, sent.Metadata) || got.Payload != nil {
			t.Errorf("got %q with %q, want %q with %q", got.UUID, got.Metadata, uuid, sent.Metadata)
		}
	})
}

// A program without Sekali may copy all metadata to the messages that it sends.
func TestCopiedPackedHeadersReplaceNothing(t *testing.T) {
	s := newServer()
	msg := message.NewMessage("new", nil)
	msg.Metadata = message.Metadata{"event_id": "new", "sekali-packed": "event_id=old%0A", "sekali-packed-uuid": "old%0A"}
	testkit.Must(t, s.Publish("orders", msg))

	messages, err := subscribe(t, open(t, s, s.newSubscriber, pubsub.Config{}), broker.SubscriberConfig{})
	testkit.Must(t, err)
	if got := next(t, messages); got.UUID != "new" || got.Metadata["event_id"] != "new" {
		t.Errorf("got %q with %q: it would be skipped as a duplicate of the old message", got.UUID, got.Metadata)
	}
}
