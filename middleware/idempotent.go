package middleware

import (
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Idempotent is the claim alone, for a router whose claims are in Redis. It runs each handler with its claim, skips duplicates,
// and commits before it returns, so that the router acknowledges after the commit.
//
// It has no outbox, no retries and no dead letters. Each outcome but Processed, Duplicate and Unclaimed is an error for the
// middleware around it, also an outage. So give PoisonQueue a filter, as examples/redis does.
type Idempotent struct{ inner *stack.Idempotent }

// NewIdempotent checks the configuration. Its errors name the fields. It refuses an inbox in an SQL database, which takes [Attach].
func NewIdempotent(b *inbox.Inbox, c Config) (*Idempotent, error) {
	inner, err := stack.NewIdempotent(b, c)
	if err != nil {
		return nil, err
	}
	if _, isSQL := inboxlink.Of(b).Store.(sqldb.InboxStore); isSQL {
		return nil, driver.ConfigErrorf("new idempotent middleware", "the inbox is in an SQL database: use middleware.Attach, "+
			"which keeps its claims, and also has an outbox, retries and dead letters")
	}

	return &Idempotent{inner: inner}, nil
}

// Middleware wraps a handler. Add it after Retry and PoisonQueue, so that each attempt has a transaction of its own. In
// the other order, a run that was repeated or poisoned is rolled back. Do not add middleware of your own after it that
// turns errors into nil, because that commits the claim of a failed message. Remove Deduplicator and InstantAck, which lose
// failed messages.
//
// The handler gets a copy of the message. Its Ack does not reach the broker, because only a commit may acknowledge. Its Nack
// fails the run, as an error does. Metadata that the handler sets is copied back after the commit. It cannot return messages.
func (i *Idempotent) Middleware(fn message.HandlerFunc) message.HandlerFunc {
	return i.inner.Middleware(fn)
}
