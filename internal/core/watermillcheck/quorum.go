package watermillcheck

import (
	"reflect"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const losesRedeliveries = "watermill-amqp's marshaler fails on a header that is no string, so a quorum queue loses " +
	"each redelivered message: set config.Marshaler = rabbit.TextHeaders(config.Marshaler) (package router/rabbit)"

// checkMarshaler refuses a stock marshaler unless the queue is declared with another type than quorum: the virtual host
// chooses the type of an undeclared queue. Inside the application's own marshaler, which may convert the headers, it warns.
func checkMarshaler(r reporter, config reflect.Value) {
	marshaler := field(config, "Marshaler")
	if marshaler.Kind() != reflect.Interface {
		return
	}

	outermost := layer{value: at(marshaler)}
	for _, l := range outermost.unwrap(marshaler.Type(), maxLayers) {
		if l.value.Type().String() == "rabbit.textHeaders" {
			return
		}
		if kind := stockType(l.value); kind != "amqp.DefaultMarshaler" && kind != "amqp.CorrelatingMarshaler" {
			continue
		}

		switch declared := queueType(config); {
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
func checkDeliveryLimit(r reporter, config reflect.Value, paused bool) {
	const reason = "each restart of a paused consumer returns watermill-amqp's prefetched messages, and a quorum queue " +
		"drops them at its delivery-limit: use sekaliamqp.NewSubscriber (package router/sekaliamqp), which takes the " +
		"same amqp.Config"

	limit := queueArgument(config, "x-delivery-limit")
	hasSafeLimit := limit.CanInt() && (limit.Int() < 0 || limit.Int() >= safeDeliveryLimit)
	if hasSafeLimit || queueArgument(config, "x-dead-letter-exchange").IsValid() {
		return
	}

	declared := queueType(config)
	if declared == "quorum" || declared == "" && paused {
		r.unsure = r.unsure || declared == ""
		r.refuseLoss(LossAtDeliveryLimit, reason)
	}
}

// queueType returns "" if an amqp.Config declares no type.
func queueType(config reflect.Value) string { return text(queueArgument(config, "x-queue-type")) }

// queueArgument returns the zero Value if an amqp.Config lacks the argument.
func queueArgument(config reflect.Value, name string) reflect.Value {
	arguments := at(config, "Queue", "Arguments")
	if arguments.Kind() != reflect.Map || arguments.Type().Key() != reflect.TypeFor[string]() {
		return reflect.Value{}
	}

	return at(arguments.MapIndex(reflect.ValueOf(name)))
}

// usesTextHeaders is global because middleware cannot see its subscriber, and a message cannot carry the fact:
// watermill-amqp replaces its context, and metadata would change its fingerprint. It only silences a warning.
var usesTextHeaders atomic.Bool

// NoteTextHeaders records that the process has called rabbit.TextHeaders.
func NoteTextHeaders() { usesTextHeaders.Store(true) }

// mayHaveStockMarshaler reports whether a plain router got msg from watermill-amqp, without a marshaler of Sekali.
func mayHaveStockMarshaler(msg *message.Message) bool {
	fromAMQP := message.SubscriberNameFromCtx(msg.Context()) == "amqp.Subscriber"
	_, checkedAtStart := broker.DeliveryOf(msg.Context())
	hasRoute := msg.Metadata[wire.MetadataExchange]+msg.Metadata[wire.MetadataRoutingKey] != "" // by rabbit.DefaultMarshaler

	return fromAMQP && !checkedAtStart && !hasRoute && !usesTextHeaders.Load()
}
