package rabbit

import (
	"context"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/settle"
)

// ordered returns the func of Handle for a consumer that has an Order.
func (l *loop) ordered(fn func(ctx context.Context, d amqp.Delivery) error) (func(amqp.Delivery), error) {
	sequencer, err := l.settler.Bind(l.ctx, l.config.Order, settle.Ordered{Consumer: l.config.Consumer, Release: l.release})
	if err != nil {
		return nil, err
	}

	return func(d amqp.Delivery) {
		if d.Acknowledger != nil {
			h := &holdable{plain: l.plain(d), fn: fn}
			sequencer.Settle(&h.message, &h.message.Delivery, h)
		}
	}, nil
}

// release sends held messages back to the queue.
func (l *loop) release(ctx context.Context, held []letter.Held) []error {
	msgs := make([]*message.Message, len(held))
	for i, h := range held {
		released, metadata := h.Release(ctx, l.config.Queue)
		msgs[i] = message.NewMessageWithContext(released, h.UUID, h.Payload)
		msgs[i].Metadata = metadata
	}
	return l.letters.PublishEach(ctx, l.config.Queue, msgs...)
}

// holdable is a delivery of an ordered consumer.
type holdable struct {
	*plain

	fn    func(ctx context.Context, d amqp.Delivery) error
	acked atomic.Bool // a parked delivery is settled after SettleInTurn has returned
}

// Held implements settle.Holdable.
func (h *holdable) Held() letter.Held {
	return letter.Held{UUID: h.d.MessageId, Payload: h.d.Body, Delivery: &h.message.AMQP}
}

// Revive implements settle.Holdable.
func (h *holdable) Revive(held letter.Held) (settle.Holdable, error) {
	on := held.Delivery
	if on == nil {
		return nil, letter.ErrOtherTransport
	}
	headers, _, err := toWire(on.Headers)
	if err != nil {
		return nil, err
	}

	p := on.Properties
	return &holdable{fn: h.fn, plain: h.loop.plain(amqp.Delivery{
		Headers: headers, Body: on.Body, Exchange: on.Exchange, RoutingKey: on.RoutingKey, ConsumerTag: h.d.ConsumerTag,
		ContentType: p.ContentType, ContentEncoding: p.ContentEncoding, DeliveryMode: p.DeliveryMode, Priority: p.Priority,
		CorrelationId: p.CorrelationID, ReplyTo: p.ReplyTo, Expiration: p.Expiration, MessageId: p.MessageID,
		Timestamp: p.Timestamp, Type: p.Type, UserId: p.UserID, AppId: p.AppID,
	})}, nil
}

// SettleInTurn implements settle.Holdable.
func (h *holdable) SettleInTurn(t settle.Turn) bool {
	handle := func(ctx context.Context) error { return h.fn(ctx, h.forHandler()) }
	h.settler.Delivery(&h.message, h.config.Consumer, &h.message.Delivery, h, handle).SettleInTurn(t)
	return h.acked.Load()
}

// Settle implements settle.Message.
func (h *holdable) Settle(ack bool) {
	h.acked.Store(ack)
	if h.d.Acknowledger == nil {
		h.parking.leave(&h.spot)
		return
	}
	h.plain.Settle(ack)
}
