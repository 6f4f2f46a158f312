package driver

import (
	"context"
	"time"
)

// Topology says where the failed messages of a consumer go.
type Topology struct {
	// DeadLetterQueues that it has used, the current one first. Dead letters can be left in the others.
	DeadLetterQueues []string `json:"dead_letter_queues"`
	// RetrySteps are its delays. Earlier releases could give each a retry queue on RabbitMQ.
	RetrySteps []time.Duration `json:"retry_steps"`
	// Broker names the broker of these queues. It is empty for RabbitMQ, and without a broker.Broker.
	Broker string `json:"broker,omitempty"`
	// Selector is the JMS message selector of a consumer that shares its queue, and the broker's dead letter queues.
	Selector string `json:"selector,omitempty"`
	// TakenOver is Consumer.TakenOver. It counts only while the consumer's row has that queue.
	TakenOver string `json:"taken_over,omitempty"`
	// StoredTopic is Consumer.StoredTopic. It counts only while the consumer's row has that topic.
	StoredTopic string `json:"stored_topic,omitempty"`
	// Traits is an opaque text that describes the transport. If a store drops it, the tools go by the name in Broker.
	Traits string `json:"-"`
}

// TopologyStore is a Store that keeps topologies. With other stores, the operators' tools know only default names.
type TopologyStore interface {
	// Topologies returns what SetTopology has stored, by consumer.
	Topologies(ctx context.Context) (map[string]Topology, error)
	// SetTopology replaces the topology of a registered consumer. It must follow a rename.
	SetTopology(ctx context.Context, consumer string, t Topology) error
}
