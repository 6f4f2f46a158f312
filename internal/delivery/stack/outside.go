package stack

import (
	"bytes"
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Outside passes a copy of a message through the application's middleware outside the claim, as settle.Wrapped describes.
// try gets the message as that middleware has left it.
type Outside func(msg *message.Message, try func(passed *message.Message, givesUp bool) settle.Try) settle.Try

var _ settle.Wrapped = (*delivery)(nil)

// Around implements settle.Wrapped. The key, the fingerprint and the handler get the message that reaches the claim. Retries and
// dead letters keep the message that has arrived, because they pass through the middleware again.
func (d *delivery) Around(ctx context.Context, try func(ctx context.Context, givesUp bool) settle.Try) settle.Try {
	if err := d.Register(ctx); err != nil { // before the context has the names of the application's handler
		return settle.Try{Outcome: inbox.Failed, Err: err}
	}

	arrived := d.msg
	msg := arrived.Copy()
	msg.Payload = bytes.Clone(arrived.Payload)
	msg.SetContext(ctx)

	return d.stack.config.Outside(msg, func(passed *message.Message, givesUp bool) settle.Try {
		d.replaceMessage(passed)
		defer d.replaceMessage(arrived)

		return try(passed.Context(), givesUp)
	})
}

func (d *delivery) replaceMessage(msg *message.Message) {
	d.msg = msg
	d.scan = identity.Scan{}
}
