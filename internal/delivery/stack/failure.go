package stack

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
)

// FailureHandlers returns the failure handler of a message whose handler has failed for good, or nil. The result runs inside
// the claim, and gets the message as a handler would.
type FailureHandlers func(arrived *message.Message, cause error) message.NoPublishHandlerFunc

var _ settle.Failing = (*delivery)(nil)

// FailureHandler implements settle.Failing.
func (d *delivery) FailureHandler(cause error) settle.Handler {
	if d.stack == nil || d.stack.config.FailureHandlers == nil {
		return nil
	}
	fn := d.stack.config.FailureHandlers(d.msg, cause)
	if fn == nil {
		return nil
	}

	return func(ctx context.Context) error {
		if err := d.lockLane(ctx); err != nil {
			return err
		}
		return fn(d.forHandler(ctx))
	}
}
