package watermillcheck

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const losesRedeliveries = "watermill-amqp's marshaler fails on a header that is no string, so a quorum queue loses " +
	"each redelivered message: set config.Marshaler = rabbit.TextHeaders(config.Marshaler)"

// CheckMarshaler checks only the marshaler of a watermill-amqp subscriber. Other subscribers pass.
func CheckMarshaler(s message.Subscriber, topic string) ([]Warning, error) {
	var f findings
	for _, l := range layersOf(s) {
		if stockType(l.value) == "amqp.Subscriber" {
			checkMarshaler(reporter{to: &f, subject: fmt.Sprintf("topic %q", topic), unsure: l.optional}, at(l.value, "config"))
		}
	}

	return f.result()
}

// checkMarshaler refuses a stock marshaler on a declared quorum queue. It warns on other queues, whose type the virtual
// host may choose, and inside the application's own marshaler, which may convert the headers.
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
		case declared == "quorum":
			r.refuse(losesRedeliveries)
		case declared == "":
			r.warnOf(Loss, losesRedeliveries)
		default:
			r.warn(losesRedeliveries)
		}
		return
	}
}

// checkPausedQueue warns if restarts may use up a delivery limit. watermill-amqp declares its queue in Subscribe, so a
// paused consumer must subscribe, too.
func checkPausedQueue(r reporter, config reflect.Value) {
	mayBeQuorum := cmp.Or(queueType(config), "quorum") == "quorum"
	unlimited := strings.HasPrefix(text(queueArgument(config, "x-delivery-limit")), "-")
	deadLetters := queueArgument(config, "x-dead-letter-exchange").IsValid()

	if mayBeQuorum && !unlimited && !deadLetters {
		r.warnOf(Loss, "each restart of a paused consumer returns watermill-amqp's prefetched messages, and a quorum queue "+
			"loses them after 20 returns: give such a queue a dead letter exchange or a high delivery-limit")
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
