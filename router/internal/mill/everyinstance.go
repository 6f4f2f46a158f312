package mill

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
)

// A handler that refreshes a cache or feeds browsers must get each message on each instance. A claim would give the message to
// only one of them. So the router runs such a handler as it does without Sekali, with the messages of its own subscriber.

// everyInstanceKey marks the context of such a message.
type everyInstanceKey struct{}

func runsWithoutClaim(msg *message.Message) bool {
	return msg.Context().Value(everyInstanceKey{}) != nil
}

// runWithoutClaim subscribes, unless it has done so, and passes the messages to the router.
func (h *Handler) runWithoutClaim(values context.Context) error {
	if h.withoutClaim {
		return nil
	}

	ctx, cancel := context.WithCancel(values)
	messages, err := h.subscriber.Subscribe(ctx, h.Topic)
	if err != nil {
		cancel()
		return err
	}
	context.AfterFunc(h.wanted, cancel)

	// The router's channel must stay open until the last message is in it, so from now on only this goroutine closes it.
	closeProbes := h.end
	h.end = cancel
	h.withoutClaim = true
	go func() {
		defer closeProbes()
		for msg := range messages {
			msg.SetContext(context.WithValue(txn.WithEveryInstance(msg.Context()), everyInstanceKey{}, h))
			h.probes <- msg
		}
	}()

	return nil
}

// publishWithoutClaim sends at once what such a handler has returned.
func (h *Handler) publishWithoutClaim(topic string, msgs []*message.Message) error {
	for _, msg := range msgs {
		msg.SetContext(txn.WithAllowPool(msg.Context()))
	}

	return h.publisher.Publish(topic, msgs...)
}
