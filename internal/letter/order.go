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
)

// Held is a message that waits for its turn outside of the broker.
type Held struct {
	UUID     string
	Metadata map[string]string
	Payload  []byte
	// Delivery is nil unless the message came from our AMQP transport.
	Delivery *Delivery
}

// ErrOtherTransport means that a held message must go through the queue to get the form that the handler needs.
var ErrOtherTransport = errors.New("the message was held by another transport")

type releasedKey struct{}

// Release returns the context and the metadata with which the message goes back to its queue.
func (h Held) Release(ctx context.Context, queue string) (context.Context, map[string]string) {
	ctx = context.WithValue(ToQueue(ctx, queue), releasedKey{}, true)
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

// IsReleased reports whether ctx comes from Release.
func IsReleased(ctx context.Context) bool { return ctx.Value(releasedKey{}) != nil }
