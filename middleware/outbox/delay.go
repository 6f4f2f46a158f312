package outbox

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

const retryName = outboxrow.RetryName

// checkRetry refuses to send the retry of a Broker's queue to a topic of that name, which no one reads.
func (r *relay) checkRetry(ctx context.Context, topic string, msg *message.Message) error {
	if msg.Metadata[copyid.Header] == "" || msg.Metadata[wire.HeaderRoutingKey] == topic || port.SendsRetries(ctx, r.target) {
		return nil
	}

	return fmt.Errorf("this relay knows only topics, and %q is a queue: let the service run the relay, "+
		"then retry the message", topic)
}
