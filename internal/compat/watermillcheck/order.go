package watermillcheck

import (
	"reflect"
	"slices"
	"strings"
)

const setLane = "set Config.Lane to a function that returns the key of the messages that must stay in order, " +
	"or to service.NoLane"

// neverRepeatsInOrder has the subscribers on which later messages overtake a nacked message without Sekali, too. FIFO
// queues of SQS are known by their topic.
var neverRepeatsInOrder = []string{"gochannel.GoChannel", "gochannel.FanOut", "nats.Subscriber", "jetstream.Subscriber", "sqs.Subscriber"}

// checkOrder names the order that a subscriber gives a plain router, and that a service would lose or cannot keep.
func (a Application) checkOrder(r reporter, l layer, topic string) {
	subscriber := l.value
	kind := kindOf(subscriber)
	isAMQP := kind == "amqp.Subscriber" || kind == ownSubscriber
	isFIFO := kind == "sqs.Subscriber" && strings.HasSuffix(topic, ".fifo")
	repeatsInOrder := isAMQP || isFIFO || kind == "sql.Subscriber" || kind == "redisstream.Subscriber"
	undeclared := !a.HasLane && !a.Unordered

	switch {
	case undeclared && kind == "kafka.Subscriber":
		r.refuse("later records of a key would overtake its retry: set Config.Lane to a function that returns the key " +
			"from kafka.MessageKeyFromCtx(msg.Context()), or to service.NoLane")
	case undeclared && repeatsInOrder:
		r.warn("a failed message no longer blocks its queue, so later messages overtake its retry: " + setLane)
	case undeclared && !l.decorates && !slices.Contains(neverRepeatsInOrder, kind):
		r.warn("if the subscription delivers in order, as with Google Pub/Sub's ordering keys, later messages now overtake " +
			"the retry of a failed one: " + setLane)
	case isAMQP && a.HasLane && !hasOneReader(at(subscriber, "config")):
		r.warn("RabbitMQ spreads a lane's messages over all instances, which reorders them: set Options.Lane for a handler " +
			"on sekaliamqp, read a new queue with x-single-active-consumer, or set Config.Lane to service.NoLane; " + newQueueStart)
	}
}

func hasOneReader(config reflect.Value) bool {
	exclusive := isTrue(at(config, "Consume", "Exclusive")) && queueType(config) != "quorum" // a quorum queue ignores the flag

	return exclusive || isTrue(queueArgument(config, "x-single-active-consumer"))
}

// checkConcurrency warns if a handler runs fewer messages at once than it did on a plain router, or than it asks for.
func (a Application) checkConcurrency(r reporter, subscriber reflect.Value, h Handler) {
	const oneAtATime = "the subscriber delivers one message at a time, so Concurrency applies only to retries: set it to 1"

	handlers := 0
	for _, other := range a.Handlers {
		if other.Consumer == h.Consumer {
			handlers++
		}
	}
	kind := kindOf(subscriber)
	workers := at(subscriber, "config", "SubscribersCount") // of watermill-nats
	ranSideBySide := handlers > 1 || kind == "kafka.Subscriber" || kind == "googlecloud.Subscriber" ||
		workers.CanInt() && workers.Int() > 1

	switch {
	case h.Concurrency == 0 && ranSideBySide:
		r.warn("partitions or workers that ran side by side now run one message at a time: " +
			"set Concurrency to their number, or to 1 to keep that")
	case h.Concurrency <= handlers:
	case kind == "amqp.Subscriber":
		r.warn(oneAtATime + ", or use sekaliamqp.NewSubscriber")
	case kind == "sqs.Subscriber", kind == "sql.Subscriber", kind == "redisstream.Subscriber":
		r.warn(oneAtATime)
	}
}
