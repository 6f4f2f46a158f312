package letter

// Depth says how many messages a broker has for one queue.
type Depth struct {
	// Waiting in the queue. Those that are being handled do not count.
	Waiting int `json:"waiting"`
	// Retrying: they failed, and wait in a retry queue.
	Retrying int `json:"retrying"`
	// RetriesUnknown: Retrying says nothing, because only RabbitMQ has retry queues that can be counted.
	RetriesUnknown bool `json:"retries_unknown,omitempty"`
	// RetryQueues that have messages.
	RetryQueues []string `json:"retry_queues,omitempty"`
	// Dead: they are in the dead letter queue, and not in the table of package dlq.
	Dead int `json:"dead"`
	// DeadLetterQueue is its name.
	DeadLetterQueue string `json:"dead_letter_queue"`
	// NoDeadLetterQueue: there is no queue of that name.
	NoDeadLetterQueue bool `json:"no_dead_letter_queue,omitempty"`
	// DeadIn splits Dead by dead letter queue. A consumer can have had several, and share them with others.
	DeadIn map[string]int `json:"dead_in,omitempty"`
	// UnstorableIn counts the dead letters that the database refused, by queue. Package dlq sets both maps.
	UnstorableIn map[string]int `json:"unstorable_in,omitempty"`
	// Consumers that are connected to the queue.
	Consumers int `json:"consumers"`
	// Missing: there is no such queue.
	Missing bool `json:"missing,omitempty"`
	// Scheduled messages are not due yet, and are no part of Waiting.
	Scheduled int `json:"scheduled,omitempty"`
	// Stranded is the part of Waiting that the Consumers cannot get, because it is on another node of the broker.
	Stranded int `json:"stranded,omitempty"`
}
