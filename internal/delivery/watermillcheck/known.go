package watermillcheck

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// neededFields has the fields on which the refusals of each stock type depend. A fork or a later version may lack one.
var neededFields = map[string][]string{
	"message.Router": {"middlewares", "publisherDecorators", "subscriberDecorators"},
	"amqp.Subscriber": {
		"config.Marshaler", "config.Consume.NoRequeueOnNack",
		"config.Queue.Exclusive", "config.Queue.AutoDelete", "config.Queue.Arguments", "config.Queue.GenerateName",
	},
	"amqp.Publisher":         {"config.Publish.ConfirmDelivery", "config.Publish.Transactional"},
	"kafka.Subscriber":       {"config.ConsumerGroup"},
	"kafka.Publisher":        {"config.OverwriteSaramaConfig"},
	"redisstream.Subscriber": {"config.ConsumerGroup"},
	"nats.Subscriber":        {"config.QueueGroupPrefix", "config.JetStream.Disabled", "config.JetStream.DurablePrefix"},
	"nats.Publisher":         {"config.JetStream.Disabled", "config.JetStream.TrackMsgId"},
	"jetstream.Subscriber":   {"consumerBuilder"},
	"sql.Subscriber":         {"config.ConsumerGroup", "config.OffsetsAdapter"},
}

// checkFields warns if the other checks are blind for a stock type.
func checkFields(r reporter, v reflect.Value) {
	const fix = "use the version in Sekali's go.mod, or check its settings yourself, see " + advice.Manual + "guides/watermill.md#exceptions"

	kind := stockType(v)
	missing := slices.DeleteFunc(slices.Clone(neededFields[kind]), func(name string) bool { return hasField(v.Type(), name) })
	if len(missing) > 0 {
		r.warnOf(Risk, fmt.Sprintf("Sekali cannot check this version of %s for settings that lose messages, because it lacks %s: %s",
			kind, strings.Join(missing, ", "), fix))
	}
	if kind == "message.Router" && !adaptersAreReadable() {
		r.warnOf(Risk, "Sekali cannot check which handlers of this version of Watermill are CQRS processors, so an ignored "+
			"event can take the key of another event: use the version in Sekali's go.mod")
	}
}

// hasField follows names that are separated by dots.
func hasField(t reflect.Type, names string) bool {
	for name := range strings.SplitSeq(names, ".") {
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if t.Kind() != reflect.Struct {
			return false
		}
		f, found := t.FieldByName(name)
		if !found || len(f.Index) != 1 {
			return false
		}
		t = f.Type
	}

	return true
}
