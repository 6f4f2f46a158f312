package broker

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Broker is a service's connection to a message broker. It must be safe for concurrent use. After a lost connection
// it must reconnect by itself, without limit.
//
// Producers publish to topics. Each service reads a topic through a queue of its own, which all its instances share.
// Sekali derives further names from a queue's, such as "orders.dlq.unstorable". If the broker refuses characters of a
// name, the transport must escape them.
type Broker interface {
	// Name tells this broker from others that use the same database, as in "activemq:orders". It is stored with
	// consumers and dead letters, so it must be the same in all instances and releases, and have at most 255 bytes.
	// If it is empty, queues are known by their bare names, as with middleware.Trust, and are not counted.
	Name() string
	// Queue names the queue through which this service reads a topic. It is also the name of the consumer, so it
	// must never change. Two topics must not share a queue.
	Queue(topic string) string
	// DeadLetterQueues names where the dead letters of a queue are. Sekali sends its own to the first one, and
	// package service collects from all. Add those to which the broker itself moves messages.
	DeadLetterQueues(queue string) []string

	// Subscriber returns a new subscriber. It should not wait for the broker.
	//
	// Subscribe must return only when no later message of the topic can miss the queue. Each message must have a
	// Delivery, and the values of Subscribe's context. An acked message must leave its queue. Any other must come
	// again: after a nack, a Close, or the death of the process. A nack must never drop or dead-letter it.
	//
	// When Subscribe's context ends or Close is called, the subscriber must stop delivering, and end
	// Delivery.Stopping. It must accept acks for CloseTimeout, and keep the contexts of unsettled messages alive that
	// long. Then, or when all are settled, it must close the channel. Close must wait for that. It may be called
	// several times at once.
	Subscriber(c SubscriberConfig) (message.Subscriber, error)

	// ToTopics returns the publisher for events. Each queue of the topic must get the message. If the topic has no
	// queue, the transport must refuse the message with ErrNoRoute, or keep it for the queues to come.
	//
	// A handler may forward a message with its UUID. So the broker may drop an event as a duplicate only if topic,
	// metadata and payload are the same, too.
	//
	// Sekali never calls it inside a transaction. The publishers of its own transports refuse such a call.
	ToTopics() Publisher
	// ToQueues returns the publisher for retries, dead letters and redrives. Its topics are the names of queues, and
	// no other queue may get the message. The broker may drop one whose UUID it knows: Sekali gives each copy a new
	// one, and SetDelivery restores the first.
	ToQueues() Publisher

	// Ready returns what keeps messages from flowing, or nil. It must not wait for the broker.
	Ready() error
	// Close releases the connection, after the subscribers were closed. Later publishes must fail with ErrClosed.
	Close() error
}

// Publisher sends messages. Their UUID, metadata and payload must arrive unchanged; metadata may be added. If the
// broker assigns IDs itself, carry the UUID in a header. A message that cannot arrive unchanged must be Refused.
type Publisher interface {
	// PublishEach returns one error for each message, in order, see Result. Nil must mean that the message can no
	// longer be lost. It must return when ctx ends, and must not change the messages.
	PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error
}

// SubscriberConfig says how a subscriber delivers. A transport may be less concurrent than it allows.
type SubscriberConfig struct {
	// Queues says that Subscribe gets the names of queues, as for dead letters. Defaults to false: it gets topics.
	Queues bool
	// Concurrency limits the unsettled messages that one subscription has delivered. Defaults to 1.
	Concurrency int
	// Prefetch suggests how many messages to take from the broker ahead. Defaults to the transport's choice.
	Prefetch int
	// OrderBy names the lane of a message. A lane must have at most one unsettled message: a transport without lanes
	// must then deliver one message at a time. Defaults to nil: no lanes.
	OrderBy func(msg *message.Message) string
	// Selector is a JMS message selector, see Capabilities. Subscribe must refuse an invalid one. A copy of a selected
	// message must reach this service and no other, whatever its properties. With Queues, the selector picks this
	// service's letters from the ones that the broker has given up. Defaults to "": all messages.
	Selector string
	// StartTimeout limits Subscribe, but need not limit the wait for prefetched messages on a slow network.
	// Defaults to the transport's choice.
	StartTimeout time.Duration
	// CloseTimeout is how long delivered messages may stay unsettled at the end. Defaults to the transport's choice.
	CloseTimeout time.Duration
}
