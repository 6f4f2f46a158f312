package inboxlink

import "time"

// QueueInfo describes a consumer's queue for its registration.
type QueueInfo struct {
	// VirtualHost of RabbitMQ. The consumer's name is then refused to queues of other hosts. Defaults to none.
	VirtualHost string
	// MayBeTopic says that the subscriber hides its queue, so Consumer.Queue may be a topic with a queue for each
	// consumer. Defaults to false: with a VirtualHost, the queue is refused to a second consumer of the service.
	MayBeTopic bool
	// DeadLetterQueue is where the operators' tools count its dead letters. Defaults to none: nothing is recorded.
	DeadLetterQueue string
	// OtherDeadLetterQueues are those to which the broker itself moves messages. Defaults to none.
	OtherDeadLetterQueues []string
	// Broker names the broker, unless it is RabbitMQ. Defaults to none.
	Broker string
	// Selector is the JMS message selector with which the consumer reads a shared queue. Defaults to none.
	Selector string
	// Traits is an opaque text that describes the transport. The stack sets it. Defaults to none.
	Traits string
	// RetrySteps are the delays that have a retry queue. Defaults to none.
	RetrySteps []time.Duration
	// Derives says that this process has outbox.Config.KeepSent. Its name in Processes shows that. Defaults to false.
	Derives bool
	// Default says that both are the stack's defaults, which the tools find without a record.
	Default bool
}
