package middleware

import (
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Config says how messages become claims. The zero value works with our RabbitMQ
// subscriber, which names the consumer.
type Config struct {
	// Key is the rule that gives the idempotency key. Defaults to inbox.DefaultKey: the
	// event_id header, then source and id of a CloudEvent, then the broker's message ID.
	Key inbox.Key
	// Consumer is the name under which keys are remembered. Use one name for each
	// handler: two handlers with one name would skip each other's messages. Defaults to
	// the queue if the subscriber names it (ours does). Otherwise it is required.
	Consumer string
	// ConsumerIsHandler names the consumer after Watermill's handler instead. Use it if
	// each handler has a queue of its own, as event processors do. Defaults to false.
	ConsumerIsHandler bool
	// Queue that Consumer reads from. Set it if several handlers read the same queue, and
	// so share the name. Defaults to the queue or topic of the handler.
	Queue string
	// Mode of the consumer's first registration. Afterwards the mode in the registry
	// counts. Defaults to inbox.Enforce.
	Mode inbox.Mode
	// Fingerprint identifies the content of a message. The same key with another
	// fingerprint is a Conflict. If the func returns nil, nothing is compared. Defaults to
	// the payload.
	Fingerprint func(msg *message.Message) []byte
	// ProcessUnclaimed runs the handler for messages without a key. Their effect happens
	// once for each delivery. Defaults to false: such a message becomes a dead letter.
	ProcessUnclaimed bool
	// Tombstones runs the handler for the tombstones of package kafka, with a nil payload. Defaults to false: they
	// become dead letters.
	Tombstones bool
	// IgnoreTombstones acknowledges tombstones without an effect. Defaults to false.
	IgnoreTombstones bool
	// Outbox keeps the messages that handlers return, see package outbox. Pass it to
	// Watermill's AddHandler as the publisher, too. Defaults to nil: handlers cannot return
	// messages.
	Outbox Outbox
}

func (c Config) internal() stack.Config {
	return stack.Config{
		Key:               c.Key,
		Consumer:          c.Consumer,
		ConsumerIsHandler: c.ConsumerIsHandler,
		Queue:             c.Queue,
		Mode:              c.Mode,
		Fingerprint:       c.Fingerprint,
		ProcessUnclaimed:  c.ProcessUnclaimed,
		Tombstones:        c.Tombstones,
		IgnoreTombstones:  c.IgnoreTombstones,
		Outbox:            c.Outbox,
	}
}

// Idempotent is router middleware that runs each handler inside a claim, and does
// nothing else. It commits before it returns, so that the router acknowledges after
// the commit.
//
// It does not retry and makes no dead letters: everything but Processed, Duplicate and
// Unclaimed is an error for the middleware around it. Most services want Stack, which
// does all of that.
type Idempotent struct{ inner *stack.Idempotent }

// NewIdempotent checks the configuration. Its errors name the fields.
func NewIdempotent(b *inbox.Inbox, c Config) (*Idempotent, error) {
	inner, err := stack.NewIdempotent(b, c.internal())
	if err != nil {
		return nil, err
	}

	return &Idempotent{inner}, nil
}

// Middleware wraps a handler. Add it inside of everything that retries or turns errors
// into nil (PoisonQueue): between it and the handler, that would commit the claim of a
// failed message.
//
// The handler gets a copy of the message. Its Ack does not reach the broker, because only
// a commit may acknowledge. Its Nack fails the run, as an error does. Metadata that the
// handler sets is copied back after the commit.
func (i *Idempotent) Middleware(fn message.HandlerFunc) message.HandlerFunc {
	return i.inner.Middleware(fn)
}
