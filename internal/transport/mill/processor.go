package mill

import (
	"context"
	"slices"
	"sync/atomic"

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

// markerContext shows what a CQRS processor did with a message. If it has dispatched the message, it has replaced the
// context, for cqrs.OriginalMessageFromCtx. If no one has used the context, the processor's handler has done no I/O.
type markerContext struct {
	context.Context

	used atomic.Bool
}

// Done implements context.Context.
func (m *markerContext) Done() <-chan struct{} {
	m.used.Store(true)
	return m.Context.Done()
}

// Value implements context.Context.
func (m *markerContext) Value(key any) any {
	if _, isGuard := key.(attemptKey); !isGuard {
		m.used.Store(true)
	}
	return m.Context.Value(key)
}

// watchProcessor runs inside the application's middleware. It sets txn.Tx.Ignored, and marks the errors of the marshaler.
func (h *Host) watchProcessor(next message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		ctx := msg.Context()
		if !h.processors[message.HandlerNameFromCtx(ctx)] {
			return next(msg)
		}

		tx := txn.From(ctx) // nil in a call
		marker := &markerContext{Context: ctx}
		if tx != nil && tx.Trial { // a handler stops at its first statement or request
			ended, cancel := context.WithCancel(ctx)
			cancel()
			marker.Context = ended
		}

		msg.SetContext(marker)
		produced, err := next(msg)
		dispatched := msg.Context() != marker
		if err == nil && !dispatched && tx != nil {
			tx.Ignored.Store(true)
			msg.SetContext(ctx)
		}
		if err != nil && !marker.used.Load() && isMarshalerError(err, msg.Payload) {
			err = undecodableError{err}
		}

		return produced, err
	}
}
