package letter

import (
	"context"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// HasIncoming reports whether ctx belongs to one incoming message.
func HasIncoming(ctx context.Context) bool {
	in := inbound.From(ctx)
	return in.Arrival != nil || in.Metadata != nil
}

// Incoming returns a header of the message whose handler has this context, as text.
func Incoming(ctx context.Context, name string) string {
	if text := inbound.From(ctx).Metadata[name]; text != "" {
		return text
	}
	d, _ := broker.DeliveryOf(ctx)
	text, _ := Text(d.Headers[name])
	return text
}

// IncomingAnyCase is Incoming for a header that key rules find in any letter case.
func IncomingAnyCase(ctx context.Context, name string) string {
	if text := Incoming(ctx, name); text != "" {
		return text
	}

	for other, text := range inbound.From(ctx).Metadata {
		if strings.EqualFold(other, name) {
			return text
		}
	}
	if d, ok := broker.DeliveryOf(ctx); ok {
		for other := range d.Headers {
			if strings.EqualFold(other, name) {
				return Incoming(ctx, other)
			}
		}
	}
	return ""
}
