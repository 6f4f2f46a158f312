package letter

import (
	"context"
	"maps"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// IsReply reports whether topic is the reply address of the message that ctx handles.
func IsReply(ctx context.Context, topic string) bool {
	if topic == "" {
		return false
	}
	if d, ok := FromContext(ctx); ok {
		return d.Properties.ReplyTo == topic
	}
	return Incoming(ctx, "amqp-reply-to") == topic
}

// MarkReply returns metadata, with HeaderReply if a message to topic is a reply. The relay no longer has the request.
func MarkReply(ctx context.Context, topic string, metadata map[string]string) map[string]string {
	if !IsReply(ctx, topic) {
		return metadata
	}

	marked := map[string]string{wire.HeaderReply: topic}
	maps.Copy(marked, metadata)
	return marked
}
