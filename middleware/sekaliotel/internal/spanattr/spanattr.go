// Package spanattr has the attributes that name a message in its span. They may be personal data, and have too many values
// for a metric.
package spanattr

import (
	"strings"

	"go.opentelemetry.io/otel/attribute"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Of returns the consumer and the key of a message, and its type and lane if it has them.
func Of(c inbox.Claim) []attribute.KeyValue {
	all := []attribute.KeyValue{text("sekali.consumer", c.Consumer), text("sekali.key", c.Key)}
	if c.Type != "" {
		all = append(all, text("sekali.type", c.Type))
	}
	if c.Lane != "" {
		all = append(all, text("sekali.lane", c.Lane))
	}
	return all
}

// text replaces invalid UTF-8, for which OTLP drops a whole batch.
func text(name, value string) attribute.KeyValue {
	return attribute.String(name, strings.ToValidUTF8(value, "\uFFFD"))
}
