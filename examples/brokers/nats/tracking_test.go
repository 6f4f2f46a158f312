//go:build long

package nats

import (
	"testing"

	wmnats "github.com/ThreeDotsLabs/watermill-nats/v2/pkg/nats"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/pubsub"
)

// Sekali reads TrackMsgId from a private field, so this test must run after each upgrade of watermill-nats.
func TestTrackMsgIdDropsOnlyAnExactRepetition(t *testing.T) {
	server, _ := start(t)
	publisher, err := wmnats.NewPublisher(wmnats.PublisherConfig{
		URL: server.Address(), JetStream: wmnats.JetStreamConfig{TrackMsgId: true, AutoProvision: true},
	}, nil)
	testkit.Must(t, err)
	b, err := pubsub.New(publisher, func(pubsub.Subscription) (message.Subscriber, error) { panic("unused") },
		pubsub.Config{Name: "nats", Service: "stock"})
	testkit.Must(t, err)
	defer b.Close()

	for _, body := range []string{"apple", "pear", "apple"} {
		testkit.Must(t, b.ToTopics().PublishEach(t.Context(), "orders", message.NewMessage("1", []byte(body)))[0])
	}
	info, err := jetStream(t, server).StreamInfo("orders")
	testkit.Must(t, err)
	if info.State.Msgs != 2 {
		t.Errorf("the stream has %d events, want 2", info.State.Msgs)
	}

	err = middleware.Trust(publisher).PublishEach(letter.ToQueue(t.Context(), "orders"), "orders", message.NewMessage("1", nil))[0]
	if broker.ResultOf(err) != broker.Refused {
		t.Errorf("a redrive through Trust: %v", err)
	}
}
