package letter

import (
	"cmp"
	"context"
	"maps"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Passed returns the headers that the messages of a handler take over from the message that it
// handles: the trace context, and the correlation id. The first message of a chain has none, so key
// becomes the correlation id: pass a result of CauseKey. There are none outside of a handler.
func Passed(ctx context.Context, key string) map[string]string {
	passed := make(map[string]string)
	for _, name := range [...]string{wire.HeaderCorrelation, "traceparent", "tracestate", "baggage"} {
		passed[name] = Incoming(ctx, name)
	}
	if in := inbound.From(ctx); in.AMQP != nil {
		key = cmp.Or(in.AMQP.Properties.CorrelationID, key)
	} else if in.Ported() {
		key = cmp.Or(Incoming(ctx, wire.MetadataCorrelation), key)
	}
	passed[wire.HeaderCorrelation] = cmp.Or(passed[wire.HeaderCorrelation], key)

	maps.DeleteFunc(passed, func(_, value string) bool { return value == "" })
	return passed
}

// CauseKey returns the form in which the messages of a handler may show the stored key of its claim. A producer's event_id
// is made to be sent. Any other key may be personal data, so it is hashed.
func CauseKey(ctx context.Context, key string) string {
	id := IncomingAnyCase(ctx, "event_id")
	if id != "" && (key == id || wire.TrimRedriveSuffix(key) == id) {
		return key
	}

	return wire.HashKey(key)
}
