package letter

import (
	"context"
	"strings"

	"github.com/sekali-mq/sekali/internal/inbound"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Headers that the outbox gives the messages of a handler. They lack Prefix, because they belong to the event: every
// marshaler, retry and redrive keeps them.
const (
	// HeaderCauseConsumer and HeaderCauseKey name the claim whose handler published the message. The key is in
	// stored form.
	HeaderCauseConsumer = "sekali_cause_consumer"
	HeaderCauseKey      = "sekali_cause_key"
	// HeaderCausePath has the causes before that one, see Lineage.
	HeaderCausePath = "sekali_cause_path"
	// HeaderInherited is the event_id that was replaced because the incoming message had it.
	HeaderInherited = "sekali_inherited_id"
)

// HeaderSendExpiration tells the marshaler that the sender chose this expiration, in milliseconds.
const HeaderSendExpiration = Prefix + "send-expiration"

// HeaderMandatory tells the publisher that AllowUnroutable does not apply to this message.
const HeaderMandatory = Prefix + "mandatory"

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
