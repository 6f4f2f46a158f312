package activemq_test

import (
	"cmp"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

// patience limits a wait that fails a test.
const patience = testkit.Patience

func connect(t *testing.T, url string, c activemq.Config) *activemq.Transport {
	t.Helper()
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	b, err := activemq.NewTransport(url, c)
	testkit.Must(t, err)
	t.Cleanup(func() { _ = b.Close() })

	return b
}

func trySubscribe(t *testing.T, b broker.Broker, name string, c broker.SubscriberConfig) (<-chan *message.Message, error) {
	t.Helper()
	c.CloseTimeout = 10 * time.Millisecond
	sub, err := b.Subscriber(c)
	testkit.Must(t, err)
	t.Cleanup(func() { _ = sub.Close() })

	return sub.Subscribe(t.Context(), name)
}

// subscribe returns the function that takes and acknowledges the next message.
func subscribe(t *testing.T, b broker.Broker, name string, c broker.SubscriberConfig) (next func() *message.Message) {
	t.Helper()
	messages, err := trySubscribe(t, b, name, c)
	testkit.Must(t, err)

	return func() *message.Message {
		t.Helper()
		select {
		case msg := <-messages:
			msg.Ack()
			return msg
		case <-time.After(patience):
			t.Fatalf("no message came from %q", name)
			return nil
		}
	}
}

func publish(t *testing.T, b broker.Broker, topic string, msgs ...*message.Message) error {
	t.Helper()
	return errors.Join(b.ToTopics().PublishEach(t.Context(), topic, msgs...)...)
}

func waitForCount(t *testing.T, b broker.Counter, queue string, want int) {
	t.Helper()
	testkit.Until(t, "the count of "+queue+" is right", func() bool {
		count, err := b.Count(t.Context(), queue)
		return err == nil && count.Waiting == want
	})
}

// server has the URLs of one broker.
type server struct{ url, openWire string }

// onBothVersions runs a test of the full matrix on ActiveMQ 5 and 6.
func onBothVersions(t *testing.T, test func(t *testing.T, on server)) {
	t.Helper()
	testkit.FullOnly(t)
	t.Parallel()
	t.Run("5", func(t *testing.T) {
		t.Parallel()
		test(t, server{testkit.ActiveMQURL(t), testkit.ActiveMQOpenWireURL(t)})
	})
	t.Run("6", func(t *testing.T) {
		t.Parallel()
		test(t, server{testkit.ActiveMQ6URL(t), testkit.ActiveMQ6OpenWireURL(t)})
	})
}
