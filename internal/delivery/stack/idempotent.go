package stack

import (
	"context"
	"errors"
	"log/slog"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// consumer names the consumer of the message that ctx belongs to.
func (c Config) consumer(ctx context.Context) (string, error) {
	handler := message.HandlerNameFromCtx(ctx)
	switch {
	case c.Consumer != "":
		return c.Consumer, nil
	case c.ConsumerIsHandler:
		return handler, nil
	}
	if queue := queueOf(ctx); queue != "" {
		return queue, nil
	}
	if handler != "" {
		return handler, nil
	}
	return handler, driver.ConfigErrorf("claim", "the subscriber of handler %q does not name its queue: set Config.ConsumerIsHandler if each handler has a queue of its own, or Config.Consumer", handler)
}

// checkOwner refuses a second handler with the same consumer name. handler is empty before the first message.
func (c Config) checkOwner(b *inbox.Inbox, consumer, handler string) error {
	if handler == "" || c.Queue != "" {
		return nil
	}
	if owner := b.Owner(consumer, handler); owner != handler {
		return driver.ConfigErrorf("claim", "handlers %q and %q share the consumer name %q, so each would skip the messages that the other has processed: set Config.ConsumerIsHandler, or give each handler a Consumer of its own; if both read the same queue, name it in Config.Queue", owner, handler, consumer)
	}
	return nil
}

// Idempotent runs each handler inside a claim, and leaves its errors to the middleware around it.
type Idempotent struct {
	config  Config
	inbox   *inbox.Inbox
	settler *settle.Settler
	logger  *slog.Logger
}

// NewIdempotent checks the configuration. Its errors name the fields.
func NewIdempotent(b *inbox.Inbox, c Config) (*Idempotent, error) {
	c, err := c.withDefaults()
	if b == nil {
		err = errors.Join(err, errNoInbox)
	}
	if err != nil {
		return nil, driver.ConfigErrorf("new idempotent middleware", "%w", err)
	}

	logger := secret.Logger(nil)
	settler := settle.New(settle.Config{
		Inbox: b, Key: c.Key, ProcessUnclaimed: c.ProcessUnclaimed,
		Tombstones: c.Tombstones, IgnoreTombstones: c.IgnoreTombstones,
		Fingerprint: settle.FingerprintSetting{Name: "middleware.Config.Fingerprint", IsSet: c.Fingerprint != nil},
		Logger:      logger,
	})

	return &Idempotent{config: c, inbox: b, settler: settler, logger: logger}, nil
}

// errInService stops a handler whose second claim the start of its service could not see.
var errInService = driver.ConfigErrorf("claim", watermillcheck.SecondClaim)

var errPoisoned = inbox.Permanent(errors.New("the handler has failed, and Watermill's PoisonQueue has its message"))

var errNoInbox = errors.New("inbox is nil: open one first, for instance with redisinbox.Open")

// Middleware wraps a handler.
func (i *Idempotent) Middleware(fn message.HandlerFunc) message.HandlerFunc {
	h := &handler{fn: fn, prepare: i.register, gate: i.settler.Gate()}
	h.guard = watermillcheck.New(i.logger, inboxlink.Of(i.inbox).History)

	return func(msg *message.Message) ([]*message.Message, error) {
		if letter.InApplication(msg.Context()) {
			return nil, errInService
		}
		if watermillcheck.RejectRoutedPhantom(msg, i.logger) {
			return nil, nil
		}
		in := h.arrive(msg, i.config.Key)
		consumer, err := i.config.consumer(msg.Context())
		if err != nil {
			return nil, err
		}

		d := &delivery{config: &i.config, msg: msg, in: in, handler: h}
		claim := inbox.Claim{Consumer: consumer}
		out, err := i.settler.Once(msg.Context(), &claim, d, d.handle)
		if d.poisoned {
			return nil, nil
		}
		if err != nil {
			return nil, i.settler.ExplainConflict(out, err, claim.Key, d)
		}
		d.finish()

		return nil, nil
	}
}

// register records the consumer of a handler's first message.
func (i *Idempotent) register(ctx context.Context, consumer, queue, handler string) error {
	if publisher := watermillcheck.Publisher(ctx); publisher != "" {
		return driver.ConfigErrorf("handle", "handler %q has the publisher %s, %s", handler, publisher, hasNoOutbox)
	}
	if on, _ := broker.DeliveryOf(ctx); on.Broker != "" {
		queue = wire.QueueName(on.Broker, queue)
	}

	row := inbox.Consumer{Name: consumer, Queue: queue, Mode: i.config.Mode}
	if err := i.settler.Register(ctx, row, inboxlink.QueueInfo{}); err != nil {
		return err
	}

	return i.config.checkOwner(i.inbox, consumer, handler)
}

const hasNoOutbox = "but a crash after the commit would lose its messages: use middleware.Attach, which has an outbox; " +
	"if it publishes nothing, use AddConsumerHandler"
