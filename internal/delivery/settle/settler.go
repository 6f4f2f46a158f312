package settle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Config of a Settler. All fields are required, except where they say otherwise.
type Config struct {
	// Inbox holds the claims.
	Inbox *inbox.Inbox
	// Key is the rule that gives the idempotency key.
	Key inbox.Key
	// Fingerprint is the setting that the error of a conflict names.
	Fingerprint FingerprintSetting
	// ProcessUnclaimed runs the handler for messages without a key. Otherwise they
	// become dead letters.
	ProcessUnclaimed bool
	// Tombstones runs the handler for Kafka's tombstones. Defaults to false.
	Tombstones bool
	// IgnoreTombstones skips them instead. Defaults to false: without Tombstones, they become dead letters.
	IgnoreTombstones bool
	// Ordered says that Bind will be called. Defaults to false.
	Ordered bool
	// Policy limits attempts and waits.
	Policy Policy
	// PublishTimeout limits one publish of a retry or dead letter.
	PublishTimeout time.Duration
	// Recovery records consumers when they start. Messages see only its recovery.Gate. Defaults to nil, as without
	// KeepSent.
	Recovery *recovery.Link
	// Crashes counts the crashes of each message. Defaults to nil: they are not counted.
	Crashes *crashes.Ledger
	// Dispatcher says which messages only another release of the service may handle. Defaults to nil: none.
	Dispatcher Dispatcher
	// Processor says that the handler is a CQRS processor. Defaults to nil: it is none.
	Processor *Processor
	// Wrapped says that the messages have middleware outside their claims, see Wrapped. Defaults to false.
	Wrapped bool
	// AfterDuplicate is called before a duplicate is acknowledged. Its error fails the run. Defaults to nil.
	AfterDuplicate func(ctx context.Context, c inbox.Claim) error
	// HasBacklog reports whether messages wait in the broker that will not run within moments. Defaults to nil: none do.
	HasBacklog func(ctx context.Context) bool
	// Logger for operators.
	Logger *slog.Logger
}

// Message is one delivery, as a transport passes it to Settle.
type Message interface {
	inbox.Message
	// Register registers the consumer before its first message. Afterwards it returns nil
	// at once.
	Register(ctx context.Context) error
	// Fingerprint identifies the content. It is called only if there is a key.
	Fingerprint() ([]byte, error)
	// CustomFingerprint reports whether a func of the user makes the fingerprint.
	CustomFingerprint() bool
	// Delay stores a copy that comes back after wait. Nil means that the copy is safe.
	Delay(ctx context.Context, f wire.Facts, wait time.Duration) error
	// DeadLetter publishes the dead letter. Nil means that the broker confirmed it.
	DeadLetter(ctx context.Context, f wire.Facts) error
	// Settle acknowledges the delivery, or returns it to the broker.
	Settle(ack bool)
}

// Settler settles the deliveries of one process. It is safe for concurrent use.
type Settler struct {
	config  Config
	hooks   inbox.Hooks
	history *history.Recorder
	gate    recovery.Gate
	ledger  *crashes.Ledger // nil unless crashes are counted
	runs    *runLock

	// Tests replace these three.
	probeInbox inboxlink.Prober
	stopped    func(consumer string, why error)                                                                // Inbox.Stopped
	once       func(ctx context.Context, claim *inbox.Claim, m Message, handle Handler) (inbox.Outcome, error) // Once

	opaqueKey      bool                // the key rule has a func of the user, see Note and Predict
	onFirstDefault sync.Map            // names of consumers, see Register
	keyWarned      once.Set[[2]string] // see readKey

	backlog backlogWatch

	mu       sync.Mutex
	breakers map[string]*breaker
}

// New returns a Settler.
func New(c Config) *Settler {
	s := &Settler{
		config: c, hooks: private.Of(c.Inbox).Hooks(), history: inboxlink.Of(c.Inbox).History, gate: recovery.NewGate(c.Recovery),
		stopped: private.Of(c.Inbox).Stopped, breakers: make(map[string]*breaker), runs: &processRuns, ledger: c.Crashes,
	}
	s.once = s.Once
	s.probeInbox = inboxlink.Of(c.Inbox).Probe
	_, err := inbox.ParseKey(c.Key.String())
	s.opaqueKey = err != nil
	return s
}

// breaker returns the circuit breaker of a consumer.
func (s *Settler) breaker(consumer string) *breaker {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.breakers[consumer]
	if b == nil {
		b = newBreaker(s.config.Logger.With("consumer", consumer), func(why error) { s.stopped(consumer, why) })
		s.breakers[consumer] = b
	}
	return b
}

// Once runs handle one time: it finds the key of the message and runs handle inside
// the claim. claim must have the consumer, and may have the lane and the type. Once adds the rest.
func (s *Settler) Once(ctx context.Context, claim *inbox.Claim, m Message, handle func(ctx context.Context) error) (out inbox.Outcome, err error) {
	if err := m.Register(ctx); err != nil {
		return inbox.Failed, err
	}
	if err := s.checkPhase(ctx, m); err != nil {
		return inbox.Failed, err
	}
	found, err := s.key(ctx, claim.Consumer, m)
	key := found.Key
	if refusal := alteredError(m); refusal != nil {
		if err != nil { // the rule may have missed the altered header
			return inbox.Failed, refusal
		}
		handle = func(context.Context) error { return refusal } // the claim shows that the letter is safe to redrive
	}

	noKey := errors.Is(err, inbox.ErrNoKey)
	switch {
	case err == nil:
		*claim, err = s.claimOf(*claim, key, m)
		if err != nil {
			return inbox.Failed, err
		}
		if s.refusesTombstone(m) { // with its key, the letter is safe to redrive
			return inbox.Failed, s.tombstoneError(m)
		}
		if source, ok := m.(inbound.Source); ok {
			ctx = inbound.WithSource(ctx, source)
		}
		ctx = found.Context(ctx)
		next, _ := m.(Followed)
		if s.config.Processor != nil {
			out, err = s.doProcessor(ctx, claim, handle, next)
		} else {
			out, err = private.Of(s.config.Inbox).DoBefore(ctx, *claim, handle, next)
		}
		return s.afterClaim(ctx, *claim, m, out, err)
	case errors.Is(err, inbox.Skip):
		return inbox.Unclaimed, nil
	case errors.Is(err, txn.ErrCodecUnavailable): // the message may have a key, so it must not run without a claim
	case noKey && s.config.ProcessUnclaimed && !errors.Is(err, inbox.ErrUnreadable), private.Of(s.config.Inbox).Observes(claim.Consumer):
		return s.config.Inbox.DoUnclaimed(ctx, claim.Consumer, handle)
	}
	err = fmt.Errorf("key for consumer %q by rule %q: %w", claim.Consumer, s.rule(claim.Consumer), err)
	if noKey { // it will have none next time; the error of a func may go away
		err = inbox.Permanent(err)
	}
	return inbox.Failed, err
}

// afterClaim takes the result of a claim that has a key, and calls Config.AfterDuplicate for a duplicate.
func (s *Settler) afterClaim(
	ctx context.Context, claim inbox.Claim, m Message, out inbox.Outcome, err error,
) (inbox.Outcome, error) {
	if out == inbox.Duplicate && isEcho(m, claim) {
		return inbox.Failed, errEcho
	}
	if out == inbox.Duplicate && s.config.AfterDuplicate != nil {
		if err := s.config.AfterDuplicate(ctx, claim); err != nil {
			return inbox.Failed, err
		}
	}

	return out, err
}
