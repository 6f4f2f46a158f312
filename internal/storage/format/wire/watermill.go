package wire

// The metadata that a service on a Watermill application's Pub/Subs stores with messages. Neither is sent.
const (
	// HeaderSendPublisher names the application's publisher of a message in the outbox.
	HeaderSendPublisher = Prefix + "send-publisher"
	// HeaderLane is the lane of a received message, which its retries and its dead letter keep.
	HeaderLane = Prefix + "lane"
)
