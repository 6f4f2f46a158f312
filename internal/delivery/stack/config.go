package stack

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Users know the types of this file by their names in package middleware.

// Config says how messages become claims. The zero value works.
type Config struct {
	// Key is the rule that gives the idempotency key. Defaults to inbox.DefaultKey: the event_id header, then source and id
	// of a CloudEvent, then the broker's message ID.
	Key inbox.Key
	// Consumer is the name under which keys are remembered. Use one name for each handler: two handlers with one name would
	// skip each other's messages. Defaults to the queue, in a service and on the subscriber of package rabbit, and otherwise
	// to the handler's name.
	Consumer string
	// ConsumerIsHandler names the consumer after Watermill's handler instead. Use it if each handler has a queue of its own,
	// as event processors do. Defaults to false.
	ConsumerIsHandler bool
	// Queue that Consumer reads from. Set it if several handlers read the same queue, and so share the name. Defaults to the
	// queue or topic of the handler.
	Queue string
	// Mode of the consumer's first registration. Afterwards the mode in the registry counts. Defaults to inbox.Enforce.
	Mode inbox.Mode
	// Fingerprint identifies the content of a message. The same key with another fingerprint is a Conflict. If the func
	// returns nil, nothing is compared. Defaults to the payload.
	Fingerprint func(msg *message.Message) []byte
	// ProcessUnclaimed runs the handler for messages without a key. Their effect happens once for each delivery. Defaults to
	// false: such a message becomes a dead letter.
	ProcessUnclaimed bool
	// Tombstones runs the handler for the tombstones of package kafka, with a nil payload. Defaults to false: they become
	// dead letters.
	Tombstones bool
	// IgnoreTombstones acknowledges tombstones without an effect. Defaults to false.
	IgnoreTombstones bool
}

// Outbox keeps the messages of handlers until their transaction has committed, and then sends them. It is an *outbox.Outbox,
// unless a test kit wraps that.
type Outbox interface {
	// Publisher writes messages in the transaction of the handler whose context they have.
	message.Publisher
	// String is the name by which Watermill's router knows the publisher of a handler.
	String() string
	// Relay sends messages until ctx ends.
	Relay(ctx context.Context, target broker.Publisher) error
}

// Settings are the defaults of a service's handlers, with the treatment of messages that fail. The zero value works.
type Settings struct {
	Config

	// DeadLetterTopic names the dead letter queue of a queue. Defaults to the transport's choice, which on RabbitMQ is the
	// queue's name and ".dlq".
	DeadLetterTopic func(queue string) string
	// Delays between the attempts of a message, in rising order. Each is used for two attempts in a row, the last one for
	// all others. Defaults to 5 s, 30 s, 2 min, 10 min, 1 h.
	Delays []time.Duration
	// MaxAttempts of a handler over all deliveries of a message. Waits do not count: a database that is unavailable or has
	// rolled the transaction back, a copy that is running elsewhere, a shutdown. Short delays of inbox.RetryAfter can add
	// attempts. Defaults to 12.
	MaxAttempts int
	// InPlace limits the time of retries while the message is unsettled and others may wait behind it. Defaults to 5 s.
	InPlace time.Duration
	// PublishTimeout limits one try to store a dead letter or delayed retry. Defaults to 30 s.
	PublishTimeout time.Duration
	// Logger defaults to the service's.
	Logger *slog.Logger
	// BatchBy names the messages that may share the transaction of a batch, such as one tenant's messages. Defaults to nil:
	// all of a queue.
	BatchBy func(msg *message.Message) string
	// Order handles the messages of each group in the order of their numbers, see package order. service.Options.Order sets
	// it for one handler. Defaults to none.
	Order settle.Ordering
}

func (c Config) withDefaults() (Config, error) {
	var errs []error
	if c.Key == nil {
		c.Key = inbox.DefaultKey
	}
	if err := inbox.CheckKey(c.Key); err != nil {
		errs = append(errs, fmt.Errorf("Key: %w", err))
	}
	if c.Consumer != "" && c.ConsumerIsHandler {
		errs = append(errs, errors.New("Consumer and ConsumerIsHandler: set only one of them"))
	}
	if c.Tombstones && c.IgnoreTombstones {
		errs = append(errs, errors.New("Tombstones and IgnoreTombstones: set only one of them"))
	}
	if c.Queue != "" && c.Consumer == "" {
		errs = append(errs, errors.New("Queue without Consumer: name the consumer, too"))
	}
	return c, errors.Join(errs...)
}

func (s Settings) withDefaults() (Settings, error) {
	var err error
	s.Config, err = s.Config.withDefaults()
	errs := []error{err}

	for i, d := range s.Delays {
		if d <= 0 {
			errs = append(errs, fmt.Errorf("Delays[%d] is %s: must be positive", i, d))
		}
	}
	if s.MaxAttempts < 0 || s.InPlace < 0 || s.PublishTimeout < 0 {
		errs = append(errs, fmt.Errorf("MaxAttempts is %d, InPlace %s, PublishTimeout %s: must not be negative",
			s.MaxAttempts, s.InPlace, s.PublishTimeout))
	}

	policy := settle.DefaultPolicy()
	if len(s.Delays) == 0 {
		s.Delays = policy.Delays
	}
	if s.DeadLetterTopic == nil {
		s.DeadLetterTopic = func(queue string) string { return queue + ".dlq" }
	}
	s.MaxAttempts = cmp.Or(s.MaxAttempts, policy.MaxAttempts)
	s.InPlace = cmp.Or(s.InPlace, policy.InPlace)
	s.PublishTimeout = cmp.Or(s.PublishTimeout, 30*time.Second)
	s.Logger = secret.Logger(s.Logger)

	return s, errors.Join(errs...)
}
