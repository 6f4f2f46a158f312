package rabbit

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"
)

// Peek returns the metadata of up to n messages at the head of a queue. They stay there, but each was delivered once
// more, which counts towards the queue's delivery limit.
func (b *Broker) Peek(ctx context.Context, queue string, n int) ([]message.Metadata, error) {
	var head []message.Metadata // read only after a success: if ctx ends first, the call still writes it
	err := b.consume.onChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		for len(head) < n && ctx.Err() == nil {
			d, found, err := ch.Get(queue, false)
			if !found {
				return err
			}
			msg, _ := DefaultMarshaler{}.Unmarshal(d) // it never fails
			head = append(head, msg.Metadata)
		}
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}

	return head, nil
}
