package watermillcheck

import (
	"cmp"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// checkStockAMQP checks what only watermill-amqp's own subscriber does with an amqp.Config.
func checkStockAMQP(r reporter, config reflect.Value, paused bool) {
	if isTrue(at(config, "Consume", "NoRequeueOnNack")) {
		r.refuse("a nack during a shutdown or an outage would drop the message: " +
			"remove Consume.NoRequeueOnNack, the service keeps dead letters itself")
	}
	checkMarshaler(r, config)
	checkDeliveryLimit(r, config, paused)
}

// checkAMQP checks the queue of a subscriber that has an amqp.Config.
func checkAMQP(r reporter, l layer, h Handler) queue {
	subscriber := l.value
	config := at(subscriber, "config")
	if isTrue(at(config, "Queue", "Exclusive")) || isTrue(at(config, "Queue", "AutoDelete")) {
		r.refuse("its queue is deleted with its subscribers, and loses its messages: remove Queue.Exclusive and " +
			"Queue.AutoDelete, " + orEveryInstance + "; " + newQueueStart)
	}
	if !h.HasKeyRule {
		checkCorrelating(r, config)
	}
	if queueType(config) == "stream" { // its readers do not compete
		return queue{}
	}

	generate := at(config, "Queue", "GenerateName")
	connection := cmp.Or(at(subscriber, "ConnectionWrapper", "config"), at(config, "Connection"))

	q := ownQueue(subscriber, false)
	generator := sourceOf(generate)
	isConstant := generator.isStock(subscriber, "GenerateQueueNameConstant")
	switch {
	case generator.isStock(subscriber, "GenerateQueueNameTopicName"):
		q = queue{server: text(connection), group: "the topic's name"}
	case isConstant:
		q.topic = "all topics"
	default:
		q.unsure = !generator.isStock(subscriber, "GenerateQueueNameTopicNameWithSuffix")
	}
	if name := queueName(generate, h.Topic); name != "" {
		q.name = virtualHostOf(text(at(connection, "AmqpURI"))) + " " + name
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
func checkCorrelating(r reporter, config reflect.Value) {
	isCorrelating := func(l layer) bool { return stockType(l.value) == "amqp.CorrelatingMarshaler" }
	if !slices.ContainsFunc(marshalersOf(config), isCorrelating) {
		return
	}

	r.refuse(fmt.Sprintf("with CorrelatingMarshaler, the key is the correlation ID, so a second message with that ID would be "+
		"skipped: set the handler's Key in Config.Handlers to %q for the AMQP message ID, "+
		"or to %q if each message has its own correlation ID", "header:event_id, header:"+wire.PropertyMessageID, inbox.DefaultKey))
}

// marshalersOf returns the marshaler of an amqp.Config, and each marshaler that it wraps.
func marshalersOf(config reflect.Value) []layer {
	marshaler := field(config, "Marshaler")
	if marshaler.Kind() != reflect.Interface {
		return nil
	}

	return layer{value: at(marshaler)}.unwrap(marshaler.Type(), maxLayers)
}

// HasExclusiveQueue reports whether a subscriber's queue belongs to its connection, so that no other instance can read it.
func HasExclusiveQueue(subscriber message.Subscriber) bool {
	return slices.ContainsFunc(layersOf(subscriber), func(l layer) bool {
		return isAMQP(l.value) && !l.optional && isTrue(at(l.value, "config", "Queue", "Exclusive"))
	})
}

// queueName calls the generator in a private configuration, as each Subscribe does. It returns "" if the field is unknown,
// or if the generator panics because a decorator would have changed the topic.
func queueName(generate reflect.Value, topic string) string {
	defer func() { _ = recover() }()

	callable := reflect.NewAt(generate.Type(), generate.Addr().UnsafePointer()).Elem()

	return callable.Call([]reflect.Value{reflect.ValueOf(topic)})[0].String()
}
