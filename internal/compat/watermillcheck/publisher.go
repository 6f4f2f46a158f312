package watermillcheck

import (
	"context"
	"fmt"
	"log/slog"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"
)

// WarnLossy warns about a publisher that can return nil for a message that it has not stored.
func WarnLossy(p message.Publisher) {
	WarnUnconfirmed(p, slog.Default())

	switch fmt.Sprintf("%T", p) {
	case "*gochannel.GoChannel":
		warnGoChannel()
	case "*middleware.deduplicatingPublisherDecorator":
		slog.Default().Warn("Watermill's Deduplicator drops a message whose first publish failed: pass the publisher without it")
	}
	if DropsKnownIDs(p) {
		slog.Default().Warn("with TrackMsgId, JetStream drops a message whose UUID it knows, even if the content differs: " +
			"give each message a new UUID, or use the publisher through package router/pubsub")
	}
}

var warnGoChannel = sync.OnceFunc(func() {
	slog.Default().Warn("a GoChannel drops messages that have no subscriber: " +
		"subscribe to the dead letter topics before the first message, or dead letters are lost")
})

// Publisher returns the name of the publisher to which Watermill's router gives a handler's messages, or "" if the
// handler cannot return any.
func Publisher(ctx context.Context) string {
	if name := message.PublisherNameFromCtx(ctx); name != "message.disabledPublisher" {
		return name
	}
	return ""
}
