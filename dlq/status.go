package dlq

import (
	"context"

	"github.com/sekali-mq/sekali/dlq/internal/status"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// Kind is a group of letters that died alike: they have one queue, reason and cause, as far as the error shows. HTTP
// statuses, error codes, the place of a panic, and table and constraint names count. IDs, other numbers, email addresses,
// URL paths, quoted values, the strings of a JSON body, the name after "no such item" or "unknown item", and the number of
// attempts are ignored. A stored letter keeps its kind after an upgrade. Its fields are:
//
//	ID      string    // ID for Filter.Kind.
//	Queue   string    // Queue they died in.
//	Broker  string    // Broker of the queue, unless it is RabbitMQ or has no name.
//	Reason  Reason    // Reason in one word.
//	Shape   string    // Shape of their error: without what is ignored.
//	Count   int64     // Count of letters.
//	Since   time.Time // Since is the first failure of any of them, and Last is when the last one died.
//	Last    time.Time
//	Example int64     // Example is the ID of the newest letter.
//	Error   string    // Error is the whole error of the newest letter, without secrets.
type Kind = status.Kind

// Kinds groups the letters that f chooses, the largest group first. f must not have
// Headers, Verdicts or Limit.
func (l *Letters) Kinds(ctx context.Context, f Filter) (kinds []Kind, err error) {
	return status.Kinds(ctx, l.table, f)
}

// Broker says what is in the queues. A rabbit.Connection is one. If it is a broker.Counter, too, single queues
// are counted with that. It must be safe for concurrent use.
type Broker interface {
	// VirtualHost of the queues.
	VirtualHost() string
	// Depth of one queue, with its dead letter queue and the retry queues of the default delays.
	Depth(ctx context.Context, queue string) (Depth, error)
}

// ConsumerState answers an operator's first question: is anything stopped?
type ConsumerState = status.ConsumerState

// The states of a consumer.
const (
	// Runs: it takes messages.
	Runs ConsumerState = status.Runs
	// PausedByOperator: it waits for inbox.Change.
	PausedByOperator ConsumerState = status.PausedByOperator
	// StoppedItself: a process has stopped it, and resumes it when the cause is gone.
	StoppedItself ConsumerState = status.StoppedItself
	// Absent: no process handles its queue.
	Absent ConsumerState = status.Absent
	// Silent: its processes have not been heard of for a while. They ended, or cannot reach the
	// database.
	Silent ConsumerState = status.Silent
	// Retired: an operator has declared that its handler was removed, and no process has run it since.
	Retired ConsumerState = status.Retired
)

// Status of one queue. Its fields are:
//
//	Queue      string        // Queue in the registry of consumers, and Inbox of its consumer. Without a registered consumer, Inbox is
//	                         // empty.
//	Inbox      string
//	BrokerName string        // BrokerName is that of the queue's broker, unless it is RabbitMQ. A broker without a name has
//	                         // "(unnamed)".
//	Traits     string        // Traits is an opaque text that describes the transport to the operators' tools. It may be empty.
//	Consumer   string        // Consumer of the queue.
//	State      ConsumerState // State of the consumer, Why it is in it, and Since when.
//	Why        string
//	Since      time.Time
//	MoveTo     string        // MoveTo is set if the queue has no consumer because it has moved to another queue. Give it to Edit.Queue.
//	Processes  int           // Processes of the consumer: those that were seen lately, and how many of them have stopped it.
//	Stopped    int
//	Broker     *Depth        // Broker says what is in the queues. Nil if it was not asked.
//	Uncounted  string        // Uncounted says why the broker cannot tell, if it was asked.
//	Letters    int64         // Letters in the table that need an operator: waiting, sending or parked.
//	Parked     int64         // Parked are those among them that no redrive sends.
//	WaitingRun string        // WaitingRun is the ID of a redrive of them that waits for an instance of their service, if there is one.
//	DyingSince time.Time     // DyingSince is the first failure among them, and LastDeath is when the last one died.
//	LastDeath  time.Time
//	Top        *Kind         // Top is the largest kind of them. Nil if there are none.
//	Kinds      []Kind        // Kinds of them, the largest first.
//
// Its method Dead() int64 returns how many dead letters there are, in the dead letter queue and in the table.
// Uncollected() int returns how many are in the dead letter queue.
type Status = status.Status

// Status returns the state of each queue that has a registered consumer or dead letters, ordered
// by name. Without a broker (nil), it says nothing about messages in queues. An HTTP endpoint is listed only while it
// is paused.
func (l *Letters) Status(ctx context.Context, b Broker) (all []Status, err error) {
	return status.Read(ctx, l.table, b)
}

// Depth says how many messages a broker has for one queue. Its fields are:
//
//	Waiting           int            // in the queue, without those that are being handled
//	Retrying          int            // in its retry queues
//	RetriesUnknown    bool           // Retrying says nothing: only RabbitMQ has retry queues that can be counted
//	RetryQueues       []string       // the retry queues that have messages
//	Dead              int            // in the dead letter queue, and so not in the table of package dlq
//	DeadLetterQueue   string         // its name
//	NoDeadLetterQueue bool           // there is no queue of that name
//	DeadIn            map[string]int // Dead by dead letter queue; set by package dlq
//	UnstorableIn      map[string]int // dead letters that the database refused, by queue; set by package dlq
//	Consumers         int            // that are connected to the queue
//	Missing           bool           // there is no such queue
//	Scheduled         int            // not due yet, and no part of Waiting
//	Stranded          int            // the part of Waiting on nodes of the broker that have no consumer
type Depth = letter.Depth
