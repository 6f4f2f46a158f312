package mill

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Handle runs a handler with the middleware that is inside its claim, and writes what they return to the outbox.
// began reports whether the message reached the handler.
func (c *Consumer) Handle(ctx context.Context, msg *message.Message) (began bool, err error) {
	return c.handle(ctx, msg, nil)
}

// handle calls instead in place of the handler, unless it is nil.
func (c *Consumer) handle(ctx context.Context, msg *message.Message, instead message.HandlerFunc) (began bool, err error) {
	from, err := c.arrivalOf(ctx)
	if err != nil {
		return false, err
	}
	h := from.handler
	if msg.Metadata[wire.HeaderUnreadable] != "" {
		return false, h.requeue(ctx, msg)
	}

	ctx = c.handlerContext(ctx, from, msg)
	delete(msg.Metadata, wire.HeaderLaneValues) // the handler may copy the metadata to a publisher without the outbox
	isRetry := from.ran.Load() || inbox.Attempt(ctx) > 1 || msg.Metadata[wire.HeaderRedrive] != "" ||
		msg.Metadata[wire.HeaderPendingSince] != ""

	a := &attempt{handler: h, instead: instead, logger: c.logger}
	running, cancel := context.WithCancelCause(context.WithValue(ctx, attemptKey{}, a))
	defer cancel(nil)
	a.cancel = cancel

	chain := h.chain
	inner, hasOutside := ctx.Value(innerChainKey{}).(*innerChain)
	if hasOutside && instead != nil {
		inner = inner.again()
	}
	if hasOutside {
		chain = inner.call
	}

	msg.SetContext(running)
	produced, err := chain(msg)
	began, err = a.end(err)
	if err == nil && isNacked(msg) {
		err = errNacked
	}

	if began {
		from.ran.Store(true)
	} else if err == nil {
		err = a.checkDrop(running, isRetry)
	}
	if err != nil {
		return began, err
	}
	if hasOutside && inner.standsIn {
		return false, inbox.Skip
	}

	return began, a.publish(ctx, produced)
}

func isNacked(msg *message.Message) bool {
	select {
	case <-msg.Nacked():
		return true
	default:
		return false
	}
}

var (
	errNacked      = errors.New("the handler or a middleware called Nack: return an error instead, so that the cause is recorded")
	errCalledAgain = errors.New("a middleware called the handler twice in one transaction: remove it")
	errNotAwaited  = errors.New("a middleware returned before the handler did: wait for the handler")
)

// attempt is one pass through the application's middleware, inside a claim. The middleware sees errors and returned
// messages as it does without Sekali. But it can neither repeat the handler, nor turn its error into a commit.
type attempt struct {
	handler *Handler
	instead message.HandlerFunc // the failure handler; nil in an ordinary run
	logger  *slog.Logger
	cancel  context.CancelCauseFunc
	failure atomic.Pointer[error] // the first one

	began, returned atomic.Bool
	refused         atomic.Bool // a write of the handler lacked its transaction
	dropped         atomic.Bool // the middleware has returned nil without calling the handler
}

// attemptKey is the context key under which an attempt passes through the middleware, which has no other argument.
type attemptKey struct{}

// guard returns the innermost middleware of the handlers that have its number. It lets the messages of the others pass.
func guard(number int) message.HandlerMiddleware {
	return func(fn message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			a, ok := msg.Context().Value(attemptKey{}).(*attempt)
			switch {
			case ok && a.handler.guard != number, !ok && mayPassGuard(msg, number):
				return fn(msg)
			case !ok:
				join.NoteRefusal() // fails the run, even if a middleware hides this error
				return nil, errLostContext
			case a.instead != nil:
				return a.call(a.instead, msg)
			case a.handler.isProcessor:
				return a.callProcessor(fn, msg)
			}

			return a.call(fn, msg)
		}
	}
}

// mayPassGuard reports whether a message without a transaction needs none, or has its Mark and its own guard still ahead.
func mayPassGuard(msg *message.Message, number int) bool {
	p, isOutside := msg.Context().Value(passKey{}).(*pass)
	return runsWithoutClaim(msg) || isOutside && p.handler.guard != number
}

var errLostContext = inbox.Permanent(errors.New("a middleware has replaced the context with the transaction: " +
	"derive the new context from msg.Context(), and copy a message with CopyWithContext"))

func (a *attempt) call(fn message.HandlerFunc, msg *message.Message) ([]*message.Message, error) {
	if a.began.Swap(true) {
		a.fail(errCalledAgain)
		if a.dropped.Load() {
			a.handler.drops.noteLateCall(a.logger, a.handler.Name, msg.UUID)
		}
		return nil, *a.failure.Load()
	}

	defer func() {
		if v := recover(); v != nil {
			a.fail(fmt.Errorf("panic: %v\n%s", v, debug.Stack()))
			panic(v)
		}
	}()

	mark := join.RefusalMark()
	produced, err := fn(msg)
	if err != nil {
		a.fail(err)
	}
	a.refused.Store(join.RefusedSince(mark))
	a.returned.Store(true)

	return produced, err
}

// fail also ends the message's context, so that Watermill's Retry does not wait inside the transaction.
func (a *attempt) fail(err error) {
	a.failure.CompareAndSwap(nil, &err)
	a.cancel(err)
}

// end returns the result of the attempt, given the result of the outermost middleware. No handler begins afterwards.
func (a *attempt) end(outer error) (began bool, err error) {
	began = a.began.Swap(true)
	if began && !a.returned.Load() {
		a.fail(errNotAwaited)
	}
	if a.refused.Load() {
		join.NoteRefusal() // a middleware may have called the handler on another goroutine
	}

	failure := a.failure.Load()
	switch {
	case failure == nil || !began:
		return began, outer
	case errors.Is(outer, context.Canceled):
		return began, *failure
	case outer == nil:
		return began, fmt.Errorf("%w (a middleware returned nil for this error: return it, or service.Skip)", *failure)
	default:
		return began, outer
	}
}

// publish passes returned messages through the application's publisher decorators to the outbox.
func (a *attempt) publish(ctx context.Context, produced []*message.Message) error {
	h := a.handler
	if len(produced) == 0 {
		return nil
	}
	if !h.publishes() {
		return message.ErrOutputInNoPublisherHandler
	}

	copies := make([]*message.Message, len(produced)) // the handler may return the same messages again
	for i, msg := range produced {
		copies[i] = msg.Copy()
		copies[i].SetContext(a.contextOfReturned(ctx, msg.Context()))
	}

	return h.publisher.Publish(message.PublishTopicFromCtx(h.names), copies...)
}
