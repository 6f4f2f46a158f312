package mill

import (
	"context"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/responses"
)

// asIsKey marks a stored event on its way through the application's publisher decorators, which pass on only messages.
type asIsKey struct{}

// Republish writes the events that the middleware of 44de440e has stored to the outbox, in the transaction of ctx. Their readers
// may have processed them, so each keeps its UUID and its metadata, and gets no other key.
func (c *Consumer) Republish(ctx context.Context, events []responses.Event) error {
	from, err := c.arrivalOf(ctx)
	if err != nil {
		return err
	}
	h := from.handler
	ctx = context.WithValue(layered{Context: ctx, before: h.names, after: context.Background()}, asIsKey{}, true)

	for _, e := range events {
		msg := message.NewMessageWithContext(ctx, e.UUID, e.Payload)
		for name, value := range e.Metadata {
			msg.Metadata.Set(name, string(value))
		}

		switch {
		case !e.Returned:
			err = h.outboxed.all.storeAsIs(e.Publisher, e.Topic, msg)
		case h.publishes():
			err = h.publisher.Publish(message.PublishTopicFromCtx(h.names), msg)
		default:
			err = fmt.Errorf("handler %q has returned it, but has no publisher now: add the handler with AddHandler", h.Name)
		}
		if err != nil {
			return fmt.Errorf("event %q: %w", e.UUID, err)
		}
	}

	return nil
}

func (p *Publishers) storeAsIs(publisher, topic string, msgs ...*message.Message) error {
	var errs []error
	for _, msg := range msgs {
		named := msg.CopyWithContext()
		named.Metadata.Set(wire.HeaderSendPublisher, publisher)
		errs = append(errs, outboxlink.Of(p.outbox).PublishAsIs(topic, named))
	}

	return errors.Join(errs...)
}
