package outboxlink

import (
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Reader is a consumer as the outbox sees it while one of its handlers publishes.
type Reader interface {
	// Reads reports whether the messages of a topic may reach the consumer. Every publish calls it, so it must be cheap.
	Reads(topic string) bool
	// CheckEcho returns an error if the consumer would get the event, and find a key in it that the handler's run has claimed.
	CheckEcho(e OwnEvent) error
}

// OwnEvent is a message that a handler publishes to a topic of its own consumer.
type OwnEvent struct {
	Topic string
	// Message is as the relay would send it, with its final event_id.
	Message *message.Message
	// Delayed is true for a timer.
	Delayed bool
	// Running is the claim of the handled message. It has no key in a batch that has not named the event's cause.
	Running inbox.Claim
	// IsClaimed reports whether a key in stored form is the running claim's, or else any key of that batch.
	IsClaimed func(key string) bool
}

// Readers has the consumers of the outbox's service, by name. It is safe for concurrent use.
type Readers struct{ byName sync.Map }

// Set adds or replaces a consumer.
func (r *Readers) Set(consumer string, reader Reader) { r.byName.Store(consumer, reader) }

// Of returns nil for an unknown consumer, such as a loop around Inbox.Do.
func (r *Readers) Of(consumer string) Reader {
	found, _ := r.byName.Load(consumer)
	reader, _ := found.(Reader)

	return reader
}
