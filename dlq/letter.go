package dlq

import (
	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// State of a letter.
type State = dead.State

// The states of a letter.
const (
	// Waiting: a redrive can send it.
	Waiting State = dead.Waiting
	// Sending: a run is publishing it, or ended before the broker answered. The next run
	// sends it again.
	Sending State = dead.Sending
	// Sent: the broker confirmed it. If it dies again, it is Waiting again.
	Sent State = dead.Sent
	// Resolved: its claim proves that it was processed, or it was merged into another
	// letter.
	Resolved State = dead.Resolved
	// Parked: an operator set it aside, or it came back too often.
	Parked State = dead.Parked
	// Discarded: an operator gave it up.
	Discarded State = dead.Discarded
)

// States returns all states, in the order of a letter's life.
func States() []State { return dead.States() }

// Reason says in one word why a message became a dead letter.
type Reason = dead.Reason

// The reasons. RabbitMQ's own reasons come from x-death.
const (
	// Failed: a consumer with Sekali gave it up.
	Failed Reason = dead.Failed
	// Poisoned: Watermill's PoisonQueue, Spring AMQP, MassTransit, NServiceBus, Rebus or EasyNetQ gave it up.
	Poisoned Reason = dead.Poisoned
	// Rejected by a consumer without requeue.
	Rejected Reason = dead.Rejected
	// Expired: its time to live ended.
	Expired Reason = dead.Expired
	// MaxLen: the queue was full.
	MaxLen Reason = dead.MaxLen
	// DeliveryLimit: it was returned too often, or its consumers crashed.
	DeliveryLimit Reason = dead.DeliveryLimit
	// Unexplained: the message does not say why.
	Unexplained Reason = dead.Unexplained
)

// Letter is one dead letter. Times are by the clock of the letters' database, unless the
// field says otherwise. A zero time or an empty text means that it is not known. Its fields are:
//
//	ID                 int64         // ID rises with every letter.
//	State              State         // State it is in.
//	Queue              string        // Queue it died in, to which a redrive sends it. Other Pub/Subs have a topic.
//	VirtualHost        string        // VirtualHost of the queue, or the name of another broker.Broker. Empty if the subscriber named
//	                                 // none.
//	Source             string        // Source is the dead letter queue that it was collected from.
//	Consumer           string        // Consumer that gave it up, or whose queue it died in.
//	Key                string        // Key in stored form, see inbox.StoredKey.
//	NoKey              string        // NoKey says why there is no key.
//	Fingerprint        []byte        // Fingerprint of the content.
//	FingerprintGuessed bool          // the letter had no fingerprint, so the fingerprint of its body is used.
//	Reason             Reason        // Reason in one word.
//	Error              string        // Error of the handler, in its last attempt. The error of a panic ends with the function, file and
//	                                 // line.
//	FirstError         string        // FirstError is the error of its first attempt, also before any redrive, if that has another cause
//	                                 // than Error. Get reads it.
//	OtherError         string        // OtherError is the earliest error between those two with yet another cause, such as B after A, B
//	                                 // and A. Get reads it.
//	Kind               string        // Kind is the group of letters that died alike, see Kinds.
//	Shape              string        // Shape is the error without ids and numbers.
//	Attempts           int           // Attempts that had failed when it died.
//	FirstFailure       time.Time     // FirstFailure by the clock of the consumer. It stays when the letter is sent back and dies again.
//	DiedAt             time.Time     // DiedAt by the clock of its consumer or of the broker.
//	ClaimedAt          time.Time     // ClaimedAt is when a failed attempt held the claim, by the clock of the consumer's database. It
//	                                 // proves that the key was not processed before.
//	CollectedAt        time.Time     // CollectedAt is when it came into the table.
//	ChangedAt          time.Time     // ChangedAt is when its state last changed, or when it was last edited.
//	Age                time.Duration // Age since it died, when it was read. If that is not known, since CollectedAt.
//	Seen               int           // Seen counts the copies that were collected as this letter.
//	Redrives           int           // Redrives counts how often it was sent since it was last reopened.
//	Run                string        // Run that sent it last.
//	CopyOf             int64         // CopyOf is an earlier letter with the same content and no key: this one may be a second delivery
//	                                 // of it.
//	MergedInto         int64         // MergedInto is the waiting letter of the same claim that it became part of.
//	Size               int64         // Size of the body in bytes.
//	Message            *Message      // Message as it came from the broker. Only Get reads all of it.
type Letter = dead.Letter

// Message is the message of a letter, as it came from the broker. Its fields are:
//
//	UUID       string         // UUID of the Watermill message.
//	Exchange   string         // Exchange and RoutingKey that it was published with when it became a letter.
//	RoutingKey string
//	Properties Properties     // Properties of AMQP; empty for other Pub/Subs.
//	Headers    map[string]any // Headers with their types: nil, bool, int8, int16, int32, int64, uint8, uint16, uint32, float32,
//	                          // float64, string, []byte, time.Time, Decimal, []any and map[string]any of these. The metadata of other
//	                          // Pub/Subs are strings.
//	Body       []byte         // Body is the payload.
type Message = dead.Message

// Properties are the basic properties of an AMQP message. An empty value is an absent one. The fields are:
//
//	ContentType     string
//	ContentEncoding string
//	DeliveryMode    uint8 // 2 for a persistent message
//	Priority        uint8
//	CorrelationID   string
//	ReplyTo         string
//	Expiration      string // in milliseconds
//	MessageID       string
//	Timestamp       time.Time // in whole seconds
//	Type            string
//	UserID          string
//	AppID           string
type Properties = inbound.Properties

// Decimal is the AMQP decimal in headers: Value / 10^Scale. Its method String returns plain notation, such as 123.45.
// Its fields are:
//
//	Scale uint8
//	Value int32
type Decimal = inbound.Decimal
