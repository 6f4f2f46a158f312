package settle

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// This file decides about runs that fail because the database lacks a resource, such as disk space or memory.
//
// The error does not say who is at fault: the disk may be full for all messages, or one message may need more memory than
// there is. Only other messages can show that. So the consumer pauses, and the failure costs an attempt only if others
// have committed since the message last failed, and none has lately failed in this way.
//
// The message may hold the only worker, so that no other message can show anything. After Policy.InPlace it therefore
// waits for a delayed retry, which is no attempt either.

const (
	// shortageStep is the longest delay of the first quickShortageWaits waits, which last ten minutes. A message is then
	// done within a minute of the repair. Later waits grow.
	shortageStep       = 30 * time.Second
	quickShortageWaits = 22
	// shortestShortage is how long a message outlasts a shortage even if the user's delays use up maxWaits sooner.
	shortestShortage = time.Hour
	// shortageInPlace is how long a message keeps its worker if there is no short delay. It ends before
	// letter.MaxWait would return the message to the front of its queue, where it would begin again.
	shortageInPlace = 8 * time.Minute
	// A message can fail twice in a row although others lack the resource, too. The pause after its first failure keeps
	// them from running, for less than othersTurn. Later they wait for delayed retries, for less than othersRetry.
	othersTurn  = 2 * time.Second
	othersRetry = 2 * shortageStep
	// maxShortageKeys limits the memory of a shortageLog.
	maxShortageKeys = 10_000
)

// shortageEvidence is what other messages have done since a message last failed for lack of a resource.
type shortageEvidence uint8

const (
	noShortage    shortageEvidence = iota // the run did not fail for lack of a resource
	noneCommitted                         // or the message fails for the first time
	someCommitted                         // and others failed, too, as when one table is full
	allCommitted                          // so the message is at fault
)

// shortageLog collects the shortageEvidence of one consumer. It numbers the failures for lack of a resource. A run notes
// the latest number when it begins, because a commit of a run that began before a failure proves nothing about it.
type shortageLog struct {
	failures atomic.Uint64 // the number of the latest failure

	mu          sync.Mutex
	passed      uint64            // a run that began after this failure has committed
	lastFailure map[string]uint64 // by the key of the message, so that it outlasts a delayed retry

	latestKey string    // of the latest failure
	latestAt  time.Time // when that was
	blameFrom time.Time // when that message has failed alone for long enough
}

// noteCommit records the commit of a run that began when failures had that value.
func (l *shortageLog) noteCommit(failures uint64) {
	if failures == 0 {
		return
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	l.passed = max(l.passed, failures)
}

// noteFailure records a failure of a message, and returns what has happened since its previous one.
func (l *shortageLog) noteFailure(key string) shortageEvidence {
	l.mu.Lock()
	defer l.mu.Unlock()

	previous, failedBefore := l.lastFailure[key]
	if l.lastFailure == nil || len(l.lastFailure) >= maxShortageKeys { // a forgotten message only needs one more run
		l.lastFailure = make(map[string]uint64)
	}
	number := l.failures.Add(1)
	l.lastFailure[key] = number

	now := time.Now()
	if key != l.latestKey {
		l.latestKey = key
		l.blameFrom = times.Later(now.Add(othersTurn), l.latestAt.Add(othersRetry))
	}
	l.latestAt = now
	othersFail := number > previous+1 || now.Before(l.blameFrom)

	switch {
	case !failedBefore || l.passed < previous:
		return noneCommitted
	case othersFail:
		return someCommitted
	default:
		return allCommitted
	}
}

// lacksResource reports whether a run had its claim, and then failed for lack of a resource. Before the claim, that is an
// outage like any other.
func lacksResource(err error) bool {
	class := inbox.ClassOf(err)
	return (class == driver.Down || class == driver.Unknown) && hadClaim(err) && sqldb.LacksResource(err)
}

// noteShortage adds the evidence about a shortage to the result of a run. A call that may have made its request has none,
// because only its attempts limit the requests.
func (d *Delivery) noteShortage(r *runResult) {
	mayHaveCalled := d.call != nil && d.call.Result().Failed
	if !lacksResource(r.err) || mayHaveCalled {
		return
	}

	if d.shortSince.IsZero() {
		d.shortSince = time.Now()
	}
	r.shortage = d.breaker.shortages.noteFailure(inbox.StoredKey(d.claim.Key))
	r.shortFor = time.Since(d.shortSince)
	if !d.facts.FirstFailure.IsZero() {
		r.failingFor = time.Since(d.facts.FirstFailure)
	}
}

// afterShortage decides about a run that failed for lack of a resource.
func (p Policy) afterShortage(r runResult) decision {
	if r.shortage == allCommitted {
		return p.afterOwnShortage(r)
	}

	hasShortDelay := p.Delays[0] <= shortageStep
	keepsWorker := r.shortFor < shortageInPlace
	if hasShortDelay {
		keepsWorker = r.shortage == noneCommitted && r.shortFor < min(p.InPlace, shortageInPlace)
	}
	outOfWaits := r.waits >= maxWaits && r.failingFor >= shortestShortage

	switch {
	case keepsWorker && r.shortage == noneCommitted:
		return decision{action: pause, reason: r.err}
	case keepsWorker:
		return decision{action: retry, wait: r.backoff, reason: r.err}
	case outOfWaits:
		return decision{action: deadLetter, attempt: true, reason: fmt.Errorf("gave up after %d waits: %w", r.waits, r.err)}
	}

	wait := p.step(r.waits + 1)
	if r.waits < quickShortageWaits {
		wait = min(wait, p.longestDelayWithin(shortageStep))
	}
	return decision{action: delay, wait: wait, reason: r.err, tripsBreaker: r.shortage == noneCommitted}
}

// longestDelayWithin returns the longest of the Delays that is not above limit, or the first one.
func (p Policy) longestDelayWithin(limit time.Duration) time.Duration {
	longest := p.Delays[0]
	for _, delay := range p.Delays {
		if delay <= limit {
			longest = delay
		}
	}
	return longest
}

// afterOwnShortage counts an attempt. The connection is not lost, so the message backs off as after any error of its handler.
func (p Policy) afterOwnShortage(r runResult) decision {
	if inbox.ClassOf(r.err) == driver.Unknown {
		return p.afterFailure(r, driver.Unknown)
	}

	return p.afterFailure(r, driver.Plain)
}
