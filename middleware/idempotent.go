package middleware

import (
	"database/sql"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Idempotent is router middleware that runs each handler in a transaction with its claim, and skips duplicates. It commits
// before it returns, so that the router acknowledges after the commit.
//
// It does not retry and makes no dead letters: everything but Processed, Duplicate and
// Unclaimed is an error for the middleware around it. Package service does all of that.
//
// # Events
//
// The messages that a handler returns, or gives to [Idempotent.Publisher], commit with its claim. They are published after
// the commit and before the ack. A publish that fails is repeated. If the process ends first, the broker redelivers the
// handler's message. So each duplicate publishes the stored events again, with the same UUIDs, but without the values of
// their contexts. They stay in the table sekali_responses until their claim is purged, or their key is erased.
type Idempotent struct {
	inner *stack.Idempotent
	db    func() *sql.DB
}

// NewIdempotent checks the configuration. Its errors name the fields.
func NewIdempotent(b *inbox.Inbox, c Config) (*Idempotent, error) {
	inner, err := stack.NewIdempotent(b, c)
	if err != nil {
		return nil, err
	}

	db := sync.OnceValue(func() *sql.DB {
		joined, err := b.DB(inbox.DBConfig{Strict: true})
		if err != nil {
			panic(err)
		}
		return joined
	})

	return &Idempotent{inner: inner, db: db}, nil
}

// DB returns the pool for the handlers' repositories, whose statements join the transaction in msg.Context(). It is
// [inbox.Inbox.DB] with Strict, so it refuses a statement without a transaction, unless its context has [inbox.AllowPool].
// DB panics if the store does not use database/sql.
func (i *Idempotent) DB() *sql.DB { return i.db() }

// Publisher wraps p for buses, and for handlers that publish themselves. A message with the context of a running handler
// is sent after that handler's commit. Other messages are refused, because each retry of a handler that forgot its context
// would send one more. In routes and jobs, give a message [inbox.AllowPool] as its context, and it is sent at once. name is
// stored with the events, so keep it the same in all releases.
//
// Call Publisher before the router runs. It panics if name is taken, or if the inbox is not in an SQL database.
func (i *Idempotent) Publisher(name string, p message.Publisher) message.Publisher {
	return i.inner.Publisher(name, p)
}

// Middleware wraps a handler. Add it after Retry and PoisonQueue, so that each attempt has a transaction of its own. In
// the other order, a run that was repeated or poisoned is rolled back. Do not add middleware of your own after it that
// turns errors into nil, because that commits the claim of a failed message.
//
// The handler gets a copy of the message. Its Ack does not reach the broker, because only
// a commit may acknowledge. Its Nack fails the run, as an error does. Metadata that the
// handler sets is copied back after the commit.
func (i *Idempotent) Middleware(fn message.HandlerFunc) message.HandlerFunc {
	return i.inner.Middleware(fn)
}
