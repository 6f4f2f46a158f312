package stack

import (
	"context"
	"slices"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
)

// BatchHandler handles many messages in one transaction, which has the claims of all of them.
type BatchHandler = func(ctx context.Context, msgs []*message.Message) error

// Batch returns a handler that settles its messages in batches.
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
