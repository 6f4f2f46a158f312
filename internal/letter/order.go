package letter

import (
	"context"
	"errors"
)

// Headers of ordered messages. Producers write them, so they do not have the Prefix.
const (
	HeaderGroup  = "sekali_group"
	HeaderNumber = "sekali_number"
	HeaderStream = "sekali_stream"
	// HeaderCounter names the counter that gave the number.
	HeaderCounter = "sekali_counter"
	// HeaderCounted is the event_id that the outbox numbered. With another one, HeaderCounter does not count: the outbox
	// of an older release has given a forwarded copy a number of its own, and left both headers.
	HeaderCounted = "sekali_counted"
)

// Held is a message that waits for its turn outside of the broker.
type Held struct {
	UUID     string
	Metadata map[string]string
	Payload  []byte
	// Delivery is nil unless the message came from our AMQP transport.
	Delivery *Delivery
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

	texts := h.Delivery.Texts()
	texts[HeaderQueue], texts[HeaderExchange], texts[HeaderRoutingKey] = h.Delivery.Origin()
	for name, text := range h.Metadata {
		if !Ours(name) {
			texts[name] = text
		}
	}
	return WithDelivery(ctx, h.Delivery), texts
}
