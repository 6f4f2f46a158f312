package watermillcheck

import (
	"reflect"

	"github.com/sekali-mq/sekali/internal/base/peek"
)

const losesRedeliveries = "watermill-amqp's marshaler fails on a header that is no string, so a quorum queue loses " +
	"each redelivered message: set config.Marshaler = rabbit.TextHeaders(config.Marshaler) (package router/rabbit)"

// checkMarshaler refuses a stock marshaler unless the queue is declared with another type than quorum: the virtual host
// chooses the type of an undeclared queue. Inside the application's own marshaler, which may convert the headers, it warns.
func checkMarshaler(r reporter, subscriber reflect.Value) {
	for _, l := range marshalersOf(subscriber) {
		if l.value.Type().String() == "rabbit.textHeaders" {
			return
		}
		if kind := stockType(l.value); kind != "amqp.DefaultMarshaler" && kind != "amqp.CorrelatingMarshaler" {
			continue
		}

		switch declared := queueType(subscriber); {
		case l.wrapped:
			r.warnOf(Risk, losesRedeliveries)
		case declared == "quorum", declared == "":
			r.refuse(losesRedeliveries)
		default:
			r.warn(losesRedeliveries)
		}
		return
	}
}

// safeDeliveryLimit is more returns than the restarts during one pause can cause.
const safeDeliveryLimit = 1000

// checkDeliveryLimit refuses a quorum queue whose delivery limit restarts can use up. watermill-amqp declares its queue in
// Subscribe, so a paused consumer must subscribe, too. The refusal does not wait for a pause, when it would stop the
// service's other handlers. A queue of unknown type gets a warning during a pause.
func checkDeliveryLimit(r reporter, subscriber reflect.Value, paused bool) {
	const reason = "each restart of a paused consumer returns watermill-amqp's prefetched messages, and a quorum queue " +
		"drops them at its delivery-limit: use sekaliamqp.NewSubscriber (package router/sekaliamqp), which takes the " +
		"same amqp.Config"

	limit := queueArgument(subscriber, "x-delivery-limit")
	hasSafeLimit := limit.CanInt() && (limit.Int() < 0 || limit.Int() >= safeDeliveryLimit)
	if hasSafeLimit || queueArgument(subscriber, "x-dead-letter-exchange").IsValid() {
		return
	}

	declared := queueType(subscriber)
	if declared == "quorum" || declared == "" && paused {
		r.unsure = r.unsure || declared == ""
		r.refuseLoss(LossAtDeliveryLimit, reason)
	}
}

// queueType returns "" if the amqp.Config declares no type.
func queueType(subscriber reflect.Value) string {
	return text(queueArgument(subscriber, "x-queue-type"))
}

// queueArgument returns the zero Value if the amqp.Config lacks the argument.
func queueArgument(subscriber reflect.Value, name string) reflect.Value {
	arguments := peek.AMQPQueueArguments.Of(subscriber)
	if arguments.Kind() != reflect.Map || arguments.Type().Key() != reflect.TypeFor[string]() {
		return reflect.Value{}
	}

	return peek.Behind(arguments.MapIndex(reflect.ValueOf(name)))
}
