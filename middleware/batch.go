package middleware

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"
)

// BatchHandler handles many messages in one transaction, which has the claims of all of them.
//
//   - Use one statement for all messages, and write rows in the order of their keys.
//   - Use ctx for the transaction. The context of each message is in the same transaction, and has also
//     its claim (inbox.Current) and what its subscriber put into it.
//   - If it returns an error, nothing is written, and smaller batches find the messages that fail.
//     Return inbox.Failures to name them. A Nack fails its message, too.
//
// It is called with a single message, too: after a failure, for instance.
type BatchHandler func(ctx context.Context, msgs []*message.Message) error

// Batch returns a handler for Watermill's AddConsumerHandler that handles messages in batches. It does
// everything that Middleware does, so do not add that.
//
// Messages that come while a batch is at work are the next batch. So the subscriber must deliver many
// messages before the first one is acknowledged. Ours does, with SubscriberConfig.Concurrency. With a
// subscriber that waits for each ack, every batch has one message.
func (s *Stack) Batch(fn BatchHandler) message.NoPublishHandlerFunc { return s.inner.Batch(fn) }
