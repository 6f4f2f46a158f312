package outboxrow

import (
	"cmp"
	"context"
	"encoding/base64"
	"net/url"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// RetryName is the name of all delayed retries and deferred messages, so that Cancel does not find them by accident.
const RetryName = "sekali retry"

// Address gives the message of a row the context that leads it to a queue, if it is meant for one.
func Address(msg *message.Message, stored url.Values) {
	queue := msg.Metadata[wire.HeaderQueue]
	if queue == "" {
		return
	}

	ctx := letter.Resend{Queue: queue, Direct: stored.Has(Direct)}.In(context.Background())
	if d := ReadDelivery(cmp.Or(stored.Get(Deferred), stored.Get(Typed)), msg.Payload); d != nil {
		ctx = inbound.WithAMQP(ctx, d)
	}
	msg.SetContext(ctx)
}

// ReadDelivery reverses Delivery. It returns nil for an empty or damaged text.
func ReadDelivery(text string, payload []byte) *inbound.AMQP {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(raw) == 0 {
		return nil
	}
	held, err := letter.DecodeHeld(raw)
	if err != nil || held.Delivery == nil {
		return nil
	}
	held.Delivery.Body = payload

	return held.Delivery
}

// Delivery returns the value of Deferred or Typed for a delivery. Its body must become the payload of the row.
func Delivery(d inbound.AMQP) (string, error) {
	d.Body = nil
	raw, err := letter.Held{Delivery: &d}.Encode()

	return base64.RawURLEncoding.EncodeToString(raw), err
}
