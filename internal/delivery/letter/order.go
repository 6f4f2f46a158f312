package letter

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Held is a message that waits for its turn outside of the broker.
type Held struct {
	UUID     string
	Metadata map[string]string
	Payload  []byte
	// Delivery is nil unless the message came from our AMQP transport.
	Delivery *inbound.AMQP
	// Duplicate: it was processed before, and waits only to use up its number.
	Duplicate bool
}

// Header returns a header as text.
func (h Held) Header(name string) string {
	if h.Delivery == nil {
		return h.Metadata[name]
	}

	text, _ := Text(h.Delivery.Headers[name])
	return text
}

// ErrOtherTransport means that a held message must go through the queue to get the form that the handler needs.
var ErrOtherTransport = errors.New("the message was held by another transport")

// Release returns the context and the metadata with which the message goes back to its queue.
func (h Held) Release(ctx context.Context, queue string) (context.Context, map[string]string) {
	r := ResendOf(ctx)
	r.Queue, r.Released = queue, true
	ctx = r.In(ctx)
	if h.Delivery == nil {
		return ctx, h.Metadata
	}

	texts := Texts(h.Delivery)
	texts[wire.HeaderQueue], texts[wire.HeaderExchange], texts[wire.HeaderRoutingKey] = h.Delivery.Origin()
	for name, text := range h.Metadata {
		if !wire.Ours(name) {
			texts[name] = text
		}
	}
	return inbound.WithAMQP(ctx, h.Delivery), texts
}
