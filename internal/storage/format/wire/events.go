package wire

// Headers that the outbox gives the messages of a handler. They lack Prefix, because they belong to the event: every
// marshaler, retry and redrive keeps them.
const (
	// HeaderCauseConsumer and HeaderCauseKey name the claim whose handler published the message. The key is
	// hashed, see HashKey, unless it is the event_id of the handled message, or an older release wrote it.
	HeaderCauseConsumer = "sekali_cause_consumer"
	HeaderCauseKey      = "sekali_cause_key"
	// HeaderCausePath has the causes before that one, see Lineage.
	HeaderCausePath = "sekali_cause_path"
	// HeaderInherited is the event_id that was replaced because the incoming message had it.
	HeaderInherited = "sekali_inherited_id"
)

// MaxChainHeader limits the headers that grow with a chain of causes, in bytes. Google Cloud Pub/Sub refuses a message with
// a value of more than 1,024. Older releases wrote longer values, so readers accept any length.
const MaxChainHeader = 1000

// HeaderSendExpiration tells the marshaler that the sender chose this expiration, in milliseconds.
const HeaderSendExpiration = Prefix + "send-expiration"

// HeaderConsumerDeclares tells the publisher to create nothing for a topic, and to return broker.ErrNoRoute while the
// topic is missing. Its value is the topic, so it does not apply to a copy for another topic.
const HeaderConsumerDeclares = Prefix + "consumer-declares"

// Headers of ordered messages. Producers write them, so they do not have the Prefix.
const (
	HeaderGroup  = "sekali_group"
	HeaderNumber = "sekali_number"
	HeaderStream = "sekali_stream"
	// HeaderCounter names the counter that gave the number.
	HeaderCounter = "sekali_counter"
	// HeaderCounted is the event_id that the outbox numbered. With another one, HeaderCounter does not count: the outbox
	// of an older release has given a forwarded copy a number of its own, and left both headers.
	HeaderCounted = "sekali_counted"
)

// HeaderReply marks a reply in the outbox. Its value is the reply address.
const HeaderReply = Prefix + "reply"

// MetadataCorrelation is AMQP's correlation-id, and JMSCorrelationID.
const MetadataCorrelation = "amqp-correlation-id"

// HeaderCorrelation is the metadata in which Watermill keeps the correlation id.
const HeaderCorrelation = "correlation_id"
