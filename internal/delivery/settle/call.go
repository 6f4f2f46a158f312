package settle

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// outageLimit is how many new calls in a row must fail to open the circuit breaker.
	outageLimit = 5
	// The longest waits between two probes of a provider: if each leaves an uncertain call, and for Retry-After.
	costlyProbeLimit = time.Minute
	retryAfterLimit  = 5 * time.Minute
)

// runContext returns the context for one more run.
func (d *Delivery) runContext() context.Context {
	if d.facts.Attempts == 0 && d.lastError == "" {
		return d.ctx
	}
	return txn.WithAttempt(d.ctx, txn.Attempt{Number: d.facts.Attempts + 1, Consumer: d.claim.Consumer, LastError: d.lastError})
}

// countCall takes the result of a run that was about a call to another service.
func (d *Delivery) countCall(err error, probe bool) {
	if d.call = cmp.Or(d.call, txn.CallOf(err)); d.call == nil {
		return
	}

	d.failure.mayRun = true // also after a search, which does not call the handler
	result := d.call.Result()
	d.lastError, d.started = result.LastError, d.started.Add(result.Throttled)
	d.breaker.countCall(result, err, d.facts.Attempts > 0, probe)
}

// conclude makes sure that a dead letter leaves no open call behind.
func (d *Delivery) conclude(next decision) (acknowledge bool) {
	if d.call != nil {
		if next.reason = d.call.Conclude(next.reason); next.reason == nil {
			return true
		}
	}
	return d.deadLetter(next)
}

// outage is the state of the circuit breaker for a provider.
type outage struct {
	failures  int       // of new calls in a row
	nextProbe time.Time // while it is active
}

func (o outage) active() bool { return o.failures >= outageLimit }

// countCall counts the result of a call. A failed retry may be its own fault, so it begins no outage. Only a probe ends
// an outage: other answers may be older than it.
func (b *breaker) countCall(c txn.CallResult, err error, retry, probe bool) {
	if !c.Answered && !c.Failed {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()

	switch {
	case b.outage.active() && !probe:
		return
	case c.Answered:
		b.outage = outage{}
	case !retry:
		b.outage.failures++
	}
	if !b.outage.active() {
		return
	}

	if b.resumed == nil {
		b.waits.Reset()
	}
	const cause = "the circuit breaker is open, because its last calls all failed; it resumes when a probe succeeds"
	why := fmt.Errorf("%s; the last error: %v", cause, err) //nolint:errorlint // the cause is that all of them fail
	b.trip(false, "consumer paused: "+cause, why, "err", err)

	asked, _ := inbox.RetryDelay(err)
	wait := max(b.waits.Next(), min(asked, retryAfterLimit))
	if c.Costly {
		wait = max(wait, min(time.Since(b.since)/2, costlyProbeLimit))
	}
	b.outage.nextProbe = time.Now().Add(wait)
}

// probeWait returns the wait before a probe. During an outage, a probe that did not reach the provider, such as a
// duplicate, does not delay the next one. The caller holds mu.
func (b *breaker) probeWait() time.Duration {
	if b.outage.active() {
		return max(0, time.Until(b.outage.nextProbe))
	}

	if b.successesAtProbe != b.successes { // the backoff restarts only after a success
		b.successesAtProbe = b.successes
		b.waits.Reset()
	}
	return b.waits.Next()
}

// DefaultCallTimeout is the default of calls.Config.Timeout.
const DefaultCallTimeout = 10 * time.Second
