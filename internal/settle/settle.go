package settle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/backoff"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Config of a Settler. All fields are required, except where they say otherwise.
type Config struct {
	// Inbox holds the claims.
	Inbox *inbox.Inbox
	// Key is the rule that gives the idempotency key.
	Key inbox.Key
	// ProcessUnclaimed runs the handler for messages without a key. Otherwise they
	// become dead letters.
	ProcessUnclaimed bool
	// Ordered says that Bind will be called. Defaults to false.
	Ordered bool
	// Policy limits attempts and waits.
	Policy Policy
	// FixedDelays says that the delayer is a Stepper, so a retry can come back early.
	FixedDelays bool
	// PublishTimeout limits one publish of a retry or dead letter.
	PublishTimeout time.Duration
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
	Fingerprint() []byte
	// CustomFingerprint reports whether a func of the user makes the fingerprint.
	CustomFingerprint() bool
	// Delay publishes a copy that comes back after about wait. It returns the delay that
	// it chose. Nil means that the broker confirmed the copy.
	Delay(ctx context.Context, f letter.Facts, wait time.Duration) (time.Duration, error)
	// DeadLetter publishes the dead letter. Nil means that the broker confirmed it.
	DeadLetter(ctx context.Context, f letter.Facts) error
	// Settle acknowledges the delivery, or returns it to the broker.
	Settle(ack bool)
}

// Settler settles the deliveries of one process. It is safe for concurrent use.
type Settler struct {
	config Config
	hooks  inbox.Hooks
	// stopped tells operators why a consumer is paused. It is Inbox.Stopped, but for tests.
	stopped func(consumer string, why error)
	once    func(ctx context.Context, claim *inbox.Claim, m Message, handle func(ctx context.Context) error) (inbox.Outcome, error) // Once, but for tests

	onFirstDefault sync.Map // names of consumers, see Register
	keyWarned      sync.Map // see readKey
	keyWarnings    atomic.Int32

	mu    sync.Mutex
	gates map[string]*gate
}

// New returns a Settler.
func New(c Config) *Settler {
	s := &Settler{config: c, hooks: c.Inbox.Hooks(), stopped: c.Inbox.Stopped, gates: make(map[string]*gate)}
	s.once = s.Once
	return s
}

// Delivery is one delivery on its way.
type Delivery struct {
	*Settler

	ctx      context.Context //nolint:containedctx // of the consumer: ends when it shuts down
	message  Message
	handle   func(ctx context.Context) error
	gate     *gate
	claim    inbox.Claim
	facts    letter.Facts // of the message so far
	started  time.Time    // of the runs in place
	retries  *backoff.Backoff
	patience time.Time     // when a paused delivery is returned; zero if it never waited
	named    bool          // as a failure, by the handler of a batch whose other messages succeeded
	turns    chan struct{} // limits how many messages of batches run alone at once; nil for others
	others   int           // messages that had succeeded when this one met a configuration error; 0 if it met none
	call     callContext
	place    Turn // nil unless it is ordered
}

// Delivery returns a delivery that handle can process. The caller must call Settle.
//
// ctx ends when the consumer shuts down. Handlers that are running can finish then;
// deliveries that wait go back to the broker.
func (s *Settler) Delivery(ctx context.Context, consumer string, m Message, handle func(ctx context.Context) error) *Delivery {
	return &Delivery{
		Settler: s, ctx: ctx, message: m, handle: handle, gate: s.gate(consumer),
		claim: inbox.Claim{Consumer: consumer}, facts: letter.Before(m), started: time.Now(),
	}
}

// Settle runs the handler inside a claim, as often as necessary, and settles the delivery.
// Nothing is acknowledged before it is committed, or confirmed as a retry or dead
// letter.
func (d *Delivery) Settle() {
	settled := false
	defer func() {
		if !settled {
			d.left(recover())
		}
	}()
	if postponed, ack := d.postpone(); postponed {
		settled = true
		d.message.Settle(ack)
		return
	}
	for {
		next, entered := decision{action: requeue}, time.Now()
		probe, err := d.gate.enter(d.ctx, &d.patience)
		d.started = d.started.Add(time.Since(entered)) // a pause is not spent in place
		if err == nil {
			next = d.run(probe)
		} else if errors.Is(err, errPatience) && len(d.config.Policy.Delays) > 0 {
			// Not back to the queue: that counts against the delivery limit of the broker.
			next = decision{action: delay, wait: d.config.Policy.Delays[0], reason: err}
		}
		if next.action == retry && d.waitInPlace(next) || next.action == pause {
			continue
		}
		ack := d.carryOut(next)
		settled = true
		d.message.Settle(ack)
		return
	}
}

// left settles a delivery whose handler called runtime.Goexit, which ends this
// goroutine, too. A panic can only come from a func of the configuration.
func (d *Delivery) left(panicked any) {
	ack := false
	if panicked != nil {
		d.log().Error("panic while a delivery was settled, it goes back to the queue", "panic", fmt.Sprint(panicked), "stack", string(debug.Stack()))
	} else {
		ack = d.carryOut(d.decide(inbox.Failed, errLeft, true))
	}
	d.message.Settle(ack)
}

var errLeft = errors.New("the handler called runtime.Goexit: it must return")

func (s *Settler) gate(consumer string) *gate {
	s.mu.Lock()
	defer s.mu.Unlock()
	g := s.gates[consumer]
	if g == nil {
		g = newGate(s.config.Logger.With("consumer", consumer), func(why error) { s.stopped(consumer, why) })
		s.gates[consumer] = g
	}
	return g
}

// run runs the handler once and decides what comes next. If the consumer is paused,
// this run is the probe: the others continue as soon as it has its claim.
func (d *Delivery) run(probe bool) (next decision) {
	if d.turns != nil {
		defer d.turn()()
		if !probe && d.gate.closed() != nil {
			return decision{action: pause}
		}
	}
	defer func() {
		if v := recover(); v != nil { // nil for a Goexit, which propagates
			d.log().Error("handler panicked", "attempt", d.facts.Attempts+1, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
			next = d.decide(inbox.Failed, fmt.Errorf("handler panicked: %v", v), false)
		}
		if probe {
			d.gate.probed(next.action != pause && next.action != requeue)
		}
	}()
	ctx, handle := d.runContext(), d.handle
	if d.facts.Attempts > 0 {
		ctx = inbox.WithAttempt(ctx, d.facts.Attempts+1)
	}
	if probe {
		handle = func(ctx context.Context) error {
			if probe && d.gate.claimed() {
				probe = false
			}
			return d.handle(ctx)
		}
	}
	if d.place != nil {
		return d.runInTurn(ctx, handle)
	}
	out, err := d.once(ctx, &d.claim, d.message, handle)
	d.started = d.started.Add(d.call.report.Throttled)
	d.gate.called(&d.call.report, err, d.facts.Attempts > 0, probe)
	return d.decide(out, err, false)
}

// turn waits for the turn of a message from a batch. Hundreds of them can come at once. If they waited for a
// connection instead, their transactions would run out of time, as if the database were away.
func (d *Delivery) turn() (leave func()) {
	began := time.Now()
	select {
	case d.turns <- struct{}{}:
		d.started = d.started.Add(time.Since(began))
		return func() { <-d.turns }
	case <-d.ctx.Done(): // nothing begins
		return func() {}
	}
}

// Once runs handle one time: it finds the key of the message and runs handle inside
// the claim. claim must have the consumer; Once adds the key and the fingerprint.
func (s *Settler) Once(ctx context.Context, claim *inbox.Claim, m Message, handle func(ctx context.Context) error) (out inbox.Outcome, err error) {
	if err := m.Register(ctx); err != nil {
		return inbox.Failed, err
	}
	found, err := s.key(ctx, claim.Consumer, m)
	key := found.Key
	noKey := errors.Is(err, inbox.ErrNoKey)
	switch {
	case err == nil:
		*claim = claimOf(claim.Consumer, key, m)
		return s.config.Inbox.Do(found.Context(ctx), *claim, handle)
	case errors.Is(err, inbox.Skip):
		return inbox.Unclaimed, nil
	case noKey && s.config.ProcessUnclaimed && !errors.Is(err, inbox.ErrUnreadable), s.config.Inbox.Observes(claim.Consumer):
		return s.config.Inbox.DoUnclaimed(ctx, claim.Consumer, handle)
	}
	err = fmt.Errorf("key for consumer %q by rule %q: %w", claim.Consumer, s.rule(claim.Consumer), err)
	if noKey { // it will have none next time; the error of a func may go away
		err = inbox.Permanent(err)
	}
	return inbox.Failed, err
}

// key returns the key of the message. A key that an operator gave it for this
// consumer comes before the rule.
func (s *Settler) key(ctx context.Context, consumer string, m Message) (inbox.Reading, error) {
	v, ok := m.Header(letter.HeaderKey)
	if !ok {
		return s.readKey(ctx, consumer, m)
	}
	value, _ := letter.Text(v)
	if key, ok := letter.KeyFor(value, consumer); ok {
		return inbox.Reading{Key: key}, nil
	}
	// It was given under a former name of this consumer, or for another one.
	c, _, err := s.config.Inbox.Consumer(ctx, consumer)
	if err != nil {
		return inbox.Reading{}, err
	}
	if key, ok := letter.KeyFor(value, c.FormerNames...); ok {
		return inbox.Reading{Key: key}, nil
	}
	return s.readKey(ctx, consumer, m)
}

// decide applies the policy to the result of a run, and counts it.
func (d *Delivery) decide(out inbox.Outcome, err error, final bool) decision {
	if err != nil && d.retries == nil {
		d.retries = backoff.New(retryFirst, retryLimit)
	}
	r := run{outcome: out, err: err, attempts: d.facts.Attempts + 1, waits: d.facts.Waits, spent: time.Since(d.started), final: final}
	if err != nil {
		r.backoff = d.retries.Next()
	}
	r.trial = d.facts.Trial
	r.alone = d.others > 0 && d.failsAlone(err)
	next := d.config.Policy.decide(r)
	// A message without a key and a conflict are the producer's fault. A message that an
	// operator sent again is expected to fail. Many of one batch can fail in a row, although others succeed.
	if next.action == deadLetter && next.attempt && !errors.Is(err, inbox.ErrNoKey) && !d.facts.Redriven && !d.named && d.gate.died(err) {
		next = d.config.Policy.spared(r, next)
	}
	switch {
	case next.action == ack:
		d.gate.succeeded(out != inbox.Duplicate)
		return next
	case next.action == pause:
		if d.others == 0 {
			d.others = d.gate.successes()
		}
		d.gate.pause(err)
		return next
	case next.attempt:
		d.facts.Attempts, d.facts.Waits = d.facts.Attempts+1, 0
	case next.action == delay:
		d.facts.Waits++
	}
	if d.facts.FirstFailure.IsZero() {
		d.facts.FirstFailure = time.Now()
	}
	if next.action == retry && next.attempt {
		d.log().Warn("handler failed, it runs again at once", "attempt", d.facts.Attempts, "wait", next.wait, "err", err)
	}
	return next
}

// carryOut does what was decided, and reports whether to acknowledge the delivery.
func (d *Delivery) carryOut(next decision) (acknowledge bool) {
	switch next.action {
	case ack:
		return true
	case delay:
		if d.delay(next) {
			return true
		}
		if d.ctx.Err() != nil {
			return false
		}
		// The retry queue is missing or full.
		next.reason = fmt.Errorf("the retry queue accepts no message: %w", next.reason)
		return d.conclude(next)
	case deadLetter:
		return d.conclude(next)
	case requeue, retry, pause:
	}
	d.log().Debug("message goes back to the queue", "err", next.reason)
	return false
}

// log names the message in every line.
func (d *Delivery) log() *slog.Logger {
	return d.config.Logger.With("consumer", d.claim.Consumer, "key", d.claim.Key)
}
