package mill

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
)

// HasProcessor reports whether one of the consumer's handlers is a CQRS processor.
func (c *Consumer) HasProcessor() bool {
	return slices.ContainsFunc(c.Handlers, func(h *Handler) bool { return h.isProcessor })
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
	m.used.Store(true)
	return m.Context.Value(key)
}

// callProcessor is call for a CQRS processor. It sets txn.Tx.Ignored, and marks the errors of the marshaler.
func (a *attempt) callProcessor(fn message.HandlerFunc, msg *message.Message) ([]*message.Message, error) {
	ctx := msg.Context()
	tx := txn.From(ctx) // nil in a call
	marker := &markerContext{Context: ctx}
	if tx != nil && tx.Trial { // a handler stops at its first statement or request
		ended, cancel := context.WithCancel(ctx)
		cancel()
		marker.Context = ended
	}

	msg.SetContext(marker)
	produced, err := a.call(fn, msg)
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
