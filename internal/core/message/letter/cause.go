package letter

import (
	"context"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/middleware/broker"
)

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
