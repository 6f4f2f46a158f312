package rabbit

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

func TestAReplyWithoutAnOutboxHasACorrelationID(t *testing.T) {
	p := Publisher{config: PublisherConfig{Topics: Queues(), Marshaler: DefaultMarshaler{}}, wire: new(confirmer)}
	request := inbound.AMQP{Properties: inbound.Properties{ReplyTo: "answers", MessageID: "m-1"}}
	msg := message.NewMessageWithContext(inbound.WithAMQP(t.Context(), &request), "", nil)

	for topic, want := range map[string]string{"answers": "m-1", "events": ""} {
		if out, err := p.marshal(p.recipientOf(topic, msg), destination{}, msg); err != nil || out.CorrelationId != want {
			t.Errorf("a message to %q has the correlation ID %q (%v), want %q", topic, out.CorrelationId, err, want)
		}
	}
}
