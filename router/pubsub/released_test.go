package pubsub_test

import (
	"maps"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/pubsub"
)

// Brokers hold messages in the form that format 4 gave them.
func TestReleasedPackedHeadersAreRead(t *testing.T) {
	s := newServer()
	queued := message.NewMessage("01d09d19c2139a46aebfb577780d123d", nil)
	queued.Metadata = message.Metadata{"sekali-packed": "Status=paid&a+b=%FF%0A", "sekali-packed-uuid": "old%0A"}
	testkit.Must(t, s.Publish("orders", queued))

	messages, err := subscribe(t, open(t, s, s.newSubscriber, pubsub.Config{}), broker.SubscriberConfig{})
	testkit.Must(t, err)
	got, want := next(t, messages), message.Metadata{"Status": "paid", "a b": "\xff\n"}
	if got.UUID != "old\n" || !maps.Equal(got.Metadata, want) {
		t.Errorf("got %q with %q, want %q with %q", got.UUID, got.Metadata, "old\n", want)
	}
}
