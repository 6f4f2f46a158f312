package rabbit

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
)

// Peek returns the metadata of up to n messages at the head of a queue. They stay there, but each was delivered once
// more, which counts towards the queue's delivery limit. So a message near that limit is replaced by a copy at the end of
// the queue.
func (b *Broker) Peek(ctx context.Context, queue string, n int) ([]message.Metadata, error) {
	var head []message.Metadata // read only after a success: if ctx ends first, the call still writes it
	err := b.consume.onChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		var nearLimit []amqp.Delivery
		defer func() { b.sparePeeked(ch, queue, nearLimit) }() // only now, or the loop could read the copies

		for len(head) < n && ctx.Err() == nil {
			d, found, err := ch.Get(queue, false)
			if !found {
				return err
			}
			if isNearLimit(&d) {
				nearLimit = append(nearLimit, d)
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

func isNearLimit(d *amqp.Delivery) bool {
	return letter.ReturnsFor(&letter.Delivery{Redelivered: d.Redelivered, Headers: d.Headers}).NearLimit()
}

// sparePeeked renews deliveries that the closing of ch would return.
func (b *Broker) sparePeeked(ch *amqp.Channel, queue string, deliveries []amqp.Delivery) {
	var copies renewer
	for _, d := range deliveries {
		if copies.renew(b.Connection, ch, new(delivered(context.Background(), b.vhost, queue, &d)), diedOfLimit(&d)) {
			_ = d.Ack(false) // if the channel has closed, the message comes twice
		}
	}
}
