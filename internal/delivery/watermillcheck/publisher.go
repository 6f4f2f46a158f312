package watermillcheck

import (
	"context"
	"log/slog"
	"reflect"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"
)

// WarnLossy warns about the publishers that [CheckPublisher] accepts, although they can drop a message.
func WarnLossy(p message.Publisher) {
	if stockType(at(reflect.ValueOf(p))) == "gochannel.GoChannel" {
		warnGoChannel()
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
	if name := message.PublisherNameFromCtx(ctx); name != disabledPublisher {
		return name
	}
	return ""
}

// disabledPublisher is what AddConsumerHandler gives its handler.
const disabledPublisher = "message.disabledPublisher"

// CanPublish reports whether a handler with this publisher can return messages.
func CanPublish(p message.Publisher) bool {
	return p != nil && stockType(at(reflect.ValueOf(p))) != disabledPublisher
}
