package kafka

import (
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The Kafka binding of CloudEvents has the content type in headerContentType, and Sekali's metadata has it in
// metadataContentType. A CloudEvent is sent with both.
const (
	headerContentType   = "content-type"
	metadataContentType = "amqp-content-type"
)

// missingContentType returns the value of headerContentType that a CloudEvent lacks, and "" for any other message.
func missingContentType(metadata message.Metadata) string {
	if _, set := metadata[headerContentType]; set {
		return ""
	}

	contentType := metadata[metadataContentType]
	structured := strings.HasPrefix(strings.ToLower(contentType), "application/cloudevents")
	if structured || metadata["ce_specversion"] != "" {
		return contentType
	}

	return ""
}

// hasAddedContentType reports whether recordOf has added the header, which then stands before the UUID. Handlers do not
// get such a header: a stored fingerprint may cover all metadata of a copy that was sent without it.
func hasAddedContentType(r *kgo.Record, metadata message.Metadata) bool {
	beforeUUID := len(r.Headers) > 1 && r.Headers[0].Key == headerContentType && r.Headers[1].Key == headerUUID
	return beforeUUID && metadata[headerContentType] == metadata[metadataContentType]
}
