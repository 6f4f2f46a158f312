package service

import (
	"context"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/router/internal/mill"
)

// FailureHandler runs in place of making a dead letter, see [Topic.OnFailure].
type FailureHandler struct {
	decodes func(msg *message.Message) bool
	run     func(ctx context.Context, msg *message.Message, cause error) error
}

// OnFailure returns a value for Options.OnFailure. fn gets a message that has failed for good, and the handler's last error:
// after its last attempt, after [Permanent], or when its time for [NotYet] is over. Use it to cancel an order whose payment
// has died.
//
// fn runs as a handler does: in the transaction of the message's claim, and inside the handler's middleware. If it returns nil,
// its writes and events commit once, the lane goes on, and a duplicate is skipped. After [Skip], the message is dropped. After
// another error, the message becomes a dead letter with both errors. If several handlers match the message, fn replaces only
// its own, and the others run again.
//
// fn never gets a message that needs an operator: one with an unreadable body, a conflict, one that has crashed the process,
// or a call that may have taken effect, unless it has MayRepeat. Nor does it get a redrive that had only one attempt. The
// circuit breaker counts each message as a dead letter, so a bad deploy cannot cancel all orders at once.
//
// For a Watermill handler, the Topic needs only its Codec, and Topic[[]byte] passes the raw payload. With a PoisonQueue, also
// add [App.FailureMiddleware].
func (t Topic[T]) OnFailure(fn func(ctx context.Context, v T, err error) error) *FailureHandler {
	if fn == nil {
		return nil
	}

	return &FailureHandler{
		decodes: func(msg *message.Message) bool {
			_, err := t.decode(msg)
			return err == nil
		},
		run: func(ctx context.Context, msg *message.Message, cause error) error {
			v, err := t.decode(msg)
			if err != nil {
				return err
			}
			return fn(ctx, v, cause)
		},
	}
}

// FailureMiddleware runs the Options.OnFailure of a Watermill handler before PoisonQueue gets the message. Add it to the router
// right after PoisonQueue, before Retry. Only a message on which the failure handler fails, too, is then poisoned.
func (a *App) FailureMiddleware(next message.HandlerFunc) message.HandlerFunc {
	return mill.FailureMark(next)
}

// inRouter returns the failure handler of a Watermill consumer, which runs inside the router's middleware. f may be nil.
func (f *FailureHandler) inRouter(c *mill.Consumer) (*FailureHandler, error) {
	if f == nil {
		return nil, nil //nolint:nilnil // the consumer has none
	}

	run := func(ctx context.Context, msg *message.Message, cause error) error {
		return c.HandleFailure(ctx, msg, func(msg *message.Message) error { return f.run(msg.Context(), msg, cause) })
	}

	return &FailureHandler{decodes: f.decodes, run: run}, c.ExpectFailures()
}

// handlerError is the error of one of several handlers of a message. The topic has no quotes, or operators would see "#" in
// its place, as they do for all quoted values.
type handlerError struct {
	handler *handler
	err     error
}

func (e *handlerError) Error() string {
	return fmt.Sprintf("the handler of %s: %s", e.handler.topic, e.err)
}

func (e *handlerError) Unwrap() error { return e.err }

// failureHandler implements stack.FailureHandlers. An error that names no handler, such as a timeout, counts for all of them.
func (q *queue) failureHandler(arrived *message.Message, cause error) message.NoPublishHandlerFunc {
	lead, err := q.accept(arrived)
	if err != nil {
		return nil
	}
	blamed, isBlamed := errors.AsType[*handlerError](cause)

	handlers := q.severalHandlers(arrived)
	if handlers == nil {
		handlers = []*handler{lead}
	}

	var replaced bool
	for i, h := range handlers {
		if h.onFailure == nil || isBlamed && blamed.handler != h || !h.onFailure.decodes(arrived) {
			continue
		}

		standIn := *h
		standIn.Run = func(ctx context.Context, msgs []*message.Message) error { return h.RunFailure(ctx, msgs[0], cause) }
		handlers[i] = &standIn
		replaced = true
	}
	if !replaced {
		return nil
	}

	return func(msg *message.Message) error {
		ctx := msg.Context()
		if len(handlers) > 1 {
			return q.runEach(ctx, handlers, msg)
		}
		return q.enter(ctx, handlers[0])(ctx, []*message.Message{msg})
	}
}
