package portable

import (
	"context"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// NoQueues is the ToQueues of a transport with broker.Capabilities.DatabaseQueues.
type NoQueues struct{ Product string }

// PublishEach refuses every message.
func (n NoQueues) PublishEach(_ context.Context, queue string, msgs ...*message.Message) []error {
	err := broker.Refused.Errorf("publish to %q: on %s, retries and dead letters wait in the database: "+
		"wrap the broker with sqlqueue.Open", queue, n.Product)

	return slices.Repeat([]error{err}, len(msgs))
}
