package stack

import (
	"context"
	"errors"
	"log/slog"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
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

	events     *eventStore // nil without an SQL database
	publishers sync.Map    // the targets of Publisher, by name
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
	log := secret.Logger(nil)
	settler := settle.New(settle.Config{
		Inbox: b, Key: c.Key, ProcessUnclaimed: c.ProcessUnclaimed,
		Tombstones: c.Tombstones, IgnoreTombstones: c.IgnoreTombstones,
		Fingerprint: settle.FingerprintSetting{Name: "middleware.Config.Fingerprint", IsSet: c.Fingerprint != nil},
		Recovery:    outboxlink.OfConfigured(c.Outbox, log).Recovery, Logger: log,
	})
	return &Idempotent{config: c, inbox: b, settler: settler, logger: log, events: newEventStore(b)}, nil
}

// errInService stops a handler whose second claim the start of its service could not see.
var errInService = driver.ConfigErrorf("claim", watermillcheck.SecondClaim)

var errPoisoned = inbox.Permanent(errors.New("the handler has failed, and Watermill's PoisonQueue has its message"))

var errNoInbox = errors.New("inbox is nil: open one first, for instance with pginbox.Open")

// Middleware wraps a handler.
func (i *Idempotent) Middleware(fn message.HandlerFunc) message.HandlerFunc {
	h := &handler{fn: fn, inbox: i.inbox, prepare: func(ctx context.Context, b *inbox.Inbox, consumer, queue, handler string) error {
		on, _ := broker.DeliveryOf(ctx)
		if on.Broker != "" {
			queue = wire.QueueName(on.Broker, queue)
		}
		row := inbox.Consumer{Name: consumer, Queue: queue, Mode: i.config.Mode}
		if err := i.settler.Register(ctx, row, inboxlink.QueueInfo{}); err != nil {
			return err
		}
		return i.config.subscribe(ctx, b, i.settler, consumer, handler, on.Broker)
	}}
	log := secret.Logger(nil)
	h.gate = i.settler.Gate()
	h.guard = watermillcheck.New(log, inboxlink.Of(i.inbox).History)
	return func(msg *message.Message) ([]*message.Message, error) {
		if letter.InApplication(msg.Context()) {
			return nil, errInService
		}
		if watermillcheck.RejectRoutedPhantom(msg, log) {
			return nil, nil
		}
		in := h.arrive(msg, i.config.Key)
		consumer, err := i.config.consumer(msg.Context())
		if err != nil {
			return nil, err
		}
		d := &delivery{config: &i.config, msg: msg, in: in, handler: h, keepsReturned: i.keepsReturned(msg.Context())}
		if i.settler.Defer(msg.Context(), in, d, wire.Facts{}) {
			return nil, nil
		}

		claim := inbox.Claim{Consumer: consumer}
		out, events, err := i.claim(d, &claim)
		if d.poisoned {
			return nil, nil
		}
		if err != nil {
			return nil, i.settler.ExplainConflict(out, err, claim.Key, d)
		}
		i.settler.Note(claim, d, recovery.Receipt{Skipped: out == inbox.Unclaimed})
		d.finish()
		return i.send(msg, events)
	}
}

// useOutbox says what to write.
const useOutbox = "open one with outbox.Open, set Config.Outbox, and pass it to AddHandler as the publisher"

// checkPublisher refuses a handler whose messages Watermill's router would publish after the commit: a
// crash between the two would lose them.
func (c Config) checkPublisher(ctx context.Context) error {
	name := watermillcheck.Publisher(ctx)
	if name == "" || c.Outbox != nil && name == c.Outbox.String() {
		return nil
	}
	return driver.ConfigErrorf("handle", "handler %q has the publisher %s, which publishes after the commit, so a crash could lose messages: %s; if it publishes nothing, use AddConsumerHandler", message.HandlerNameFromCtx(ctx), name, useOutbox)
}
