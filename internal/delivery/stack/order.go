package stack

import (
	"cmp"
	"context"
	"maps"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// StartOrder registers the consumer of a queue, and releases its held messages until ctx ends. Without an Order, it does
// nothing.
func (s *Stack) StartOrder(ctx context.Context, queue string) error {
	if s.config.Order == nil {
		return nil
	}
	if err := s.Register(ctx, queue); err != nil {
		return err
	}

	consumer := cmp.Or(s.config.Consumer, queue)
	release := func(ctx context.Context, held []letter.Held) []error {
		msgs := make([]*message.Message, len(held))
		for i, h := range held {
			released, metadata := h.Release(ctx, queue)
			msgs[i] = message.NewMessageWithContext(released, h.UUID, h.Payload)
			maps.Copy(msgs[i].Metadata, metadata)
			markHeld(s.settler.Gate(), msgs[i])
			noteReleased(s.settler.Gate(), consumer, h)
			copyid.Renew(msgs[i])
		}
		return s.letters.PublishEach(letter.ToQueue(ctx, queue), queue, msgs...)
	}

	sequencer, err := s.settler.Bind(ctx, s.config.Order, settle.Ordered{Consumer: consumer, Release: release})
	if err == nil {
		s.ordered.Store(consumer, sequencer)
	}
	return err
}

// settleOrdered settles a delivery of a stack that has an Order.
func (s *Stack) settleOrdered(ctx context.Context, consumer string, d *delivery) {
	found, _ := s.ordered.Load(consumer)
	if sequencer, ok := found.(settle.Sequencer); ok && d.handler.fn != nil {
		sequencer.Settle(ctx, holdable{d, consumer})
		return
	}

	s.settler.Delivery(ctx, consumer, d.in, d, func(context.Context) error {
		if d.handler.fn == nil {
			return driver.ConfigErrorf("handle", "%w", settle.ErrOrderedBatch)
		}
		return driver.ConfigErrorf("handle", "consumer %q has an Order: call Stack.StartOrder before the router runs", consumer)
	}).Settle()
}

// holdable is a delivery of an ordered consumer.
type holdable struct {
	*delivery

	consumer string
}

// Held implements settle.Holdable.
func (h holdable) Held() letter.Held {
	metadata := letter.Copy(h.msg).Metadata
	if h.in.Ported() { // see broker.SetDelivery
		metadata[wire.HeaderQueue], metadata[wire.HeaderRoutingKey] = h.in.Arrival.Queue, h.in.Arrival.Route
	}
	return letter.Held{UUID: h.msg.UUID, Metadata: metadata, Payload: h.msg.Payload, Delivery: h.in.AMQP}
}

// Revive implements settle.Holdable.
func (h holdable) Revive(held letter.Held) (settle.Holdable, error) {
	if known, _ := h.handler.gate.Known(); !known.Phase.Admits(true) {
		return nil, known.Phase.Err()
	}

	ctx := h.msg.Context()
	carrier := h.in.AMQP
	typed := carrier != nil
	if typed != (held.Delivery != nil) || typed && len(held.Metadata) == 0 {
		return nil, letter.ErrOtherTransport
	}
	if typed {
		on := *held.Delivery
		on.Until = carrier.Until
		on.VirtualHost = carrier.VirtualHost
		on.Queue = carrier.Queue
		ctx = inbound.WithAMQP(ctx, &on)
	}

	msg := message.NewMessageWithContext(ctx, held.UUID, held.Payload)
	msg.Metadata = held.Metadata
	markHeld(h.handler.gate, msg)
	if on := h.in.Arrival; h.in.Ported() { // its headers and its route are the carrier's
		broker.SetDelivery(msg, broker.Delivery{Broker: on.Broker, Queue: on.Queue, Stopping: on.Stopping})
	}
	revived := &delivery{config: h.config, msg: msg, in: inbound.From(msg.Context()), handler: h.handler, stack: h.stack}
	return holdable{revived, h.consumer}, nil
}

// SettleInTurn implements settle.Holdable.
func (h holdable) SettleInTurn(t settle.Turn) bool {
	ctx, cancel := letter.UntilStopping(h.msg.Context())
	defer cancel()

	h.stack.settler.Delivery(ctx, h.consumer, h.in, h.delivery, h.handle).SettleInTurn(t)
	return h.acked
}
