package settle

import (
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// The waits between two runs in place.
const (
	retryFirst = 100 * time.Millisecond
	retryLimit = 2 * time.Second
)

// briefHint is the longest wait of inbox.RetryAfter for which a message keeps its worker, if it could be delayed.
const briefHint = 10 * time.Millisecond

// Policy limits how often and how long a message is tried.
type Policy struct {
	// MaxAttempts of a handler over all deliveries of a message. Short hints can add attempts, see afterFailure.
	MaxAttempts int
	// InPlace limits the time of retries while the delivery is unsettled, because other
	// messages may wait behind it.
	InPlace time.Duration
	// Delays between the attempts, in rising order. Each is used for two attempts in a row, the last one for all others.
	// There is at least one.
	Delays []time.Duration
	// Probes lets a retry run early if it holds up its lane. It is false for Delays that the user has set.
	Probes bool
}

// maxWaits limits the delayed waits in a row that are not attempts: another copy
// holds the claim, the database rolls back each time, or all messages of the
// consumer fail. With the default delays this takes about a day.
const maxWaits = 30

// DefaultPolicy has 12 attempts, 5 s for retries in place, and the DefaultDelays.
func DefaultPolicy() Policy {
	return Policy{MaxAttempts: 12, InPlace: 5 * time.Second, Delays: DefaultDelays()}
}

// DefaultDelays are 5 s, 30 s, 2 min, 10 min and 1 h. A service that is unavailable for 20 s
// delays a message by no more than 40 s, and a message is tried for three hours.
func DefaultDelays() []time.Duration {
	return []time.Duration{5 * time.Second, 30 * time.Second, 2 * time.Minute, 10 * time.Minute, time.Hour}
}

// action is what happens to a delivery next. The zero value loses nothing.
type action uint8

const (
	requeue    action = iota // return it to the broker
	ack                      // the effect is committed, or there is none
	retry                    // run it again after wait, while it is unsettled
	pause                    // pause the consumer, then run it again
	delay                    // store it for a later run
	deadLetter               // give up
	deferred                 // a recovery has stored a copy
)

type decision struct {
	action   action
	wait     time.Duration // of retry and delay
	attempt  bool          // the run counts as an attempt
	reason   error         // of everything but ack
	mayProbe bool          // the delayed retry may run early
	unspent  time.Duration // wire.Facts.Unspent after this attempt
	pending  wire.Pending  // zero unless the handler has returned service.NotYet

	bypassesBreaker bool // it says nothing about the handler, so it neither opens nor closes the circuit breaker
	tripsBreaker    bool // the message leaves, but the consumer pauses
}

// closesBreaker reports whether a probe that ends with this decision has shown that the consumer can work.
func (d decision) closesBreaker() bool {
	return d.action != pause && d.action != requeue && !d.bypassesBreaker && !d.tripsBreaker
}

// runResult is what is known about a delivery after one run.
type runResult struct {
	outcome  inbox.Outcome
	err      error
	attempts int           // this one included, over all deliveries
	waits    int           // delayed waits in a row, over all deliveries
	unspent  time.Duration // see wire.Facts.Unspent
	spent    time.Duration // in place
	backoff  time.Duration // before the next run in place
	final    bool          // the handler cannot run again on this goroutine
	trial    bool          // an operator waits for the result
	givenUp  bool          // by the middleware outside the claim
	noCodec  bool          // see Delivery.awaitsCodec
	blocks   bool          // later messages of its lane wait behind it
	alone    bool          // other messages succeeded since this one met a configuration error

	// Of a run that failed for lack of a resource:
	shortage   shortageEvidence
	shortFor   time.Duration // since this delivery first failed so
	failingFor time.Duration // since the message first failed, over all deliveries
}

// decide says what becomes of a message. It depends on nothing but r.
func (p Policy) decide(r runResult) decision {
	switch r.outcome {
	case inbox.Processed, inbox.Duplicate, inbox.Unclaimed:
		return decision{action: ack}
	case inbox.Conflict:
		return decision{action: deadLetter, reason: r.err}
	case inbox.Later, inbox.Failed:
	}
	class := inbox.ClassOf(r.err)
	switch {
	case r.shortage != noShortage:
		return p.afterShortage(r)
	case class == driver.Transient:
		return p.afterTransient(r)
	case class == driver.Cancelled:
		return decision{action: requeue, reason: r.err}
	case class == driver.Permanent, r.givenUp:
		return decision{action: deadLetter, attempt: true, reason: r.err}
	case class == driver.Down && !hadClaim(r.err), class == driver.Config && !r.alone, r.noCodec:
		return decision{action: pause, reason: r.err}
	}
	return p.afterFailure(r, class)
}

// hadClaim reports whether a run failed after its claim was inserted.
func hadClaim(err error) bool {
	e, ok := errors.AsType[*inbox.Error](err)
	return ok && e.Claimed
}

// afterTransient retries a run that was not the handler's fault, so it costs no attempt.
func (p Policy) afterTransient(r runResult) decision {
	switch {
	case !r.final && r.spent+r.backoff <= p.InPlace:
		return decision{action: retry, wait: r.backoff, reason: r.err}
	case r.waits >= maxWaits:
		return decision{action: deadLetter, reason: fmt.Errorf("gave up after %d waits: %w", r.waits, r.err)}
	}
	return decision{action: delay, wait: p.step(r.waits + 1), reason: r.err}
}

// whileTripped turns a dead letter into a delayed retry that costs no attempt, because the breaker has tripped on
// earlier dead letters.
func (p Policy) whileTripped(r runResult, next decision) decision {
	if r.waits >= maxWaits {
		return next
	}
	return decision{action: delay, wait: p.step(r.waits + 1), reason: r.err}
}

// afterFailure retries a failed attempt in place or with a delay, or gives up.
//
// A hint of inbox.RetryAfter sets the next delay. Twelve hints of a second would thus use up in eleven seconds the
// attempts that are meant to outlast three hours. So a message keeps the time that its hints have saved. If some is left
// after the last attempt, the message goes through the delays again until that time is spent.
func (p Policy) afterFailure(r runResult, class driver.Class) decision {
	limit := p.MaxAttempts
	if class == driver.Unknown {
		limit++ // the commit may have succeeded, which the next claim finds out
	}
	hasTimeLeft := r.unspent > 0 && r.attempts < 2*p.MaxAttempts-1

	switch {
	case r.trial && class == driver.Plain:
		return decision{action: deadLetter, attempt: true, reason: r.err}
	case r.attempts >= limit && !hasTimeLeft:
		after := attempts(r.attempts)
		if r.blocks && class == driver.Plain {
			after += errortext.BlockedLane
		}
		reason := fmt.Errorf("gave up after %s: %w", after, r.err)
		return decision{action: deadLetter, attempt: true, reason: reason}
	}
	return p.retryWithDelay(r, class)
}

// losesConnection reports a class after which the next claim shows at once whether the database is unavailable.
func losesConnection(class driver.Class) bool { return class == driver.Unknown || class == driver.Down }

// retryWithDelay frees the worker, so that other messages go on. It retries in place only after a lost connection, and
// once for a hint that is shorter than storing a retry would take.
func (p Policy) retryWithDelay(r runResult, class driver.Class) decision {
	next := decision{action: delay, attempt: true, reason: r.err, unspent: r.unspent}
	hint, hinted := inbox.RetryDelay(r.err)
	fitsInPlace := func(wait time.Duration) bool { return !r.final && r.spent+wait <= p.InPlace }

	switch {
	case !hinted && losesConnection(class) && fitsInPlace(r.backoff):
		next.action = retry
		next.wait = r.backoff
	case r.attempts >= p.MaxAttempts && r.unspent > 0:
		next.wait = max(hint, p.step(r.attempts-p.MaxAttempts+1))
		next.unspent = max(0, r.unspent-next.wait)
	case hinted:
		next.wait = hint
		next.unspent = max(0, r.unspent+p.step(r.attempts)-hint)
		if r.attempts == 1 && hint <= briefHint && fitsInPlace(hint) {
			next.action = retry
		}
	default:
		next.wait = p.step(r.attempts)
	}
	return next
}

// step returns the delay of the n-th time, counted from 1.
func (p Policy) step(n int) time.Duration {
	return p.Delays[min(max(0, (n-1)/2), len(p.Delays)-1)]
}

// RetryWindow is the sum of the delays between the first attempt and the last.
func (p Policy) RetryWindow() (window time.Duration) {
	for attempt := 1; attempt < p.MaxAttempts; attempt++ {
		window += p.step(attempt)
	}
	return window
}

func attempts(n int) string {
	if n == 1 {
		return "1 attempt"
	}
	return fmt.Sprintf("%d attempts", n)
}
