package middleware

import (
	"context"
	"log/slog"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// StackConfig says how a Stack treats messages that fail. The zero value works with our
// RabbitMQ subscriber.
type StackConfig struct {
	Config
	// DeadLetterTopic names where the dead letters of a queue go. Defaults to the queue's
	// name and ".dlq".
	DeadLetterTopic func(queue string) string
	// Delayer sends failed messages again after a while. Defaults to the retry queues or the database in packages
	// router and service, and otherwise to none: a message that still fails after InPlace becomes a dead letter.
	Delayer Delayer
	// Delays of the Delayer, in rising order. Each is used for two attempts in a row, the
	// last one for all others. An empty list without a Delayer declares that there is no delayed
	// retry, so no warning says it. Defaults to 5 s, 30 s, 2 min, 10 min, 1 h.
	Delays []time.Duration
	// MaxAttempts of a handler over all deliveries of a message. Waits do not count: a
	// database that is unavailable or has rolled the transaction back, a copy that is running elsewhere, a
	// shutdown. Short delays of inbox.RetryAfter can add attempts. Defaults to 12.
	MaxAttempts int
	// InPlace limits the time of retries while the message is unsettled and others may wait
	// behind it. Defaults to 5 s.
	InPlace time.Duration
	// PublishTimeout limits one publish of a dead letter or delayed retry. Defaults to 30 s.
	PublishTimeout time.Duration
	// Logger defaults to slog.Default().
	Logger *slog.Logger
	// BatchBy names the messages that may share the transaction of a batch, such as those of one tenant. Defaults to
	// nil: all of a queue.
	BatchBy func(msg *message.Message) string
	// Order handles the messages of each group in the order of their numbers, see package order.
	// It needs Stack.StartOrder, which package router calls. Defaults to none.
	Order Ordering
}

// Ordering makes a consumer handle each group's messages in the order of their numbers. Get one from Store.By of
// package order. It is not for others to implement.
type Ordering = settle.Ordering

func (c StackConfig) internal() stack.Options {
	return stack.Options{
		Config:          c.Config.internal(),
		DeadLetterTopic: c.DeadLetterTopic,
		Delayer:         c.Delayer,
		Delays:          c.Delays,
		MaxAttempts:     c.MaxAttempts,
		InPlace:         c.InPlace,
		PublishTimeout:  c.PublishTimeout,
		Logger:          c.Logger,
		BatchBy:         c.BatchBy,
		Order:           c.Order,
		Recovery:        outboxlink.OfConfigured(c.Outbox, secret.Logger(c.Logger)).Recovery,
	}
}

// Stack is everything that a handler needs around it: the claim, retries, delayed
// retries and dead letters.
//
// It settles every message itself: it acknowledges after the commit, or when the broker
// has confirmed the retry or dead letter. Add no retry, poison queue or recoverer of your
// own inside of it. Outside of it, they see no error.
//
// Packages router and service use a Stack for each handler, so the following rules hold for them, too.
//
// # Retries that cost no attempt
//
// A retry after a deadlock, or because a copy of the message is running elsewhere, is a wait, which does not count towards
// MaxAttempts. After 30 waits in a row, or about a day, the message becomes a dead letter.
//
// A panic that carries or follows a database error (a conflict, a deadlock, a lock timeout or a lost connection), as from
// sqlx's MustExec, counts as that database error. That also holds behind Watermill's Recoverer, and for endpoints and
// App.Once, whose callers then see no panic.
//
// # A database that lacks resources
//
// A statement or commit can fail because the database is out of disk space, memory or connections, or because a table is
// full. The error does not say whether the message is the cause, so the consumer looks at what other messages have done
// since this message last failed:
//
//   - If none has committed, the consumer pauses. After InPlace, the message frees its worker and waits for a retry, which
//     costs no attempt.
//   - If some have committed, and others lack a resource too, the message waits for a retry, which costs no attempt.
//   - If some have committed, and none has lacked a resource for a minute, the message uses an attempt, as after any error.
//
// For at least ten minutes, each of these waits lasts at most 30 s, so all messages are done within a minute of the repair.
// Later waits grow to an hour. The message becomes a dead letter after 30 waits, or about seven hours. If no retry delay is
// 30 s or less, the message keeps its worker for 8 minutes. Without retry queues, it then becomes a dead letter.
//
// MySQL and MariaDB may wait for disk space instead of failing. The run then exceeds its Deadline, which costs an attempt.
//
// # Circuit breaker
//
// The breaker opens after 20 dead letters in a row. Messages that do not fit the consumer are usually a producer's mistake,
// so they open it only after 1,000 dead letters in a row. These are the messages with:
//
//   - a type without a handler, or a missing or unreadable type;
//   - a body that the topic's codec, the Marshaler of sekaliamqp, or the marshaler of DeclareTypes cannot decode;
//   - a body that is not JSON, if the handler decodes it and returns the error of encoding/json.
//
// A dead letter does not count at all if it comes from a redrive, or if its idempotency key is missing or was used for
// other content.
//
// An open breaker keeps trying single messages. One that fails normally waits for a retry, up to 30 times, instead of
// becoming a dead letter. But if all other messages wait behind retries in their lanes, each failed try becomes a dead
// letter.
//
// # Retry queues
//
// The delays of RabbitMQ's retry queues are fixed: a RetryAfter of 11 minutes waits in the 10-minute queue and then in
// shorter ones. That counts as one attempt, and can end up to 5 s late.
//
// If the retry queues do not exist, the consumer retries a failed message for up to 5 s (InPlace), and then makes it a
// dead letter. That also happens to each message that an open circuit breaker tries.
type Stack struct{ inner *stack.Stack }

// NewStack checks the configuration. Its errors name the fields. letters publishes the
// dead letters.
func NewStack(b *inbox.Inbox, letters Confirmed, c StackConfig) (*Stack, error) {
	inner, err := stack.New(b, letters, c.internal())
	if err != nil {
		return nil, err
	}

	return &Stack{inner}, nil
}

// Middleware wraps a handler.
func (s *Stack) Middleware(fn message.HandlerFunc) message.HandlerFunc { return s.inner.Middleware(fn) }

// Register registers the consumer of a queue and looks for the dead letter queue. The
// stack does this by itself before the first message of a handler. Call it to find
// configuration errors at start.
func (s *Stack) Register(ctx context.Context, queue string) error {
	return s.inner.Register(ctx, queue)
}

// StartOrder registers the consumer of a queue, and returns. Until ctx ends, held messages whose turn has come go back
// to the queue, through the publisher of dead letters. A stack with an Order handles nothing before this call.
// Without an Order, it does nothing.
func (s *Stack) StartOrder(ctx context.Context, queue string) error {
	return s.inner.StartOrder(ctx, queue)
}
