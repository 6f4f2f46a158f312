package watermillcheck

import (
	"reflect"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

// The choices that a refusal offers. Each one passes all checks of the order for the subscribers that it is shown for.
const (
	orNoLane = "or, if the order does not matter, set Config.Lane to service.NoLane"
	setLane  = "set Config.Lane to service.OneLane, or to a function that returns the key of the messages that must stay in order"
	// setKeyLane is for a queue on RabbitMQ that all instances read.
	setKeyLane = `give the handler Options.Lane in Config.Handlers, either service.WholeQueue or a rule such as "json:/order"`
)

// spreadingSubscribers give the messages of one key to any instance.
var spreadingSubscribers = []string{"redisstream.Subscriber", "nats.Subscriber", "jetstream.Subscriber"}

// neverRepeatsInOrder has the subscribers on which later messages overtake a nacked message without Sekali, too. FIFO
// queues of SQS are known by their topic.
var neverRepeatsInOrder = []string{"gochannel.GoChannel", "gochannel.FanOut", "nats.Subscriber", "jetstream.Subscriber", "sqs.Subscriber"}

// checkOrder refuses a handler whose messages would lose the order that a plain router gave them, or that Config.Lane
// asks for.
func (a Application) checkOrder(r reporter, l layer, h Handler) {
	switch {
	case a.HasLane:
		checkLanesStayTogether(r, l.value)
	case !a.Unordered && !a.poisonsAll(h):
		checkOvertaking(r, l, h.Topic)
	}
}

// checkOvertaking is for an application that has chosen neither a lane nor NoLane. On a plain router, a failed message
// blocks the later ones. In a service it waits in the database, so they would overtake it.
func checkOvertaking(r reporter, l layer, topic string) {
	const overtake = "later messages would overtake the retry of a failed one: "

	kind := kindOf(l.value)
	isFIFO := kind == "sqs.Subscriber" && strings.HasSuffix(topic, ".fifo")

	switch {
	case kind == "kafka.Subscriber":
		r.refuse("later records of a key would overtake its retry: set Config.Lane to a function that returns the key " +
			"from kafka.MessageKeyFromCtx(msg.Context()); " + orNoLane)
	case isSharedAMQP(l.value):
		r.refuse(overtake + keyLaneAdvice(l.value) + "; " + orNoLane)
	case kind == "redisstream.Subscriber":
		r.refuse(overtake + "if only one instance runs at a time, " + setLane + ", and add service.LossOfOrder to " +
			"Config.AllowLoss; " + orNoLane)
	case isAMQP(l.value), isFIFO, kind == "sql.Subscriber":
		r.refuse(overtake + setLane + "; " + orNoLane)
	case !l.decorates && !slices.Contains(neverRepeatsInOrder, kind):
		r.refuse("if the subscription delivers in order, as with Google Pub/Sub's ordering keys, " + overtake + setLane +
			"; " + orNoLane)
	}
}

// checkLanesStayTogether refuses Config.Lane where two instances can get the messages of one lane at the same time.
func checkLanesStayTogether(r reporter, subscriber reflect.Value) {
	const reorders = "the broker spreads a lane's messages over all instances, which reorders them: "

	switch {
	case isSharedAMQP(subscriber):
		r.refuseLoss(LossOfOrder, reorders+keyLaneAdvice(subscriber)+"; "+orNoLane)
	case slices.Contains(spreadingSubscribers, kindOf(subscriber)):
		r.refuseLoss(LossOfOrder, reorders+"set Config.Lane to service.NoLane, and number the messages for Options.Order")
	}
}

func keyLaneAdvice(subscriber reflect.Value) string {
	if kindOf(subscriber) == ownSubscriber {
		return setKeyLane
	}

	return "use sekaliamqp.NewSubscriber (package router/sekaliamqp), which takes the amqp.Config of watermill-amqp/v3, and " +
		setKeyLane
}

func isAMQP(subscriber reflect.Value) bool {
	kind := kindOf(subscriber)
	return kind == stockAMQP || kind == ownSubscriber
}

// isSharedAMQP reports whether RabbitMQ divides the subscriber's messages between all instances.
func isSharedAMQP(subscriber reflect.Value) bool {
	return isAMQP(subscriber) && !hasOneReader(subscriber)
}

func hasOneReader(subscriber reflect.Value) bool {
	// A quorum queue ignores this flag.
	exclusive := isTrue(peek.AMQPOnlyConsumer.Of(subscriber)) && queueType(subscriber) != "quorum"

	return exclusive || isTrue(queueArgument(subscriber, "x-single-active-consumer"))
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
	workers := peek.NATSSubscribersCount.Of(subscriber)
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
