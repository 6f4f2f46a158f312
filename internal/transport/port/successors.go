package port

import (
	"context"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// isOfStack reports whether a retry in the outbox is from the middleware.Stack of an earlier release, on a stock subscriber.
func isOfStack(retry *message.Message) bool {
	return retry.Metadata[copyid.Header] == "" && retry.Metadata[wire.HeaderReplay] == ""
}

// sendToSuccessors gives the retries of a Stack's queue to the consumers that have moved from it to service.Watermill.
// With ConsumerIsHandler there are several, and the Stack's relay would have reached all of them, too.
func (r relayed) sendToSuccessors(ctx context.Context, all []inbox.Consumer, queue string, msgs []*message.Message) []error {
	former, err := identity.FormerQueues(ctx, private.Of(r.registry), all)

	var successors []string
	for _, c := range all {
		was := wire.ParseQueueID(former[c.Name]).Name
		mayHaveRead := was == queue || was == "" && c.Name == queue
		if mayHaveRead && wire.OfApplication(c.Queue) && c.Service == private.Of(r.registry).Service() {
			successors = append(successors, c.Name)
		}
	}
	if err != nil && len(successors) == 0 {
		return slices.Repeat([]error{broker.NotSent.Errorf("find the queue of a retry: %w", err)}, len(msgs))
	}

	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		if isOfStack(msg) {
			errs[i] = r.sendToEach(ctx, successors, queue, msg)
		} else {
			errs[i] = r.sendRetries(ctx, queue, msg)[0]
		}
	}

	return errs
}

func (r relayed) sendToEach(ctx context.Context, consumers []string, former string, retry *message.Message) error {
	if len(consumers) == 0 {
		return broker.Refused.Errorf("no consumer of this service has moved from queue %q: "+
			"retry the message while the relay of its own consumer runs", former)
	}

	for _, name := range consumers {
		msg := retry.Copy()
		msg.SetContext(letter.ToQueue(ctx, name))
		msg.Metadata.Set(wire.HeaderQueue, name)
		msg.Metadata.Set(wire.HeaderRoutingKey, former) // it chooses the handler
		if err := r.queues.PublishEach(ctx, name, msg)[0]; err != nil {
			return err
		}
	}

	return nil
}
