package watermillcheck

import (
	"context"
	"log/slog"
	"reflect"
	"slices"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// WarnLossy warns about the publishers that [CheckPublisher] accepts, although they can drop a message.
func WarnLossy(p message.Publisher) {
	if stockType(peek.Behind(reflect.ValueOf(p))) == "gochannel.GoChannel" {
		warnGoChannel()
	}
	if DropsKnownIDs(p) {
		slog.Default().Warn("with TrackMsgId, JetStream drops a message whose UUID it knows, even if the content differs: " +
			"give each message a new UUID, or use the publisher through package router/pubsub")
	}
}

// DropsKnownIDs reports whether p, or a publisher that it decorates, is watermill-nats with TrackMsgId. It is false for
// a publisher whose fields it does not know.
func DropsKnownIDs(p message.Publisher) bool {
	return slices.ContainsFunc(layersOf(p), func(l layer) bool { return tracksIDs(l.value) })
}

func tracksIDs(publisher reflect.Value) bool {
	return isTrue(peek.NATSTrackMsgID.Of(publisher)) && !isTrue(peek.NATSNoJetStream.Of(publisher))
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
	return p != nil && stockType(peek.Behind(reflect.ValueOf(p))) != disabledPublisher
}
