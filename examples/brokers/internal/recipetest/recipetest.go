// Package recipetest has what the tests of the recipes share, beyond package brokertest.
package recipetest

import (
	"context"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Opener makes the func for brokertest.Run of a recipe's Open.
func Opener(address string, open func(address, service string) (broker.Broker, error)) func(*testing.T, string) broker.Broker {
	return func(t *testing.T, service string) broker.Broker {
		t.Helper()
		b, err := open(address, service)
		testkit.Must(t, err)
		t.Cleanup(func() { _ = b.Close() })

		return b
	}
}

// Publish sends one message.
func Publish(t *testing.T, p broker.Publisher, to string, msg *message.Message) error {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	return p.PublishEach(ctx, to, msg)[0]
}

// Subscription reads one topic.
type Subscription struct {
	message.Subscriber

	t        *testing.T
	messages <-chan *message.Message
}

// Subscribe reads a topic until the test ends.
func Subscribe(t *testing.T, b broker.Broker, topic string, concurrency int) Subscription {
	t.Helper()
	s, err := b.Subscriber(broker.SubscriberConfig{Concurrency: concurrency, CloseTimeout: 100 * time.Millisecond})
	testkit.Must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	messages, err := s.Subscribe(t.Context(), topic)
	testkit.Must(t, err)

	return Subscription{s, t, messages}
}

// Next returns the next message, without an ack.
func (s Subscription) Next() *message.Message {
	s.t.Helper()
	select {
	case msg := <-s.messages:
		return msg
	case <-time.After(time.Minute):
		s.t.Fatal("no message came")
		return nil
	}
}

// AwkwardMessages checks that what brokers like to change, refuse or obey arrives as it was sent.
func AwkwardMessages(t *testing.T, b broker.Broker) {
	sub := Subscribe(t, b, "awkward.messages", 1)
	metadata := message.Metadata{
		"case": "lower", "Case": "upper", "blanks": " a\t", "lines": "a\r\nb: c", "bytes": "\xff\x00", "empty": "", "": "no name",
		"a b:c": "odd name", "größe": "1", "html": "<&>\u2028x", "_watermill_message_uuid": "another",
		"Nats-Msg-Id": "same", "Nats-Expected-Stream": "another", "Nats-Rollup": "all", "Status": "100",
	}

	for _, uuid := range []string{"", "1", "1", " blanks" + strings.Repeat(" ", 40), strings.Repeat("long", 60), "\xff\x00\n"} {
		for to, p := range map[string]broker.Publisher{"awkward.messages": b.ToTopics(), b.Queue("awkward.messages"): b.ToQueues()} {
			sent := message.NewMessage(uuid, nil)
			sent.Metadata = metadata
			testkit.Must(t, Publish(t, p, to, sent))

			got := sub.Next()
			if got.Ack(); got.UUID != uuid || !maps.Equal(got.Metadata, metadata) || len(got.Payload) > 0 {
				t.Errorf("got %q with %q, want %q with %q", got.UUID, got.Metadata, uuid, metadata)
			}
		}
	}
}

// SimilarTopics checks that names which a broker might confuse stay apart.
func SimilarTopics(t *testing.T, b broker.Broker, topics ...string) {
	for _, topic := range topics {
		testkit.Must(t, Publish(t, b.ToTopics(), topic, message.NewMessage("event", []byte(topic))))
		testkit.Must(t, Publish(t, b.ToQueues(), b.Queue(topic), message.NewMessage("retry", []byte(topic))))
	}

	for _, topic := range topics {
		sub := Subscribe(t, b, topic, 1)
		for range 2 {
			got := sub.Next()
			if got.Ack(); string(got.Payload) != topic {
				t.Errorf("topic %q has the %s of %q", topic, got.UUID, got.Payload)
			}
		}
	}
}

// Refuses checks that the outbox would set a message aside.
func Refuses(t *testing.T, b broker.Broker, topic string, msg *message.Message) {
	t.Helper()
	if err := Publish(t, b.ToTopics(), topic, msg); broker.ResultOf(err) != broker.Refused {
		t.Errorf("a message to %q is %s (%v), want refused", topic, broker.ResultOf(err), err)
	}
}
