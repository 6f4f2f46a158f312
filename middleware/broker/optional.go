package broker

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Connector is a Broker that can tell an outage from a refused login. The Start of package service needs that to
// succeed during an outage.
type Connector interface {
	// Connect returns nil if the broker has accepted the login. It must return after one failed try, or when ctx ends.
	// retry must be true unless only another configuration can help, as after a refused password or certificate.
	Connect(ctx context.Context) (retry bool, err error)
}

// Declarer is a Broker that can create queues. Whether it may is a setting of the transport.
type Declarer interface {
	// Declare creates a queue if it is missing. With a topic, it must also bind the queue to it, and create its
	// DeadLetterQueues. It must not change what exists. If it may not create the queue of a topic, it must return an
	// error that names the missing queue.
	Declare(ctx context.Context, topic, queue string) error
}

// Delayer is a Broker that can hold a message back. The result of sqlqueue.Open is one, and takes all retries of a service,
// so a transport does not implement it. A [Wrapper] around that result can, to see the retries.
type Delayer interface {
	// Delay is ToQueues for one message that must not arrive before d is over. If the message has a Delivery.Lane, the
	// later messages of that lane must wait for it.
	Delay(ctx context.Context, queue string, msg *message.Message, d time.Duration) error
}

// Counter is a Broker that can tell what is in a queue.
type Counter interface {
	// Count must not create the queue. It reports a missing queue as Missing, and returns an error if it cannot
	// determine the number. If this broker can never count, the error must wrap errors.ErrUnsupported: Sekali then
	// treats it as no Counter.
	Count(ctx context.Context, queue string) (Count, error)
}

// Count is the state of one queue.
type Count struct {
	// Waiting messages. Those that consumers hold may count, too.
	Waiting int
	// Consumers that are connected.
	Consumers int
	// Missing reports that there is no such queue.
	Missing bool
	// Scheduled messages are not due yet, and are no part of Waiting.
	Scheduled int
	// Stranded is the part of Waiting that the Consumers cannot get, because it is on another node of the broker.
	Stranded int
}

// Capable is a Broker that declares Capabilities.
type Capable interface {
	Capabilities() Capabilities
}

// Capabilities are the optional features of a transport. Only ToTopics acts on metadata: a copy that ToQueues sends
// neither expires nor is a reply.
type Capabilities struct {
	// Expiration: an event is not delivered after the milliseconds in "sekali-send-expiration". Without it, the outbox
	// sets such an event aside.
	Expiration bool
	// Replies: if "sekali-reply" equals the topic, that is the address from a request's "amqp-reply-to", and the event
	// goes there. Without it, a reply address must be a topic.
	Replies bool
	// Redeliveries: Delivery.Redelivered is set for every message that a killed consumer had received. Without it,
	// instances watch each other in the database, and suspect every message for 15 minutes after a crash.
	Redeliveries bool
	// Selectors: the subscriber obeys SubscriberConfig.Selector. Without it, a handler with a selector is refused.
	Selectors bool
	// DatabaseQueues: the broker has no queues for retries, redrives and Sekali's dead letters, which a service keeps in
	// its database anyway. ToQueues may then refuse every message. For a queue that the broker cannot have, Subscribe
	// must return errors.ErrUnsupported, and Count must report it as Missing.
	DatabaseQueues bool
	// LaneMetadata names the metadata whose value is the Delivery.Lane. With DatabaseQueues, the dead letters of one lane
	// are then redriven one at a time.
	LaneMetadata string
}
