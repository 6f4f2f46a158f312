package watermillcheck

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/peek"
)

// neededFields has the fields on which the refusals of each stock type depend. A fork or a later version may lack one.
var neededFields = map[string][]peek.Field{
	"message.Router": {peek.RouterMiddlewares, peek.RouterPublisherDecorators, peek.RouterSubscriberDecorators},
	"amqp.Subscriber": {
		peek.AMQPMarshaler, peek.AMQPNoRequeueOnNack,
		peek.AMQPQueueExclusive, peek.AMQPQueueAutoDelete, peek.AMQPQueueArguments, peek.AMQPQueueName,
	},
	"amqp.Publisher":         {peek.AMQPConfirmDelivery, peek.AMQPTransactional},
	"kafka.Subscriber":       {peek.ConsumerGroup},
	"kafka.Publisher":        {peek.KafkaSarama},
	"redisstream.Subscriber": {peek.ConsumerGroup},
	"nats.Subscriber":        {peek.NATSQueueGroupPrefix, peek.NATSNoJetStream, peek.NATSDurablePrefix},
	"nats.Publisher":         {peek.NATSNoJetStream, peek.NATSTrackMsgID},
	"jetstream.Subscriber":   {peek.JetStreamConsumer},
	"sql.Subscriber":         {peek.ConsumerGroup, peek.SQLOffsetsAdapter},
}

// checkFields warns if the other checks are blind for a stock type.
func checkFields(r reporter, v reflect.Value) {
	const fix = "use the version in Sekali's go.mod, or check its settings yourself, see " + advice.Manual + "guides/watermill.md#exceptions"

	kind := stockType(v)
	var missing []string
	for _, field := range neededFields[kind] {
		if field.TypeIn(v.Type()) == nil {
			missing = append(missing, field.String())
		}
	}
	if len(missing) > 0 {
		r.warnOf(Risk, fmt.Sprintf("Sekali cannot check this version of %s for settings that lose messages, because it lacks %s: %s",
			kind, strings.Join(missing, ", "), fix))
	}
	if kind == "message.Router" && !adaptersAreReadable() {
		r.warnOf(Risk, "Sekali cannot check which handlers of this version of Watermill are CQRS processors, so an ignored "+
			"event can take the key of another event: use the version in Sekali's go.mod")
	}
}
