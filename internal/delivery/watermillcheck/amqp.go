package watermillcheck

import (
	"cmp"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/peek"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// checkStockAMQP checks what only watermill-amqp's own subscriber does with an amqp.Config.
func checkStockAMQP(r reporter, subscriber reflect.Value, paused bool) {
	if isTrue(peek.AMQPNoRequeueOnNack.Of(subscriber)) {
		r.refuse("a nack during a shutdown or an outage would drop the message: " +
			"remove Consume.NoRequeueOnNack, the service keeps dead letters itself")
	}
	checkMarshaler(r, subscriber)
	checkDeliveryLimit(r, subscriber, paused)
}

// checkAMQP checks the queue of a subscriber that has an amqp.Config.
func checkAMQP(r reporter, l layer, h Handler) queue {
	subscriber := l.value
	if isTrue(peek.AMQPQueueExclusive.Of(subscriber)) || isTrue(peek.AMQPQueueAutoDelete.Of(subscriber)) {
		r.refuse("its queue is deleted with its subscribers, and loses its messages: remove Queue.Exclusive and " +
			"Queue.AutoDelete, " + orEveryInstance + "; " + newQueueStart)
	}
	if !h.HasKeyRule {
		checkCorrelating(r, subscriber)
	}
	if queueType(subscriber) == "stream" { // its readers do not compete
		return queue{}
	}

	connection := cmp.Or(peek.AMQPWrapperServer.Of(subscriber), peek.AMQPServer.Of(subscriber))

	q := ownQueue(subscriber, false)
	generator := sourceOf(peek.AMQPQueueName.Of(subscriber))
	isConstant := generator.isStock(subscriber, "GenerateQueueNameConstant")
	switch {
	case generator.isStock(subscriber, "GenerateQueueNameTopicName"):
		q = queue{server: text(connection), group: "the topic's name"}
	case isConstant:
		q.topic = "all topics"
	default:
		q.unsure = !generator.isStock(subscriber, "GenerateQueueNameTopicNameWithSuffix")
	}
	if name := peek.QueueName(peek.AMQPQueueName, subscriber, h.Topic); name != "" {
		q.name = virtualHostOf(text(peek.Public(connection, "AmqpURI"))) + " " + name
		q.nameIsCertain = !l.optional && (isConstant || !l.wrapped)
	}

	return q
}

// virtualHostOf is the same for two URLs that differ only in their users and options.
func virtualHostOf(uri string) string {
	parsed, err := url.Parse(uri)
	if err != nil {
		return uri
	}

	return parsed.Host + "/" + cmp.Or(strings.TrimPrefix(parsed.Path, "/"), "/")
}

// checkCorrelating refuses the default key rule if a message's UUID is its correlation ID. A producer can give that ID to all
// commands of a conversation. The message ID cannot take its place by default, because duplicates would then get new keys.
func checkCorrelating(r reporter, subscriber reflect.Value) {
	isCorrelating := func(l layer) bool { return stockType(l.value) == "amqp.CorrelatingMarshaler" }
	if !slices.ContainsFunc(marshalersOf(subscriber), isCorrelating) {
		return
	}

	r.refuse(fmt.Sprintf("with CorrelatingMarshaler, the key is the correlation ID, so a second message with that ID would be "+
		"skipped: set the handler's Key in Config.Handlers to %q for the AMQP message ID, "+
		"or to %q if each message has its own correlation ID", "header:event_id, header:"+wire.PropertyMessageID, inbox.DefaultKey))
}

// marshalersOf returns the marshaler of an AMQP subscriber, and each marshaler that it wraps.
func marshalersOf(subscriber reflect.Value) []layer {
	role := peek.AMQPMarshaler.TypeIn(subscriber.Type())
	if role == nil || role.Kind() != reflect.Interface {
		return nil
	}

	return layer{value: peek.AMQPMarshaler.Of(subscriber)}.unwrap(role, maxLayers)
}

// HasExclusiveQueue reports whether a subscriber's queue belongs to its connection, so that no other instance can read it.
func HasExclusiveQueue(subscriber message.Subscriber) bool {
	return slices.ContainsFunc(layersOf(subscriber), func(l layer) bool {
		return isAMQP(l.value) && !l.optional && isTrue(peek.AMQPQueueExclusive.Of(l.value))
	})
}
