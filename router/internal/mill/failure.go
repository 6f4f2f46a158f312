package mill

import (
	"context"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A failure handler must run after the last try of Retry, and before PoisonQueue publishes the message. The Mark is inside
// both, and cannot know which try is the last. So the application puts a second mark between them, the FailureMark.

// FailureMark runs the failure handler for an error that the PoisonQueue around it would take.
func FailureMark(next message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		ctx := msg.Context()
		p, isOutside := ctx.Value(passKey{}).(*pass)
		if !isOutside || ctx.Value(attemptKey{}) != nil || p.handler.poisons == nil {
			return next(msg)
		}

		produced, err := next(msg)
		if err == nil || !p.handler.poisons(err) || p.giveUp() {
			return produced, err
		}

		return nil, nil
	}
}

// giveUp lets the failure handler run, and reports whether the handler's error still stands.
func (p *pass) giveUp() (stands bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.ended || p.shown == nil {
		return true
	}

	p.last = p.try(p.forTry(p.lastMessage, p.lastChain), true)
	if !p.last.MayBlameHandler {
		p.shown = nil
	}

	return p.shown != nil
}

// ExpectFailures prepares the consumer for a failure handler. It fails if a PoisonQueue would get the messages first.
func (c *Consumer) ExpectFailures() error {
	for _, h := range c.Handlers {
		if h.layout.LacksFailureMark {
			return fmt.Errorf("handler %q has OnFailure, which must run before its PoisonQueue gets the message: "+
				"add the middleware app.FailureMiddleware right after PoisonQueue, before Retry", h.Name)
		}

		poisons, known := h.layout.PoisonFilter(middleware.PoisonQueueWithFilter)
		if !known {
			return unexpected("the filter of its PoisonQueue is unknown")
		}
		h.poisons = poisons
	}

	return nil
}

var errFailureDropped = errors.New("a middleware has dropped the message without calling the failure handler")

// HandleFailure is Handle with fn in place of the handler.
func (c *Consumer) HandleFailure(ctx context.Context, msg *message.Message, fn message.NoPublishHandlerFunc) error {
	began, err := c.handle(ctx, msg, func(msg *message.Message) ([]*message.Message, error) { return nil, fn(msg) })
	if !began && (err == nil || errors.Is(err, errRetryDropped) || errors.Is(err, inbox.Skip)) {
		return errFailureDropped
	}

	return err
}
