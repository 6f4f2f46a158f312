package wire

// The metadata that a service on a Watermill application's Pub/Subs stores with messages. None is sent.
const (
	// HeaderSendPublisher names the application's publisher of a message in the outbox.
	HeaderSendPublisher = Prefix + "send-publisher"
	// HeaderLane is the lane of a received message, which its retries and its dead letter keep.
	HeaderLane = Prefix + "lane"
	// HeaderLaneValues has the context values from which the lane was made. It is kept as HeaderLane is.
	HeaderLaneValues = Prefix + "lane-values"
	// HeaderUnreadable marks the stand-in for a delivery that the application's marshaler cannot read. It has the
	// delivery's properties and typed headers, as a letter.Held in base64. Without Prefix, the redrives of every release
	// carry it along. Its ending makes every release mask it, because those headers may have credentials.
	HeaderUnreadable = "unreadable-delivery-secret"
)

// The AMQP properties of a message that package sekaliamqp has received. The application's marshaler need not read them,
// and its key rules and fingerprints do not expect them under the names of rabbit.DefaultMarshaler. Without Prefix, the
// redrives of every release carry them along.
const (
	// PropertyType is the property type.
	PropertyType = "sekali_amqp_type"
	// PropertyMessageID is the property message-id of a message whose UUID is empty, or is its correlation ID.
	PropertyMessageID = "sekali_amqp_message_id"
)

// IsProperty reports whether a name is PropertyType or PropertyMessageID.
func IsProperty(name string) bool { return name == PropertyType || name == PropertyMessageID }

// Application stands in place of a broker's name for a service on a Watermill application's Pub/Subs.
const Application = "watermill"

// OfApplication reports whether a queue of the registry belongs to such a service. The queue has its consumer's name,
// and says nothing about the broker.
func OfApplication(registered string) bool {
	return ParseQueueID(registered).Host == Application
}
