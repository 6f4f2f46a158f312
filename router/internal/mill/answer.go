package mill

import (
	"github.com/ThreeDotsLabs/watermill/message"
)

// PublishAnswer publishes the answer of a call that a search or an operator has given, as if the handler had returned it.
func (c *Consumer) PublishAnswer(answer *message.Message) error {
	ctx := answer.Context()
	from, err := c.arrivalOf(ctx)
	if err != nil {
		return err
	}

	h := from.handler
	if h.publishes() {
		return (&attempt{handler: h, logger: c.logger}).publish(ctx, []*message.Message{answer})
	}
	if len(answer.Payload) > 0 {
		c.logger.ErrorContext(ctx, "the answer of a call is not published, because its handler has no topic for it: "+
			"add the handler with AddHandler, and return the answer", "handler", h.Name, "uuid", answer.UUID)
	}

	return nil
}
