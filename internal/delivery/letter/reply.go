package letter

import (
	"cmp"
	"context"
	"maps"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// replyAddress returns where the sender of the message that ctx handles expects a reply, or "".
func replyAddress(ctx context.Context) string {
	if d, ok := inbound.AMQPOf(ctx); ok {
		return d.Properties.ReplyTo
	}
	return Incoming(ctx, wire.MetadataReplyTo)
}

// IsReply reports whether topic is the reply address of the message that ctx handles.
func IsReply(ctx context.Context, topic string) bool {
	return topic != "" && replyAddress(ctx) == topic
}

// ReplyHeaders returns the headers by which the requester recognises a reply to the message that ctx handles. Each
// convention that echoes a part of the request has its entry here. Values may be binary.
func ReplyHeaders(ctx context.Context) map[string]string {
	headers := map[string]string{
		wire.MetadataCorrelation: replyCorrelation(ctx),
	}
	if Incoming(ctx, wire.SpringReplyTopic) == replyAddress(ctx) {
		headers[wire.SpringCorrelation] = Incoming(ctx, wire.SpringCorrelation)
		headers[wire.HeaderSendPartition] = Incoming(ctx, wire.SpringReplyPartition)
	}

	maps.DeleteFunc(headers, func(_, value string) bool { return value == "" })
	return headers
}

// replyCorrelation returns the request's correlation ID, or else its message ID, as Spring's listeners do.
func replyCorrelation(ctx context.Context) string {
	if d, ok := inbound.AMQPOf(ctx); ok {
		return cmp.Or(d.Properties.CorrelationID, d.MessageID())
	}
	return cmp.Or(Incoming(ctx, wire.MetadataCorrelation), inbound.From(ctx).UUID, Incoming(ctx, "amqp-message-id"))
}

// MarkReply returns metadata, with ReplyHeaders and HeaderReply if a message to topic is a reply. The relay no longer
// has the request.
//
// A topic that is the last part of the address, such as "answers" for "/queue/answers", gets only ReplyHeaders, and is
// routed like any topic.
func MarkReply(ctx context.Context, topic string, metadata map[string]string) map[string]string {
	prefix, found := strings.CutSuffix(replyAddress(ctx), topic)
	if topic == "" || !found || prefix != "" && !strings.HasSuffix(prefix, "/") {
		return metadata
	}

	marked := ReplyHeaders(ctx)
	if prefix == "" {
		marked[wire.HeaderReply] = topic
	}
	maps.Copy(marked, metadata)
	return marked
}
