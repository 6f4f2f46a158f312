package middleware

import (
	"context"
	"slices"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/settle"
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
func (s *Stack) Batch(fn BatchHandler) message.NoPublishHandlerFunc {
	var mu sync.Mutex
	handlers := make(map[string]message.HandlerFunc) // by name: a batch has the messages of one consumer
	return func(msg *message.Message) error {
		name := message.HandlerNameFromCtx(msg.Context())
		mu.Lock()
		h := handlers[name]
		if h == nil {
			h = s.batch(fn)
			handlers[name] = h
		}
		mu.Unlock()
		_, err := h(msg)
		return err
	}
}

func (s *Stack) batch(fn BatchHandler) message.HandlerFunc {
	batcher := settle.NewBatcher(s.settler, func(ctx context.Context, ds []*delivery, each []context.Context) error {
		msgs := make([]*message.Message, len(ds))
		for i, d := range ds {
			msgs[i] = d.forHandler(each[i])
		}
		err := fn(ctx, slices.Clone(msgs)) // it may sort or filter them in place
		return withNacks(err, msgs)
	})
	if by := s.config.BatchBy; by != nil {
		batcher.Partition = func(d *delivery) string { return by(d.msg) }
	}

	return s.wrap(nil, batcher)
}
