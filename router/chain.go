package router

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// arrival is a message of a Subscriber as it was before the user's middleware.
type arrival struct {
	ctx  context.Context
	uuid string
}

// outermost comes before all middleware that is added to Watermill().
func (o *others) outermost(h message.HandlerFunc) message.HandlerFunc {
	var ours, other bool
	var find sync.Once

	return func(msg *message.Message) ([]*message.Message, error) {
		ctx := msg.Context()
		find.Do(func() { // a handler has one queue
			other = bindingOf(ctx).stack != nil
			ours = other || slices.ContainsFunc(o.router.running, func(c consumer) bool {
				return c.queue == message.HandlerNameFromCtx(ctx)
			})
		})
		if !ours {
			return h(msg)
		}

		settlement := inbound.From(ctx).Settlement
		if settlement.ChecksAcks() {
			settlement.Chain.Claims.Store(true)
		}
		if other {
			o.arrivals.Store(msg, arrival{ctx, msg.UUID})
			defer o.arrivals.Delete(msg)
		}

		produced, err := h(msg)
		if !errors.Is(err, inbox.Skip) {
			return produced, err
		}
		if settlement.ChecksAcks() {
			settlement.Accounted.Store(true)
		}
		return nil, nil
	}
}

// middleware puts the stack of a queue around its handler.
func (o *others) middleware(h message.HandlerFunc) message.HandlerFunc {
	var wrap sync.Once
	var claimed message.HandlerFunc

	return func(msg *message.Message) ([]*message.Message, error) {
		if err := o.restoreContext(msg); err != nil {
			return nil, err
		}

		stack := bindingOf(msg.Context()).stack
		if stack == nil {
			return h(msg)
		}
		wrap.Do(func() { claimed = stack.Middleware(h) })
		return claimed(msg)
	}
}

// restoreContext brings back the values that middleware dropped when it replaced the context.
func (o *others) restoreContext(msg *message.Message) error {
	if message.HandlerNameFromCtx(msg.Context()) != "" {
		return nil
	}

	found, _ := o.arrivals.Load(msg)
	if a, ok := found.(arrival); ok {
		msg.SetContext(restored{msg.Context(), context.WithoutCancel(a.ctx)})
		return nil
	}

	for _, found := range o.arrivals.Range {
		if a, _ := found.(arrival); a.uuid == msg.UUID {
			return errors.New("middleware copied the message without its context, " +
				"so the handler would run without a claim: use msg.CopyWithContext()")
		}
	}
	return nil
}

// restored is a context that also has the values of the one that it replaced.
type restored struct {
	context.Context

	original context.Context
}

// Value implements context.Context.
func (r restored) Value(key any) any {
	if v := r.Context.Value(key); v != nil {
		return v
	}
	return r.original.Value(key)
}
