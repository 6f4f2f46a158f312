package mill

import (
	"context"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
)

// HasProcessor reports whether a handler of a consumer is a CQRS processor. Call it after Start.
func (h *Host) HasProcessor(consumer string) bool {
	c := h.consumers[consumer]
	return c != nil && slices.ContainsFunc(c.Handlers, func(handler *Handler) bool { return h.processors[handler.Name] })
}

// IsEventGroup reports whether the handler is a CQRS event group.
func (h *Handler) IsEventGroup() bool { return watermillcheck.IsEventGroup(h.fn) }

// offered is a context that equals no other.
type offered struct{ context.Context }

// noteIgnored runs inside the application's middleware, and sets txn.Tx.Ignored. A processor replaces the context of each
// message that it passes to a handler, for cqrs.OriginalMessageFromCtx.
func (h *Host) noteIgnored(next message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		ctx := msg.Context()
		tx := txn.From(ctx)
		if tx == nil || !h.processors[message.HandlerNameFromCtx(ctx)] {
			return next(msg)
		}

		given := &offered{ctx}
		if tx.Trial { // a handler stops at its first statement or request
			ended, cancel := context.WithCancel(ctx)
			cancel()
			given = &offered{ended}
		}

		msg.SetContext(given)
		produced, err := next(msg)
		if err == nil && msg.Context() == given {
			tx.Ignored.Store(true)
			msg.SetContext(ctx)
		}

		return produced, err
	}
}
