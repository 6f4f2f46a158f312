package router

import (
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/internal/engine"
)

// HandlerConfig overrides the Config for one handler.
type HandlerConfig struct {
	// Key gives the idempotency key. Defaults to that of Config.Stack.
	Key inbox.Key
	// Fingerprint identifies the content of a message. Defaults to that of Config.Stack.
	Fingerprint Fingerprinter
	// MaxAttempts before a message becomes a dead letter. Defaults to that of Config.Stack.
	MaxAttempts int
	// Concurrency is the number of messages or calls at once. A batch handler cannot have one. Defaults to
	// Config.Concurrency or Config.CallConcurrency.
	Concurrency int
	// Order handles the messages of each group in the order of their numbers, see package order.
	// Defaults to that of Config.Stack.
	Order middleware.Ordering
	// MaxDelay is how long messages may wait in the queue before "sekali status" calls the consumer behind. A negative
	// value allows any backlog. Defaults to 5 min, and with a Selector to any backlog.
	MaxDelay time.Duration
	// Selector is a JMS message selector, such as "JMSType = 'paid'", for a queue that other applications read, too. It
	// needs ActiveMQ or Artemis, see docs/guides/jms.md. Defaults to none: all messages.
	Selector string
	// Tombstones runs the handler for Kafka's tombstones, with a nil payload. Defaults to Config.Stack.Tombstones.
	Tombstones bool
	// IgnoreTombstones acknowledges them without an effect. With neither setting, they become dead letters. Defaults to
	// Config.Stack.IgnoreTombstones.
	IgnoreTombstones bool
}

// Fingerprinter is middleware.Config.Fingerprint for one handler.
type Fingerprinter = interface {
	Fingerprint(msg *message.Message) []byte
}

// Configure changes the settings of a topic's handler. Call it after the handler was added, and before Run.
func (r *Router) Configure(topic string, c HandlerConfig) error {
	return r.engine.Configure(topic, engine.ConsumerConfig(c))
}
