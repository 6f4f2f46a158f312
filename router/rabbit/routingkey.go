package rabbit

import (
	"context"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// A consumer without Sekali relies on the route of a delivery in two ways. It may choose its work by the routing key, and
// it may retry by publishing to the delivery's exchange and routing key. The default exchange serves only one of them:
// the queue's name as the key hides the first key, and the first key alone leads to no queue. The first exchange would
// deliver to all its queues again.
//
// So such a redrive keeps its first key, and goes through a fanout exchange to which only its queue is bound. That
// exchange must outlast the redrive for the consumer's retries, so the broker deletes it only together with the queue.

// keepRoutingKeys gives the redrives among the marshaled messages their first routing keys. If a queue's exchange cannot
// be prepared, its later messages are not sent either, so that none passes another one.
func (p *Publisher) keepRoutingKeys(ctx context.Context, msgs []*message.Message, out []outgoing, errs []error) {
	prepared := make(map[string]error) // by queue; only for this call, because a queue can be deleted at any time
	for i, msg := range msgs {
		if errs[i] != nil || out[i].exchange != "" {
			continue
		}
		queue := out[i].key
		key, known := msg.Metadata[wire.HeaderRoutingKey]
		keeps := known && key != queue && letter.ResendOf(msg.Context()).KeepRoutingKey

		if _, tried := prepared[queue]; keeps && !tried {
			prepared[queue] = p.prepareRedriveExchange(ctx, queue)
		}
		errs[i] = prepared[queue]
		if keeps && errs[i] == nil {
			out[i], errs[i] = prepareMessage(wire.RedriveExchange(queue), key, out[i].Publishing)
		}
	}
}

// prepareRedriveExchange declares and binds a queue's redrive exchange. A user who may not do that can still use one that
// an administrator has made: if it lacks its binding, the broker returns the messages.
func (p *Publisher) prepareRedriveExchange(ctx context.Context, queue string) error {
	ctx, cancel := context.WithTimeout(ctx, p.config.Timeout)
	defer cancel()

	link := p.wire.conn.publish
	exchange := wire.RedriveExchange(queue)
	if _, err := link.declaredOn(ctx, queue, link.onIdleChannel); errors.Is(err, ErrNoQueue) {
		return fmt.Errorf("%w: %w", ErrUnroutable, err) // an exchange that was never bound would stay forever
	}

	err := link.onIdleChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		const durable, autoDelete = true, true
		if err := ch.ExchangeDeclare(exchange, amqp.ExchangeFanout, durable, autoDelete, false, false, nil); err != nil {
			return err
		}
		return ch.QueueBind(queue, "", exchange, false, nil)
	})
	denied := isCode(err, amqp.AccessRefused)
	switch {
	case err == nil, denied && link.findExchange(ctx, exchange) == nil:
		return nil
	case denied:
		return fmt.Errorf("%w: %w: a redrive needs exchange %q to keep its routing key. Give the user configure, write and "+
			"read on it and write on the queue, or create it as a durable auto-delete fanout exchange, bound to queue %q",
			ErrRefused, err, exchange, queue)
	case isCode(err, amqp.PreconditionFailed):
		return fmt.Errorf("%w: %w: delete exchange %q, so that the next redrive declares it", ErrRefused, err, exchange)
	case isCode(err, amqp.ResourceLocked):
		return fmt.Errorf("%w: %w: an exclusive queue cannot be bound to exchange %q", ErrRefused, err, exchange)
	}

	return fmt.Errorf("%w: declare exchange %q: %w", ErrNotSent, exchange, err)
}
