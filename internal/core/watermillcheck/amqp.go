package watermillcheck

import (
	"cmp"
	"reflect"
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
func checkAMQP(r reporter, subscriber reflect.Value, topic string) queue {
	config := at(subscriber, "config")
	if isTrue(at(config, "Queue", "Exclusive")) || isTrue(at(config, "Queue", "AutoDelete")) {
		r.refuse("its queue is deleted with its subscribers, and loses its messages: remove Queue.Exclusive and " +
			"Queue.AutoDelete, or, if every instance needs each message, move the handler to a plain router; " + newQueueStart)
	}
	if queueType(config) == "stream" { // its readers do not compete
		return queue{}
	}

	generate := at(config, "Queue", "GenerateName")
	connection := cmp.Or(at(subscriber, "ConnectionWrapper", "config"), at(config, "Connection"))

	var q queue
	switch generator := sourceOf(generate); {
	case generator.isStock(subscriber, "GenerateQueueNameTopicName"):
		q = queue{server: text(connection), group: "the topic's name"}
	case generator.isStock(subscriber, "GenerateQueueNameConstant"):
		q = ownQueue(subscriber, false)
		q.topic = "all topics"
	default:
		q = ownQueue(subscriber, !generator.isStock(subscriber, "GenerateQueueNameTopicNameWithSuffix"))
	}
	if name := queueName(generate, topic); name != "" {
		q.name = text(at(connection, "AmqpURI")) + " " + name
	}

	return q
}

// queueName calls the generator in a private configuration, as each Subscribe does. It returns "" if the field is unknown,
// or if the generator panics because a decorator would have changed the topic.
func queueName(generate reflect.Value, topic string) string {
	defer func() { _ = recover() }()

	callable := reflect.NewAt(generate.Type(), generate.Addr().UnsafePointer()).Elem()

	return callable.Call([]reflect.Value{reflect.ValueOf(topic)})[0].String()
}
