package settle

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// The waits between two probes of a paused consumer.
	probeFirst = 200 * time.Millisecond
	probeLimit = 5 * time.Second

	// deadLetterLimit dead letters in a row trip the breaker: the messages are probably not at fault.
	deadLetterLimit = 20
	// unfitLetterLimit is the limit that includes messages which do not fit the consumer. A burst of those is usually a
	// producer's mistake, but a release with the wrong types must not turn its whole queue into dead letters.
	unfitLetterLimit = 1000

	// unprobedFor is how long a pause is reported without a message to probe with. Other instances may get all messages.
	unprobedFor = time.Minute
)

// breaker is the circuit breaker of one consumer. It trips if the database is unavailable or lacks a resource, the
// configuration is wrong, or all messages or calls fail. The consumer is then paused: one delivery at a time runs as a
// probe, and the others wait until a probe succeeds.
type breaker struct {
	log    *slog.Logger
	report func(why error) // tells operators that the consumer is paused; nil if it resumed
	probes chan struct{}   // semaphore for one probe

	nextRetry chan struct{} // semaphore for the one retry that waits to be a probe, see admitRetry

	countsReturns atomic.Bool // a delivery has shown that the consumer's queue counts returns

	shortages shortageLog

	mu          sync.Mutex
	resumed     chan struct{} // nil unless the breaker has tripped; closed by reset
	why         error         // the reason for the trip
	held        error         // by a recovery, which operators see instead of why
	since       time.Time
	waits       *backoff.Backoff // between probes
	claimResets bool             // a probe succeeds with its claim; otherwise only when its message is settled

	unprobed  *time.Timer // calls withdraw
	withdrawn bool        // the pause lasts, and is not reported

	deadLetters      letterRow
	successes        int // of handlers; begins at 1, see Delivery.successesBefore
	successesAtProbe int
	outage           outage
}

// letterRow counts the dead letters since the last success.
type letterRow struct {
	all       int
	byHandler int // all but the unfit messages
}

func (r letterRow) tooLong() bool { return r.byHandler >= deadLetterLimit || r.all >= unfitLetterLimit }

func newBreaker(log *slog.Logger, report func(why error)) *breaker {
	return &breaker{
		log: log, report: report, probes: make(chan struct{}, 1), waits: backoff.New(probeFirst, probeLimit), successes: 1,
		nextRetry: make(chan struct{}, 1),
	}
}

var errMaxPause = errors.New("the consumer was paused for as long as a delivery may wait")

// admit waits until the consumer runs, or until the caller may probe. It sets a zero deadline when it first has to wait.
// A probe must be ended, by probeClaimed or else by endProbe.
func (b *breaker) admit(ctx context.Context, deadline *time.Time) (probe bool, err error) {
	for {
		if err := context.Cause(ctx); err != nil {
			return false, err
		}
		resumed := b.paused()
		if resumed == nil {
			return false, nil
		}
		over := time.NewTimer(pauseLeft(deadline))
		defer over.Stop()
		select {
		case <-resumed:
			continue
		case <-ctx.Done():
			return false, context.Cause(ctx)
		case <-over.C:
			b.mu.Lock()
			defer b.mu.Unlock()
			return false, fmt.Errorf("%w: %w", errMaxPause, b.why)
		case b.probes <- struct{}{}:
		}
		b.mu.Lock()
		wait := b.probeWait()
		b.mu.Unlock()
		if err := backoff.Sleep(ctx, wait); err != nil {
			<-b.probes
			return false, err
		}
		return true, nil
	}
}

// admitRetry is admit for a message that has failed before. After a series of dead letters, retries wait for a probe one
// at a time. Otherwise bad messages take nearly all probes from a subscriber that delivers one message at a time.
func (b *breaker) admitRetry(ctx context.Context, deadline *time.Time) (probe bool, err error) {
	b.mu.Lock()
	resumed := b.resumed
	byDeadLetters := resumed != nil && b.deadLetters.tooLong()
	b.mu.Unlock()

	if byDeadLetters {
		select {
		case b.nextRetry <- struct{}{}:
			defer func() { <-b.nextRetry }()
		case <-resumed:
		case <-ctx.Done():
		case <-time.After(pauseLeft(deadline)):
		}
	}

	return b.admit(ctx, deadline)
}

// pauseLeft returns how long a delivery may still wait. It sets a zero deadline.
func pauseLeft(deadline *time.Time) time.Duration {
	if deadline.IsZero() {
		*deadline = time.Now().Add(letter.MaxWait)
	}

	return time.Until(*deadline)
}

// paused returns a channel that is closed when the consumer resumes, or nil if it is not paused.
func (b *breaker) paused() chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.resumed
}

// awaitsClaim reports whether the consumer is paused until a claim succeeds.
func (b *breaker) awaitsClaim() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.resumed != nil && b.claimResets
}

// probeClaimed ends a probe that has its claim, if a working database is all that it had to prove. The other
// deliveries then do not wait for its handler.
func (b *breaker) probeClaimed() (ended bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.claimResets {
		b.reset()
		<-b.probes
	}
	return b.claimResets
}

// endProbe resets the breaker if the probe settled its message, unless dead letters or failed calls still keep it open.
func (b *breaker) endProbe(settled bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if settled && !b.deadLetters.tooLong() && !b.outage.active() {
		b.reset()
	}
	if b.resumed != nil {
		b.awaitProbe()
	}
	<-b.probes
}

// probedWithoutDelivery takes the result of a Settler.Probe.
func (b *breaker) probedWithoutDelivery(err error) {
	if err != nil {
		b.pause(err)
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	if err == nil && b.claimResets {
		b.reset()
	}
	if b.resumed != nil {
		b.awaitProbe()
	}
}

// awaitProbe reports the pause for another unprobedFor. The caller holds mu.
func (b *breaker) awaitProbe() {
	if b.withdrawn {
		b.withdrawn = false
		b.report(cmp.Or(b.held, b.why))
	}
	if b.unprobed != nil {
		b.unprobed.Stop()
	}
	b.unprobed = time.AfterFunc(unprobedFor, b.withdraw)
}

// withdraw makes the instance ready while its pause holds up no message. The next message still runs as a probe.
func (b *breaker) withdraw() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.resumed != nil && len(b.probes) == 0 {
		b.withdrawn = true
		b.report(b.held)
	}
}

// reset resumes the consumer. The caller holds mu.
func (b *breaker) reset() {
	if b.resumed == nil {
		return
	}
	close(b.resumed)
	b.resumed, b.withdrawn = nil, false
	b.unprobed.Stop()
	b.report(b.held)
	b.log.Info("consumer resumed", "paused_for", time.Since(b.since).Round(time.Millisecond))
}

// trip pauses the consumer and logs text. If it is paused already, only the reason is updated. The caller holds mu.
func (b *breaker) trip(claimResets bool, text string, reason error, args ...any) {
	if b.resumed != nil {
		b.claimResets = b.claimResets && claimResets
		if cause(reason) != cause(b.why) {
			b.why = reason
			b.report(cmp.Or(b.held, reason))
		}
		return
	}
	b.resumed, b.why, b.since, b.claimResets = make(chan struct{}), reason, time.Now(), claimResets
	b.awaitProbe()
	if errors.Is(reason, inbox.ErrPaused) { // it is deliberate, and the inbox has warned
		b.log.Info(text, args...)
	} else {
		b.log.Error(text, args...)
	}
	b.report(cmp.Or(b.held, reason))
}

// hold shows operators that a recovery holds the consumer, or no longer does. It does not trip the breaker.
func (b *breaker) hold(why error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if why == nil && b.held == nil {
		return
	}

	// A hold can begin during an outage. Each waiting delivery would then take its turn as a probe, only to be deferred.
	if b.held = why; why == nil && b.claimResets {
		b.reset()
	}
	if why == nil && b.resumed != nil {
		why = b.why
	}
	b.report(why)
}

func cause(why error) string { return inbox.Event{Err: why}.Cause() }

// pause trips the breaker after an error that concerns all messages.
func (b *breaker) pause(err error) {
	cause := "the database accepts no work; it resumes by itself"
	if inbox.ClassOf(err) == driver.Config {
		cause = "configuration error; nothing is lost, and it resumes when the error is fixed"
	}
	if lacksResource(err) {
		cause = "the database lacks a resource, such as disk space or memory; it resumes by itself"
	}
	noCodec := errors.Is(err, txn.ErrCodecUnavailable)
	if noCodec {
		cause = "a codec cannot work for now; nothing is lost, and it resumes by itself"
	}
	text := "consumer paused: " + cause
	if errors.Is(err, inbox.ErrPaused) {
		text = "consumer paused by an operator: its messages wait until it is resumed"
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.outage.active() && time.Now().After(b.outage.nextProbe) {
		b.outage.nextProbe = time.Now().Add(b.waits.Next())
	}
	claimResets := !noCodec && !hadClaim(err)
	b.trip(claimResets, text, fmt.Errorf("%s: %w", cause, err), "err", err)
}

// countDeadLetter counts a message that has run out of attempts with err. It reports whether the limit was reached
// before, so that this message is probably not at fault.
func (b *breaker) countDeadLetter(err error, unfit bool) (spare bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	spare = b.deadLetters.tooLong()
	b.deadLetters.all++
	if !unfit {
		b.deadLetters.byHandler++
	}
	if b.deadLetters.tooLong() {
		const cause = "its last messages all became dead letters; it tries one every few seconds, and resumes when one succeeds"
		why := fmt.Errorf("%s; the last error: %v", cause, err) //nolint:errorlint // the cause is that all of them fail
		b.trip(false, "consumer paused: "+cause, why, "dead_letters", b.deadLetters.all, "err", err)
	}
	return spare
}

// countSuccess ends a series of dead letters. ran is false for a duplicate, which does not prove that the handler works.
func (b *breaker) countSuccess(ran bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.deadLetters = letterRow{}
	if ran {
		b.successes++
	}
}

// successCount grows with every message whose handler succeeds.
func (b *breaker) successCount() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.successes
}
