package dlq

import (
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// State of a letter.
type State string

// The states of a letter.
const (
	// Waiting: a redrive can send it.
	Waiting State = "waiting"
	// Sending: a run is publishing it, or ended before the broker answered. The next run
	// sends it again.
	Sending State = "sending"
	// Sent: the broker confirmed it. If it dies again, it is Waiting again.
	Sent State = "sent"
	// Resolved: its claim proves that it was processed, or it was merged into another
	// letter.
	Resolved State = "resolved"
	// Parked: an operator set it aside, or it came back too often.
	Parked State = "parked"
	// Discarded: an operator gave it up.
	Discarded State = "discarded"
)

// States returns all states, in the order of a letter's life.
func States() []State { return []State{Waiting, Sending, Sent, Resolved, Parked, Discarded} }

// Reason says in one word why a message became a dead letter.
type Reason string

// The reasons. Those of RabbitMQ itself come from x-death.
const (
	// Failed: a consumer with Sekali gave it up.
	Failed Reason = "failed"
	// Poisoned: Watermill's PoisonQueue, Spring AMQP, MassTransit, NServiceBus, Rebus or EasyNetQ gave it up.
	Poisoned Reason = "poisoned"
	// Rejected by a consumer without requeue.
	Rejected Reason = "rejected"
	// Expired: its time to live ended.
	Expired Reason = "expired"
	// MaxLen: the queue was full.
	MaxLen Reason = "maxlen"
	// DeliveryLimit: it was returned too often, or its consumers crashed.
	DeliveryLimit Reason = "delivery_limit"
	// Unexplained: the message does not say why.
	Unexplained Reason = "unexplained"
)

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

// Letter is one dead letter. Times are by the clock of the letters' database, unless the
// field says otherwise. A zero time or an empty text means that it is not known.
type Letter struct {
	// ID rises with every letter.
	ID int64 `json:"id"`
	// State it is in.
	State State `json:"state"`
	// Queue it died in, to which a redrive sends it. Other Pub/Subs have a topic.
	Queue string `json:"queue"`
	// VirtualHost of the queue, or the name of another broker.Broker. Empty if the subscriber named none.
	VirtualHost string `json:"virtual_host,omitempty"`
	// Source is the dead letter queue that it was collected from.
	Source string `json:"source"`
	// Consumer that gave it up, or whose queue it died in.
	Consumer string `json:"consumer,omitempty"`
	// Key in stored form, see inbox.StoredKey.
	Key string `json:"key,omitempty"`
	// NoKey says why there is no key.
	NoKey string `json:"no_key,omitempty"`
	// Fingerprint of the content.
	Fingerprint []byte `json:"fingerprint,omitempty"`
	// FingerprintGuessed: the letter had no fingerprint, so that of its body is used.
	FingerprintGuessed bool `json:"fingerprint_guessed,omitempty"`
	// Reason in one word.
	Reason Reason `json:"reason"`
	// Error of the handler, in its last attempt. The error of a panic ends with the function, file and line.
	Error string `json:"error,omitempty"`
	// FirstError is the error of its first attempt, also before any redrive, if that has another cause than Error. Get
	// reads it.
	FirstError string `json:"first_error,omitempty"`
	// OtherError is the earliest error between those two with yet another cause, such as B after A, B and A. Get reads it.
	OtherError string `json:"other_error,omitempty"`
	// Kind is the group of letters that died alike, see Kinds.
	Kind string `json:"kind"`
	// Shape is the error without ids and numbers.
	Shape string `json:"-"`
	// Attempts that had failed when it died.
	Attempts int `json:"attempts"`
	// FirstFailure by the clock of the consumer. It stays when the letter is sent back and dies again.
	FirstFailure time.Time `json:"first_failure,omitzero"`
	// DiedAt by the clock of its consumer or of the broker.
	DiedAt time.Time `json:"died_at,omitzero"`
	// ClaimedAt is when a failed attempt held the claim, by the clock of the consumer's
	// database. It proves that the key was not processed before.
	ClaimedAt time.Time `json:"claimed_at,omitzero"`
	// CollectedAt is when it came into the table.
	CollectedAt time.Time `json:"collected_at"`
	// ChangedAt is when its state last changed, or when it was last edited.
	ChangedAt time.Time `json:"changed_at"`
	// Age since it died, when it was read. If that is not known, since CollectedAt.
	Age time.Duration `json:"-"`
	// Seen counts the copies that were collected as this letter.
	Seen int `json:"seen"`
	// Redrives counts how often it was sent since it was last reopened.
	Redrives int `json:"redrives"`
	// Run that sent it last.
	Run string `json:"run,omitempty"`
	// CopyOf is an earlier letter with the same content and no key: this one may be a
	// second delivery of it.
	CopyOf int64 `json:"copy_of,omitempty"`
	// MergedInto is the waiting letter of the same claim that it became part of.
	MergedInto int64 `json:"merged_into,omitempty"`
	// Size of the body in bytes.
	Size int64 `json:"size"`
	// Message as it came from the broker. Only Get reads all of it.
	Message *Message `json:"-"`

	bodyPrint []byte    // recognises the body
	amqp      bool      // the message came from AMQP, with typed headers
	sentKey   string    // key that the last run gave it; "" if it kept its own
	sentAt    time.Time // when sentKey was made, by the clock of the consumer's database
}

// died returns when the letter died, as well as that is known.
func (l *Letter) died() time.Time {
	if l.DiedAt.IsZero() {
		return l.CollectedAt
	}
	return l.DiedAt
}

// failedSince returns the first failure, or when the letter died if no failure is known.
func (l *Letter) failedSince() time.Time {
	if l.FirstFailure.IsZero() {
		return l.died()
	}
	return l.FirstFailure
}

// registeredQueue returns the name of the queue in the registry of consumers.
func (l *Letter) registeredQueue() string {
	if l.VirtualHost == "" {
		return l.Queue
	}
	return wire.QueueName(l.VirtualHost, l.Queue)
}

// Message is the message of a letter, as it came from the broker.
type Message struct {
	// UUID of the Watermill message.
	UUID string
	// Exchange and RoutingKey that it was published with when it became a letter.
	Exchange, RoutingKey string
	// Properties of AMQP; empty for other Pub/Subs.
	Properties Properties
	// Headers with their types: nil, bool, int8, int16, int32, int64, uint8, uint16,
	// uint32, float32, float64, string, []byte, time.Time, Decimal, []any and
	// map[string]any of these. The metadata of other Pub/Subs are strings.
	Headers map[string]any
	// Body is the payload.
	Body []byte
}

// header returns the text of a header, "" if there is none.
func (m *Message) header(name string) string {
	text, _ := letter.Text(m.Headers[name])
	return text
}
