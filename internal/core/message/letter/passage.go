package letter

import (
	"context"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// The released API reaches these names through Delivery.
type (
	// Passage is an [inbound.Passage].
	Passage = inbound.Passage
	// Chain is an [inbound.Chain].
	Chain = inbound.Chain
)

// PassageOf returns the Passage of a message, or nil if its transport needs only the ack.
func PassageOf(ctx context.Context) *Passage {
	if d, ok := FromContext(ctx); ok && d.Passage != nil {
		return d.Passage
	}
	if s := inbound.From(ctx).Settlement; s != nil {
		return &s.Passage
	}

	return nil
}
