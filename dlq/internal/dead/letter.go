// Package dead has a dead letter as a value: its message and the stored form of that, what the message says about its death, and
// the consumer that it belongs to. It does not touch the tables of letters.
package dead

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
	Waiting   State = "waiting"
	Sending   State = "sending"
	Sent      State = "sent"
	Resolved  State = "resolved"
	Parked    State = "parked"
	Discarded State = "discarded"
)

// States returns all states, in the order of a letter's life.
func States() []State { return []State{Waiting, Sending, Sent, Resolved, Parked, Discarded} }

// Reason says in one word why a message became a dead letter.
type Reason string

// The reasons. RabbitMQ's own reasons come from x-death.
const (
	Failed        Reason = "failed"
	Poisoned      Reason = "poisoned"
	Rejected      Reason = "rejected"
	Expired       Reason = "expired"
	MaxLen        Reason = "maxlen"
	DeliveryLimit Reason = "delivery_limit"
	Unexplained   Reason = "unexplained"
)

// Letter is dlq.Letter.
type Letter struct {
	ID    int64  `json:"id"`    // ID rises with every letter.
	State State  `json:"state"` // State it is in.
	Queue string `json:"queue"` // Queue it died in, to which a redrive sends it. Other Pub/Subs have a topic.
	// VirtualHost of the queue, or the name of another broker.Broker. Empty if the subscriber named none.
	VirtualHost string `json:"virtual_host,omitempty"`
	Source      string `json:"source"`                // Source is the dead letter queue that it was collected from.
	Consumer    string `json:"consumer,omitempty"`    // Consumer that gave it up, or whose queue it died in.
	Key         string `json:"key,omitempty"`         // Key in stored form, see inbox.StoredKey.
	NoKey       string `json:"no_key,omitempty"`      // NoKey says why there is no key.
	Fingerprint []byte `json:"fingerprint,omitempty"` // Fingerprint of the content.
	// FingerprintGuessed: the letter had no fingerprint, so the fingerprint of its body is used.
	FingerprintGuessed bool   `json:"fingerprint_guessed,omitempty"`
	Reason             Reason `json:"reason"` // Reason in one word.
	// Error of the handler, in its last attempt. The error of a panic ends with the function, file and line.
	Error string `json:"error,omitempty"`
	// FirstError is the error of its first attempt, also before any redrive, if that has another cause than Error. Get
	// reads it.
	FirstError string `json:"first_error,omitempty"`
	// OtherError is the earliest error between those two with yet another cause, such as B after A, B and A. Get reads it.
	OtherError string `json:"other_error,omitempty"`
	Kind       string `json:"kind"`     // Kind is the group of letters that died alike, see Kinds.
	Shape      string `json:"-"`        // Shape is the error without ids and numbers.
	Attempts   int    `json:"attempts"` // Attempts that had failed when it died.
	// FirstFailure by the clock of the consumer. It stays when the letter is sent back and dies again.
	FirstFailure time.Time `json:"first_failure,omitzero"`
	DiedAt       time.Time `json:"died_at,omitzero"` // DiedAt by the clock of its consumer or of the broker.
	// ClaimedAt is when a failed attempt held the claim, by the clock of the consumer's
	// database. It proves that the key was not processed before.
	ClaimedAt   time.Time `json:"claimed_at,omitzero"`
	CollectedAt time.Time `json:"collected_at"` // CollectedAt is when it came into the table.
	ChangedAt   time.Time `json:"changed_at"`   // ChangedAt is when its state last changed, or when it was last edited.
	// Age since it died, when it was read. If that is not known, since CollectedAt.
	Age      time.Duration `json:"-"`
	Seen     int           `json:"seen"`          // Seen counts the copies that were collected as this letter.
	Redrives int           `json:"redrives"`      // Redrives counts how often it was sent since it was last reopened.
	Run      string        `json:"run,omitempty"` // Run that sent it last.
	// CopyOf is an earlier letter with the same content and no key: this one may be a
	// second delivery of it.
	CopyOf     int64    `json:"copy_of,omitempty"`
	MergedInto int64    `json:"merged_into,omitempty"` // MergedInto is the waiting letter of the same claim that it became part of.
	Size       int64    `json:"size"`                  // Size of the body in bytes.
	Message    *Message `json:"-"`                     // Message as it came from the broker. Only Get reads all of it.

	stored Stored
}

// Stored has the columns of a letter that are no part of the public API.
type Stored struct {
	BodyPrint []byte    // recognises the body
	AMQP      bool      // the message came from AMQP, with typed headers
	SentKey   string    // key that the last run gave it; "" if it kept its own
	SentAt    time.Time // when SentKey was made, by the clock of the consumer's database

	Keys *KeySource // nil unless the letter was read only for its verdict
}

// StoredOf gives the parts of package dlq these columns. A method or an exported field would be public.
func StoredOf(l *Letter) *Stored { return &l.stored }

// Died returns when the letter died, as well as that is known.
func Died(l *Letter) time.Time {
	if l.DiedAt.IsZero() {
		return l.CollectedAt
	}
	return l.DiedAt
}

// FailedSince returns the first failure, or when the letter died if no failure is known.
func FailedSince(l *Letter) time.Time {
	if l.FirstFailure.IsZero() {
		return Died(l)
	}
	return l.FirstFailure
}

// RegisteredQueue returns the name of the queue in the registry of consumers.
func RegisteredQueue(l *Letter) string {
	if l.VirtualHost == "" {
		return l.Queue
	}
	return wire.QueueName(l.VirtualHost, l.Queue)
}

// Message is the message of a letter, as it came from the broker.
type Message struct {
	UUID                 string             // UUID of the Watermill message.
	Exchange, RoutingKey string             // Exchange and RoutingKey that it was published with when it became a letter.
	Properties           inbound.Properties // Properties of AMQP; empty for other Pub/Subs.
	// Headers with their types: nil, bool, int8, int16, int32, int64, uint8, uint16,
	// uint32, float32, float64, string, []byte, time.Time, Decimal, []any and
	// map[string]any of these. The metadata of other Pub/Subs are strings.
	Headers map[string]any
	Body    []byte // Body is the payload.
}

// Header returns the text of a header, "" if there is none.
func Header(m *Message, name string) string {
	text, _ := letter.Text(m.Headers[name])
	return text
}

// OpenStates are the states of letters that may still need a claim.
var OpenStates = []State{Waiting, Sending, Sent, Parked}

// FinishedStates are the states of letters that need nothing any more.
var FinishedStates = []State{Resolved, Discarded}

// Lineage returns the claims that led to a message.
func Lineage(m *Message) wire.Lineage {
	return wire.LineageOf(func(name string) string { return Header(m, name) })
}
