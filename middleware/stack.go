package middleware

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
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/core/settle"
	"github.com/sekali-mq/sekali/internal/core/watermillcheck"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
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

func (c StackConfig) withDefaults() (StackConfig, error) {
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
type Stack struct {
	linkedSettler

	config  StackConfig
	inbox   *inbox.Inbox
	letters Confirmed
	settler *settle.Settler
	known   sync.Map // queues that Register has registered
	ordered sync.Map // the settle.Sequencer of each consumer
}

// linkedSettler lets a router count crashes.
type linkedSettler = settle.Link

// NewStack checks the configuration. Its errors name the fields. letters publishes the
// dead letters.
func NewStack(b *inbox.Inbox, letters Confirmed, c StackConfig) (*Stack, error) {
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
	s.settler = settle.New(settle.Config{
		Inbox: b, Key: c.Key, ProcessUnclaimed: c.ProcessUnclaimed, Ordered: c.Order != nil, FixedDelays: fixed,
		Tombstones: c.Tombstones, IgnoreTombstones: c.IgnoreTombstones,
		Policy:         settle.Policy{MaxAttempts: c.MaxAttempts, InPlace: c.InPlace, Delays: c.Delays, Probes: defaultDelays},
		PublishTimeout: c.PublishTimeout, Recovery: outboxlink.OfConfigured(c.Outbox, c.Logger).Recovery, Logger: c.Logger,
	})
	s.linkedSettler = settle.LinkTo(s.settler)
	if c.Delayer == nil && c.Delays == nil {
		c.Logger.Warn("delayed retry is off: a message that still fails after InPlace becomes a dead letter; set a Delayer to try it again later", "in_place", c.InPlace)
	}
	return s, nil
}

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
	if s.settler.TrustsHandlers() {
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
		h.arrive(msg, s.config.Key)
		ctx, cancel := letter.UntilStopping(msg.Context())
		defer cancel()
		consumer, _ := s.config.consumer(ctx) // delivery.Register returns the error
		d := &delivery{config: &s.config.Config, msg: msg, handler: h, stack: s}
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
			batches.Settle(ctx, consumer, d)
		default:
			s.settler.Delivery(ctx, consumer, d, d.handle).Settle()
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
	if finder, ok := PublisherAs[TopicFinder](s.letters); ok {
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
