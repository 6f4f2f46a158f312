package stack

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Options of a Stack. middleware.StackConfig explains the first group of fields, and their defaults.
type Options struct {
	Config

	DeadLetterTopic func(queue string) string
	Delayer         Delayer
	Delays          []time.Duration
	MaxAttempts     int
	InPlace         time.Duration
	PublishTimeout  time.Duration
	Logger          *slog.Logger
	BatchBy         func(msg *message.Message) string
	Order           settle.Ordering

	// Recovery belongs to the Outbox. It is nil without one.
	Recovery *recovery.Link
	// Crashes counts the crashes of each message. Defaults to nil: they are not counted.
	Crashes *crashes.Ledger
	// Fingerprinter takes the place of Fingerprint, which must be set, too. Defaults to nil.
	Fingerprinter Fingerprinter
	// FingerprintSetting is settle.Config.Fingerprint. Defaults to the field of middleware.StackConfig.
	FingerprintSetting settle.FingerprintSetting
	// Dispatcher is settle.Config.Dispatcher.
	Dispatcher settle.Dispatcher
	// Processor is settle.Config.Processor.
	Processor *settle.Processor
	// Guarded says that the handler keeps its own middleware from repeating it, or hiding its error. The stack then does
	// not look for such middleware. Defaults to false.
	Guarded bool
}

// Delayer is middleware.Delayer.
type Delayer interface {
	Delay(ctx context.Context, msg *message.Message, d time.Duration) (time.Duration, error)
}

// Fingerprinter is a Config.Fingerprint that can fail. After an error, nothing is claimed: a substitute would be stored, and
// would make each later copy a conflict.
type Fingerprinter interface {
	// TryFingerprint hashes content, which is the received message without its route.
	TryFingerprint(received, content *message.Message) ([]byte, error)
	// HashesOnlyBody reports that messages with equal bodies are copies, as they are without a Fingerprinter. Tools that
	// lack the Fingerprinter can then compare a message with a claim.
	HashesOnlyBody() bool
}

func (c Options) withDefaults() (Options, error) {
	var errs []error
	var err error
	c.Config, err = c.Config.withDefaults()
	errs = append(errs, err)
	if c.DeadLetterTopic == nil {
		c.DeadLetterTopic = func(queue string) string { return queue + ".dlq" }
	}
	if c.Delayer == nil && len(c.Delays) > 0 {
		errs = append(errs, errors.New("Delays without a Delayer: set the Delayer, too"))
	}
	if c.Delayer != nil && len(c.Delays) == 0 {
		c.Delays = settle.DefaultDelays()
	}
	for i, d := range c.Delays {
		if d <= 0 {
			errs = append(errs, fmt.Errorf("Delays[%d] is %s: must be positive", i, d))
		}
	}
	if c.MaxAttempts < 0 || c.InPlace < 0 || c.PublishTimeout < 0 {
		errs = append(errs, fmt.Errorf("MaxAttempts is %d, InPlace %s, PublishTimeout %s: must not be negative", c.MaxAttempts, c.InPlace, c.PublishTimeout))
	}
	policy := settle.DefaultPolicy()
	c.MaxAttempts = cmp.Or(c.MaxAttempts, policy.MaxAttempts)
	c.InPlace = cmp.Or(c.InPlace, policy.InPlace)
	c.PublishTimeout = cmp.Or(c.PublishTimeout, 30*time.Second)
	c.Logger = secret.Logger(c.Logger)
	return c, errors.Join(errs...)
}

// Stack runs handlers inside claims, and settles their messages. middleware.Stack has the rules.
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
	defaultDelays := len(c.Delays) == 0
	c, err := c.withDefaults()
	if b == nil {
		err = errors.Join(err, errNoInbox)
	}
	if letters == nil {
		err = errors.Join(err, errors.New("letters is nil: pass the publisher for dead letters (Trust adapts any message.Publisher)"))
	}
	var doubts []watermillcheck.Warning
	if p, ok := PublisherAs[message.Publisher](letters); ok {
		var lossy error
		doubts, lossy = watermillcheck.CheckPublisher(p, "the publisher of dead letters")
		err = errors.Join(err, lossy)
		if watermillcheck.DropsKnownIDs(p) {
			err = errors.Join(err, errDropsCopies)
		}
	}
	if err != nil {
		return nil, driver.ConfigErrorf("new stack", "%w", err)
	}
	for _, w := range doubts { // Trust has logged them
		w.Show(inboxlink.Of(b).History)
	}
	s := &Stack{config: c, inbox: b, letters: letters}
	_, fixed := c.Delayer.(settle.Stepper)
	ownSetting := settle.FingerprintSetting{Name: "StackConfig.Fingerprint", IsSet: c.Fingerprint != nil}
	s.settler = settle.New(settle.Config{
		Inbox: b, Key: c.Key, ProcessUnclaimed: c.ProcessUnclaimed, Ordered: c.Order != nil, FixedDelays: fixed,
		Tombstones: c.Tombstones, IgnoreTombstones: c.IgnoreTombstones,
		Policy:         settle.Policy{MaxAttempts: c.MaxAttempts, InPlace: c.InPlace, Delays: c.Delays, Probes: defaultDelays},
		PublishTimeout: c.PublishTimeout, Recovery: c.Recovery, Logger: c.Logger,
		Crashes: c.Crashes, Dispatcher: c.Dispatcher, Processor: c.Processor,
		Fingerprint: cmp.Or(c.FingerprintSetting, ownSetting),
	})
	if c.Delayer == nil && c.Delays == nil {
		c.Logger.Warn("delayed retry is off: a message that still fails after InPlace becomes a dead letter; set a Delayer to try it again later", "in_place", c.InPlace)
	}
	return s, nil
}

// Consumer returns what a subscription needs to know of a consumer of this stack.
func (s *Stack) Consumer(name string) inbound.Consumer { return s.settler.ConsumerNamed(name) }

// Middleware wraps a handler.
func (s *Stack) Middleware(fn message.HandlerFunc) message.HandlerFunc {
	return s.wrap(fn, nil)
}

// errInService stops a handler whose second claim the start of its service could not see.
var errInService = driver.ConfigErrorf("claim", watermillcheck.SecondClaim)

// wrap returns a handler that settles its messages in batches, or one by one with fn.
func (s *Stack) wrap(fn message.HandlerFunc, batches *settle.Batcher[*delivery]) message.HandlerFunc {
	h := &handler{fn: fn, prepare: s.prepare, inbox: s.inbox, gate: s.settler.Gate()}
	h.guard = watermillcheck.New(s.config.Logger, inboxlink.Of(s.inbox).History)
	if s.config.Guarded {
		h.guard.StopProbing()
	}
	return func(msg *message.Message) ([]*message.Message, error) {
		if letter.InApplication(msg.Context()) {
			return nil, errInService
		}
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

// Register registers the consumer of a queue and looks for the dead letter queue. The
// stack does this by itself before the first message of a handler. Call it to find
// configuration errors at start.
func (s *Stack) Register(ctx context.Context, queue string) error {
	err := s.prepare(ctx, s.inbox, cmp.Or(s.config.Consumer, queue), queue, "")
	if err == nil {
		s.known.Store(queue, true)
	}
	return err
}

func (s *Stack) prepare(ctx context.Context, b *inbox.Inbox, consumer, queue, handler string) error {
	s.warnHiddenHost(ctx)
	if _, known := s.known.Load(queue); known { // the registry may have another queue by now, see docs/operations/changing-consumers.md
		return s.config.subscribe(ctx, b, s.settler, consumer, handler, s.virtualHost(ctx))
	}
	topic := s.config.DeadLetterTopic(queue)
	if finder, ok := PublisherAs[topicFinder](s.letters); ok {
		err := finder.FindTopic(letter.ToQueue(ctx, topic), topic)
		switch {
		case err == nil:
		case broker.ResultOf(err) == broker.Refused:
			return driver.ConfigErrorf("find the dead letter queue", "messages that cannot be handled need a place: create the queue, "+
				"name another one in DeadLetterTopic (not one that other teams share: a collector moves all its letters into "+
				"your database): %w", err)
		default: // the broker is away
			return &driver.Error{Op: "find the dead letter queue", Class: driver.Down, Err: err}
		}
	}
	steps := s.config.Delays
	if d, ok := s.config.Delayer.(settle.Stepper); ok {
		steps = d.Steps()
	}
	described := settle.Describe(s.virtualHost(ctx), queue, topic, steps)
	described.MayBeTopic = handler != "" && queueOf(ctx) == ""
	if d, ok := PublisherAs[settle.Describer](s.letters); ok {
		name, all := d.Describe(queue) // topic replaces the first one
		described.Broker, described.OtherDeadLetterQueues, described.Default = name, all[min(1, len(all)):], false
		described.Selector = d.Selector()
		described.Traits = d.Traits().Encode()
	}
	queue, err := s.registeredQueue(ctx, b, consumer, queue)
	if err != nil {
		return err
	}
	if err := s.settler.Register(ctx, inbox.Consumer{Name: consumer, Queue: queue, Mode: s.config.Mode}, described); err != nil {
		return err
	}
	return s.config.subscribe(ctx, b, s.settler, consumer, handler, s.virtualHost(ctx))
}
