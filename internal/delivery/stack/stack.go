package stack

import (
	"cmp"
	"context"
	"runtime"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Options of a Stack are the user's Settings, and the parts that the engine adds.
type Options struct {
	Settings

	// Delayer stores the retries. It is required.
	Delayer Delayer
	// KeepsLanes reports whether the later messages of a lane wait behind a retry. Defaults to nil: they do not.
	KeepsLanes func() bool
	// HasBacklog is settle.Config.HasBacklog.
	HasBacklog func(ctx context.Context) bool
	// Recovery belongs to the Outbox. It is nil without one.
	Recovery *recovery.Link
	// Crashes counts the crashes of each message. Defaults to nil: they are not counted.
	Crashes *crashes.Ledger
	// Fingerprinter takes the place of Fingerprint, which must be set, too. Defaults to nil.
	Fingerprinter Fingerprinter
	// FingerprintSetting is settle.Config.Fingerprint.
	FingerprintSetting settle.FingerprintSetting
	// Dispatcher is settle.Config.Dispatcher.
	Dispatcher settle.Dispatcher
	// Processor is settle.Config.Processor.
	Processor *settle.Processor
	// Guarded says that the handler keeps its own middleware from repeating it, or hiding its error. The stack then does
	// not look for such middleware. Defaults to false.
	Guarded bool
	// Outside runs the middleware that is outside the claim. Defaults to nil: there is none.
	Outside Outside
	// FailureHandlers run in place of making a dead letter. Defaults to nil: there are none.
	FailureHandlers FailureHandlers
	// AfterDuplicate is settle.Config.AfterDuplicate.
	AfterDuplicate func(ctx context.Context, c inbox.Claim) error
	// StoredTopic is inboxlink.QueueInfo.StoredTopic.
	StoredTopic string
}

// Delayer sends a message to its queue again after d. It returns nil when the message is safe.
type Delayer func(ctx context.Context, msg *message.Message, d time.Duration) error

// Fingerprinter is a Config.Fingerprint that can fail. After an error, nothing is claimed: a substitute would be stored, and
// would make each later copy a conflict.
type Fingerprinter interface {
	// TryFingerprint hashes content, which is the received message without its route.
	TryFingerprint(received, content *message.Message) ([]byte, error)
	// HashesOnlyBody reports that messages with equal bodies are copies, as they are without a Fingerprinter. Tools that
	// lack the Fingerprinter can then compare a message with a claim.
	HashesOnlyBody() bool
}

// Stack runs handlers inside claims, and settles their messages.
type Stack struct {
	config  Options
	inbox   *inbox.Inbox
	letters broker.Publisher
	settler *settle.Settler
	known   sync.Map // queues that Register has registered
	ordered sync.Map // the settle.Sequencer of each consumer
}

// New checks the options. Its errors name the fields. letters publishes the dead letters.
func New(b *inbox.Inbox, letters broker.Publisher, c Options) (*Stack, error) {
	hasDefaultDelays := len(c.Delays) == 0
	var err error
	if c.Settings, err = c.withDefaults(); err != nil {
		return nil, driver.ConfigErrorf("Router.Stack", "%w", err)
	}

	settler := settle.New(settle.Config{
		Inbox: b, Key: c.Key, ProcessUnclaimed: c.ProcessUnclaimed, Ordered: c.Order != nil,
		Tombstones: c.Tombstones, IgnoreTombstones: c.IgnoreTombstones,
		Policy:         settle.Policy{MaxAttempts: c.MaxAttempts, InPlace: c.InPlace, Delays: c.Delays, Probes: hasDefaultDelays},
		PublishTimeout: c.PublishTimeout, Recovery: c.Recovery, Logger: c.Logger,
		Crashes: c.Crashes, Dispatcher: c.Dispatcher, Processor: c.Processor, Fingerprint: c.FingerprintSetting,
		Wrapped: c.Outside != nil, AfterDuplicate: c.AfterDuplicate, HasBacklog: c.HasBacklog,
	})

	return &Stack{config: c, inbox: b, letters: letters, settler: settler}, nil
}

// Consumer returns what a subscription needs to know of a consumer of this stack.
func (s *Stack) Consumer(name string) inbound.Consumer { return s.settler.ConsumerNamed(name) }

// Middleware wraps a handler.
func (s *Stack) Middleware(fn message.HandlerFunc) message.HandlerFunc {
	return s.wrap(fn, nil)
}

// wrap returns a handler that settles its messages in batches, or one by one with fn.
func (s *Stack) wrap(fn message.HandlerFunc, batches *settle.Batcher[*delivery]) message.HandlerFunc {
	h := &handler{fn: fn, prepare: s.prepare, gate: s.settler.Gate()}
	h.guard = watermillcheck.New(s.config.Logger, inboxlink.Of(s.inbox).History)
	if s.config.Guarded {
		h.guard.StopProbing()
	}
	return func(msg *message.Message) ([]*message.Message, error) {
		if watermillcheck.RejectRoutedPhantom(msg, s.config.Logger) {
			return nil, nil
		}
		if batches == nil { // a batch runs on a goroutine of its own
			growStack()
		}
		in := h.arrive(msg, s.config.Key)
		ctx, cancel := letter.UntilStopping(msg.Context())
		defer cancel()
		consumer, _ := s.config.consumer(ctx) // delivery.Register returns the error
		d := &delivery{config: &s.config.Config, msg: msg, in: in, handler: h, stack: s}
		returned := false
		defer func() {
			if !returned && d.acked { // the handler called Goexit, which ends the router's goroutine, too
				msg.Ack()
			}
		}()
		switch {
		case s.config.Order != nil:
			s.settleOrdered(ctx, consumer, d)
		case batches != nil:
			batches.Settle(ctx, consumer, in, d)
		default:
			s.settler.Delivery(ctx, consumer, in, d, d.handle).Settle()
		}
		returned = true
		if d.acked {
			d.finish()
		}
		return nil, nil // no error for the router: the log has the cause already
	}
}

// growStack makes the stack of this goroutine as large as a message needs. Watermill starts a goroutine for each
// message, with a small stack, which Go would otherwise copy again and again on the way to the database.
//
//go:noinline
func growStack() {
	var room [8 << 10]byte // Go rounds the stack up to 16 KiB
	runtime.KeepAlive(&room)
}

// Register registers the consumer of a queue. Call it at the start, to find configuration errors before the first message.
func (s *Stack) Register(ctx context.Context, queue string) error {
	err := s.prepare(ctx, cmp.Or(s.config.Consumer, queue), queue, "")
	if err == nil {
		s.known.Store(queue, true)
	}
	return err
}

func (s *Stack) prepare(ctx context.Context, consumer, queue, handler string) error {
	var host string
	registered := queue
	if p, ok := s.letters.(broker.VirtualHoster); ok {
		host = p.VirtualHost()
		registered = wire.QueueName(host, queue)
	}

	// The registry may have another queue by now, see docs/operations/changing-consumers.md.
	if _, known := s.known.Load(queue); !known {
		row := inbox.Consumer{Name: consumer, Queue: registered, Mode: s.config.Mode}
		if err := s.settler.Register(ctx, row, s.describe(host, queue)); err != nil {
			return err
		}
	}

	if err := s.config.checkOwner(s.inbox, consumer, handler); err != nil {
		return err
	}

	return s.settler.Subscribe(ctx, consumer, host, message.SubscribeTopicFromCtx(ctx), s.config.Queue == "")
}

// describe returns what the registry records of a queue, for the operators' tools.
func (s *Stack) describe(host, queue string) inboxlink.QueueInfo {
	info := inboxlink.QueueInfo{VirtualHost: host, DeadLetterQueue: s.config.DeadLetterTopic(queue), RetrySteps: s.config.Delays}
	info.StoredTopic = s.config.StoredTopic

	if d, ok := s.letters.(settle.Describer); ok {
		name, deadLetterQueues := d.Describe(queue)
		info.Broker = name
		info.OtherDeadLetterQueues = deadLetterQueues[min(1, len(deadLetterQueues)):] // DeadLetterTopic replaces the first one
		info.Selector = d.Selector()
		info.Traits = d.Traits().Encode()
	}

	return info
}
